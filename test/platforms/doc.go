// SPDX-License-Identifier: MPL-2.0

// Package platforms tests the provider with the behavior of managed services and other brokers. The
// proxy of the test bed imitates each platform in front of the shared cluster. The profiles are in
// internal/testutil/platformprofile.
package platforms
