// SPDX-License-Identifier: MPL-2.0

// Package certs creates certificate authorities, valid and invalid certificates, and the keystore
// files of brokers. Use it only in tests.
package certs
