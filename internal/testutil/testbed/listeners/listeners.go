// SPDX-License-Identifier: MPL-2.0

// Package listeners starts a cluster with one listener for each kind of authentication, and listeners
// with invalid certificates. One cluster has all of them, because a start takes seconds.
package listeners

import (
	"fmt"
	"maps"
	"path/filepath"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/certs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/oauth"
)

// Names of the listeners.
const (
	// TLS needs no authentication. MutualTLS needs a client certificate of the CA.
	TLS       = "TLS"
	MutualTLS = "MUTUAL"
	// SASL supports all mechanisms in plaintext, SecureSASL supports them over TLS, and
	// OneMechanism supports only SCRAM-SHA-512.
	SASL         = "SASL"
	SecureSASL   = "SECURE"
	OneMechanism = "ONE"
	// Kerberos needs a ticket. The listener exists only if [Environment.KDC] is set.
	Kerberos = "KERBEROS"
	// The certificates of these listeners have expired, are not valid yet, have a different host
	// name, or come from a different CA.
	Expired   = "EXPIRED"
	NotYet    = "NOTYET"
	OtherHost = "OTHERHOST"
	Stranger  = "STRANGER"
)

// Valid credentials. Every secret contains "canary", so that tests can search for it.
const (
	User         = "alice"
	Password     = "canary-password-of-alice"
	ClientID     = "terraform"
	ClientSecret = "canary-client-secret"
)

// SessionLifetime is the maximum duration of a session with a token, unless the client
// authenticates again.
const SessionLifetime = 3 * time.Second

// OtherName is the host name in the certificate of [OtherHost].
const OtherName = "kafka.example.com"

// Environment is the cluster with its CAs, token endpoint and KDC.
type Environment struct {
	*testbed.Cluster
	// Authority is the CA of the brokers and of Client, the certificate for MutualTLS. Other is the
	// CA of Stranger.
	Authority, Other *certs.Authority
	Client           *certs.Identity
	// Tokens is the token endpoint, with http and https.
	Tokens *oauth.Server
	// KDC issues Kerberos tickets. It is nil if MIT Kerberos is not installed.
	KDC *testbed.KDC
}

// Start starts a cluster with this number of brokers for one test.
func Start(t testing.TB, brokers int) *Environment {
	t.Helper()
	d := &Environment{Authority: authority(t, "test authority"), Other: authority(t, "another authority")}
	d.Client = issue(t, d.Authority, certs.Request{Client: true, CommonName: "terraform"})
	certificate := issue(t, d.Authority, certs.Request{}).TLS()
	var err error
	if d.Tokens, err = oauth.Start(oauth.Options{Clients: map[string]string{ClientID: ClientSecret}, TLS: &certificate}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.Tokens.Close)

	dir := t.TempDir()
	store := func(a *certs.Authority, r certs.Request, more map[string]string) func(int) map[string]string {
		return func(broker int) map[string]string {
			s := certs.Store{Path: filepath.Join(dir, fmt.Sprintf("%s-%x.p12", a.Certificate.Subject.CommonName, time.Now().UnixNano())), Password: "store-secret"}
			if err := s.WriteKeyStore(issue(t, a, r)); err != nil {
				t.Fatal(err)
			}
			properties := s.KeyStoreProperties()
			maps.Copy(properties, more)
			return properties
		}
	}
	trust := certs.Store{Path: filepath.Join(dir, "trust.p12"), Password: "store-secret"}
	if err := trust.WriteTrustStore(d.Authority); err != nil {
		t.Fatal(err)
	}
	mutual := trust.TrustStoreProperties()
	mutual["ssl.client.auth"] = "required"
	session := map[string]string{"oauthbearer.connections.max.reauth.ms": fmt.Sprint(SessionLifetime.Milliseconds())}

	all := &testbed.SASL{
		Mechanisms: []string{testbed.Plain, testbed.ScramSHA256, testbed.ScramSHA512, testbed.OAuthBearer},
		Users:      map[string]string{User: Password},
		Tokens:     testbed.Tokens{JWKS: d.Tokens.JWKSURL(), Issuer: d.Tokens.Issuer(), Audience: d.Tokens.Audience()},
	}
	one := &testbed.SASL{Mechanisms: []string{testbed.ScramSHA512}, Users: all.Users}
	now := time.Now()
	options := testbed.Options{Brokers: brokers, Listeners: append(d.kerberos(t), []testbed.Listener{
		{Name: TLS, Protocol: "SSL", Properties: store(d.Authority, certs.Request{}, nil)},
		{Name: MutualTLS, Protocol: "SSL", Properties: store(d.Authority, certs.Request{}, mutual)},
		{Name: SASL, Protocol: "SASL_PLAINTEXT", SASL: all, Properties: func(int) map[string]string { return session }},
		{Name: SecureSASL, Protocol: "SASL_SSL", SASL: all, Properties: store(d.Authority, certs.Request{}, session)},
		{Name: OneMechanism, Protocol: "SASL_PLAINTEXT", SASL: one},
		{Name: Expired, Protocol: "SSL", Properties: store(d.Authority, certs.Request{NotBefore: now.Add(-48 * time.Hour), NotAfter: now.Add(-24 * time.Hour)}, nil)},
		{Name: NotYet, Protocol: "SSL", Properties: store(d.Authority, certs.Request{NotBefore: now.Add(24 * time.Hour), NotAfter: now.Add(48 * time.Hour)}, nil)},
		{Name: OtherHost, Protocol: "SSL", Properties: store(d.Authority, certs.Request{CommonName: OtherName, Names: []string{OtherName}}, nil)},
		{Name: Stranger, Protocol: "SSL", Properties: store(d.Other, certs.Request{}, nil)},
	}...)}

	// Every user may do everything until a test adds an ACL.
	options.Authorizer, options.ServerProperties = true, map[string]string{"allow.everyone.if.no.acl.found": "true"}
	d.Cluster = testbed.Own(t, options)
	return d
}

// kerberos starts a KDC, if possible, and returns its listener.
func (d *Environment) kerberos(t testing.TB) []testbed.Listener {
	t.Helper()
	if testbed.FindKDC() != nil {
		return nil
	}
	d.KDC = testbed.OwnKDC(t, testbed.KDCOptions{Users: map[string]string{User: Password}})
	return []testbed.Listener{{Name: Kerberos, Protocol: "SASL_PLAINTEXT", Host: "localhost", SASL: &testbed.SASL{
		Mechanisms: []string{testbed.GSSAPI}, Kerberos: d.KDC.Kerberos("kafka"),
	}}}
}

// Servers returns the addresses of a listener on all brokers.
func (d *Environment) Servers(t testing.TB, listener string) []string {
	t.Helper()
	servers, err := d.ListenerServers(listener)
	if err != nil {
		t.Fatal(err)
	}
	return servers
}

func authority(t testing.TB, name string) *certs.Authority {
	t.Helper()
	a, err := certs.NewAuthority(name)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func issue(t testing.TB, a *certs.Authority, r certs.Request) *certs.Identity {
	t.Helper()
	i, err := a.Issue(r)
	if err != nil {
		t.Fatal(err)
	}
	return i
}
