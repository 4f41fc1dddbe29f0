// SPDX-License-Identifier: MPL-2.0

// Package credentials turns settings of the provider block into the parts of a connection. It reads
// files and requests tokens, but does not connect to brokers: internal/kafkaapi does.
//
//	tls.go          TLS configurations with CA certificates, a client certificate and its private key
//	pem.go          PEM text, and why a value is not PEM
//	keystore.go     PKCS #12 and JKS files
//	derivation.go   limits on the work that a keystore or an encrypted key can demand
//	files.go        paths with ~, and files with a token that another program renews
//	kerberos.go     checks of the Kerberos files
//	ticketcache.go  the lengths in a ticket cache
//	oauth.go        tokens for OAUTHBEARER: from a token endpoint or a file
//	mskiam.go       tokens for IAM on Amazon MSK
//	renewal.go      when tokens and AWS credentials are renewed, and how long they are used
//	proxy.go        connections through the proxy in ALL_PROXY
//	errors.go       the error for a setting that cannot be used
package credentials
