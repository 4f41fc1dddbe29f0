// SPDX-License-Identifier: MPL-2.0

// Package oauth is an OAuth 2.0 authorization server for tests. It issues tokens for SASL listeners
// with OAUTHBEARER and publishes the keys for the brokers. It supports the client credentials grant
// (RFC 6749, section 4.4), records its requests, and can reject them.
package oauth
