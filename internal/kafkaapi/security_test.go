// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-log/tflogtest"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/certs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/listeners"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/oauth"
)

// Each listener accepts the right credentials, and the error for wrong ones names the setting to
// correct.
func TestListenersWithTLSAndSASL(t *testing.T) {
	d := listeners.Start(t, 3)
	t.Run("accepted", func(t *testing.T) { acceptedLogins(t, d) })
	t.Run("rejected", func(t *testing.T) { rejectedLogins(t, d) })
	t.Run("one attempt", func(t *testing.T) { oneAttempt(t, d) })
	t.Run("token that has just expired", func(t *testing.T) { tokenHasJustExpired(t, d) })
	t.Run("authentication hangs", func(t *testing.T) { authenticationHangs(t, d) })
	t.Run("advertised", func(t *testing.T) { advertisedOutOfReach(t, d) })
	t.Run("Kerberos", func(t *testing.T) { kerberosLogins(t, d) })
	t.Run("session", func(t *testing.T) { sessionsAreRenewed(t, d) })
	t.Run("frame in an old session", func(t *testing.T) { framesRenewSessions(t, d) })
}

// traced is a log at level TRACE.
type traced struct {
	mu   sync.Mutex
	text bytes.Buffer
}

// Write adds a line.
func (l *traced) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

// hides fails the test if the log contains a secret, or nothing at all.
func (l *traced) hides(t *testing.T) {
	t.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()
	log := l.text.String()
	for _, shown := range []string{`"@message":"Kafka request"`, "the broker rejected"} {
		if !strings.Contains(log, shown) {
			t.Errorf("the log does not have %s", shown)
		}
	}
	// All passwords of the test bed contain the first, all tokens begin with the second.
	for _, secret := range []string{"canary", "eyJ"} {
		if at := strings.Index(log, secret); at >= 0 {
			t.Errorf("the log shows a secret: …%s…", log[max(0, at-300):min(len(log), at+100)])
		}
	}
}

// tokens is a TokenSource that counts its calls.
type tokens struct {
	value atomic.Value
	asked atomic.Int32
}

func newTokens(token string) *tokens {
	s := &tokens{}
	s.value.Store(token)
	return s
}

func (s *tokens) Token(context.Context) (Token, error) {
	s.asked.Add(1)
	return Token{Value: s.value.Load().(string)}, nil
}

func bearer(token string) *SASL {
	return &SASL{Mechanism: MechanismOAuthBearer, Tokens: newTokens(token)}
}

func password(mechanism Mechanism, user, secret string) *SASL {
	return &SASL{Mechanism: mechanism, Username: user, Password: secret}
}

func trusting(pool *x509.CertPool, shown ...tls.Certificate) *tls.Config {
	config := &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS12}
	for _, own := range shown {
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &own, nil }
	}
	return config
}

func issueToken(t *testing.T, d *listeners.Environment, c oauth.Claims) string {
	t.Helper()
	c.Subject = listeners.ClientID
	token, err := d.Tokens.Issue(c)
	if err != nil {
		t.Fatal(err)
	}
	return token
}

func acceptedLogins(t *testing.T, d *listeners.Environment) {
	ours := trusting(d.Authority.Pool())
	named := ours.Clone()
	named.ServerName = listeners.OtherName
	token := issueToken(t, d, oauth.Claims{})
	for name, c := range map[string]struct {
		listener string
		options  Options
	}{
		"TLS":                 {listeners.TLS, Options{TLS: ours}},
		"mutual TLS":          {listeners.MutualTLS, Options{TLS: trusting(d.Authority.Pool(), d.Client.TLS())}},
		"server name":         {listeners.OtherHost, Options{TLS: named}},
		"nothing is verified": {listeners.Expired, Options{TLS: &tls.Config{InsecureSkipVerify: true}}},
		"PLAIN":               {listeners.SASL, Options{SASL: password(MechanismPlain, listeners.User, listeners.Password)}},
		"SCRAM-SHA-256":       {listeners.SASL, Options{SASL: password(MechanismScramSHA256, listeners.User, listeners.Password)}},
		"SCRAM-SHA-512":       {listeners.SASL, Options{SASL: password(MechanismScramSHA512, listeners.User, listeners.Password)}},
		"OAUTHBEARER":         {listeners.SASL, Options{SASL: bearer(token)}},
		"PLAIN over TLS":      {listeners.SecureSASL, Options{TLS: ours, SASL: password(MechanismPlain, listeners.User, listeners.Password)}},
		"SCRAM over TLS":      {listeners.SecureSASL, Options{TLS: ours, SASL: password(MechanismScramSHA512, listeners.User, listeners.Password)}},
		"OAUTHBEARER and TLS": {listeners.SecureSASL, Options{TLS: ours, SASL: bearer(token)}},
	} {
		t.Run(name, func(t *testing.T) {
			c.options.BootstrapServers = d.Servers(t, c.listener)
			client := newTestClient(t, c.options)
			cluster, err := client.Cluster(testContext(t))
			if err != nil || cluster.ID != d.ClusterID() || len(cluster.Brokers) != 3 || cluster.Brokers[2].Address != c.options.BootstrapServers[2] {
				t.Fatalf("got %+v, %v", cluster, err)
			}
			for id := range int32(3) {
				if got := client.DescribeConfigs(testContext(t), []Entity{BrokerEntity(id + 1)}, DescribeConfigsOptions{})[0]; got.Err != nil || len(got.Configs) == 0 {
					t.Errorf("broker %d: %v", id+1, got.Err)
				}
			}
		})
	}
}

// A session is authenticated again before it ends, with a new token.
func sessionsAreRenewed(t *testing.T, d *listeners.Environment) {
	source := newTokens(issueToken(t, d, oauth.Claims{}))
	client := newTestClient(t, Options{BootstrapServers: d.Servers(t, listeners.SecureSASL), TLS: trusting(d.Authority.Pool()), SASL: &SASL{Mechanism: MechanismOAuthBearer, Tokens: source}})
	read := func() {
		t.Helper()
		if got := client.DescribeConfigs(testContext(t), []Entity{BrokerEntity(1)}, DescribeConfigsOptions{})[0]; got.Err != nil {
			t.Fatal(got.Err)
		}
	}
	read()
	first := source.asked.Load()
	deadline := time.Now().Add(3 * listeners.SessionLifetime)
	for source.asked.Load() == first && time.Now().Before(deadline) {
		source.value.Store(issueToken(t, d, oauth.Claims{}))
		read()
		time.Sleep(200 * time.Millisecond)
	}
	if source.asked.Load() == first {
		t.Errorf("No session was renewed in %s", 3*listeners.SessionLifetime)
	}
	read()

	// A write whose session cannot be authenticated again has not been sent.
	source.value.Store(issueToken(t, d, oauth.Claims{Audience: "postgres"}))
	topic := d.UniqueTopic(t, 1, 1)
	deadline = time.Now().Add(3 * listeners.SessionLifetime)
	for time.Now().Before(deadline) {
		err := alterOne(testContext(t), client, Alteration{Entity: Topic(topic), Set: map[string]string{"max.message.bytes": "2000000"}}, true)
		if _, ok := errors.AsType[*transport.LostError](err); ok {
			t.Fatalf("taken for lost: %v", err)
		}
		if err != nil {
			if !errors.Is(err, ErrAuthentication) {
				t.Errorf("got %v", err)
			}
			return
		}
		time.Sleep(200 * time.Millisecond)
	}
	t.Error("a rejected token was never noticed")
}

// instants are the times in messages.
var instants = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ`)

// whose is the certificate in most messages.
const whose = "certificate of CN=localhost for localhost, 127.0.0.1, ::1"

func rejectedLogins(t *testing.T, d *listeners.Environment) {
	var log traced
	ours := trusting(d.Authority.Pool())
	mallory, err := d.Other.Issue(certs.Request{Client: true, CommonName: "mallory"})
	if err != nil {
		t.Fatal(err)
	}
	// It is sent, because it has the name of a certificate authority that the broker trusts.
	forged := mallory.TLS()
	forged.Certificate[1] = d.Authority.Certificate.Raw
	alice := password(MechanismPlain, listeners.User, listeners.Password)
	const invalid = "Authentication failed: Invalid username or password (the password is wrong, or the user does not exist"
	const invalidScram = "Authentication failed during authentication due to invalid credentials with SASL mechanism SCRAM-SHA-512 " +
		"(the password is wrong, or the user does not exist or has no credentials for SCRAM-SHA-512)"
	const offered = "OAUTHBEARER, PLAIN, SCRAM-SHA-256, SCRAM-SHA-512"
	const issued, tlsPort = ", issued by CN=test authority)", "Check that bootstrap_servers has the port of a TLS listener."
	const noRetry = " The provider does not retry rejected credentials, because that can lock the account."
	const accepted = "; it accepts certificates issued by CN=test authority)"
	aboutToken := `; it is of issuer "` + d.Tokens.Issuer() + `" for audience `
	token := func(c oauth.Claims) *SASL {
		s := bearer(issueToken(t, d, c))
		s.TokenSetting = "sasl.oauthbearer.token"
		return s
	}
	for name, c := range map[string]struct {
		listener string
		options  Options
		// kind and found are the parts of the error. fix is its [Remedy].
		kind, found, fix string
	}{
		"TLS is off":            {listeners.TLS, Options{}, "TLS required", "the listener requires TLS (" + whose + "), but TLS is off", "Set tls = {}."},
		"mutual TLS, TLS off":   {listeners.MutualTLS, Options{}, "TLS required", "the listener requires TLS (" + whose + "), but TLS is off", "Set tls = {}."},
		"SASL, TLS is off":      {listeners.SecureSASL, Options{SASL: alice}, "TLS required", "the listener requires TLS (" + whose + "), but TLS is off", "Set tls = {}."},
		"TLS is on":             {"", Options{TLS: ours}, "TLS not supported by the listener", "the listener does not use TLS, but TLS is on", "Remove tls."},
		"SASL, TLS is on":       {listeners.SASL, Options{TLS: ours, SASL: alice}, "TLS not supported by the listener", "the listener does not use TLS, but TLS is on", tlsPort},
		"certificate unknown":   {listeners.Stranger, Options{TLS: ours}, "certificate not trusted", "certificate signed by unknown authority (" + whose + ", issued by CN=another authority)", "Add the certificate of this CA to tls.ca_certificate."},
		"unknown to the system": {listeners.TLS, Options{TLS: &tls.Config{}}, "certificate not trusted", "certificate signed by unknown authority (" + whose + issued, "Set tls.ca_certificate to the certificate of this CA."},
		"expired": {listeners.Expired, Options{TLS: ours}, "certificate expired", "the certificate expired at TIME, and the clock of this machine says TIME (" + whose + issued,
			"Renew the certificate of the broker."},
		"not valid yet": {listeners.NotYet, Options{TLS: ours}, "certificate not valid yet", "the certificate is valid from TIME, and the clock of this machine says TIME (" + whose + issued,
			"Correct the clock that is wrong."},
		"wrong name": {listeners.OtherHost, Options{TLS: ours}, "certificate does not match the server name",
			`the certificate does not match the server name "127.0.0.1" (certificate of CN=kafka.example.com for kafka.example.com` + issued, "Set tls.server_name to a name in the certificate."},
		"no client certificate": {listeners.MutualTLS, Options{TLS: ours}, "client certificate required", "the broker requires a client certificate (TLS alert bad certificate" + accepted,
			"Set tls.client_certificate and its key."},
		"another's certificate": {listeners.MutualTLS, Options{TLS: trusting(d.Authority.Pool(), mallory.TLS())}, "client certificate rejected",
			"the broker does not accept the client certificate of CN=mallory, issued by CN=another authority (TLS alert bad certificate" + accepted, "Correct tls.client_certificate."},
		"forged certificate": {listeners.MutualTLS, Options{TLS: trusting(d.Authority.Pool(), forged)}, "client certificate rejected",
			"the broker does not accept the client certificate of CN=mallory, issued by CN=another authority (TLS alert unknown certificate" + accepted, "Correct tls.client_certificate."},
		"mechanism": {listeners.OneMechanism, Options{SASL: alice}, "SASL mechanism not supported", "the listener does not support the SASL mechanism PLAIN, only SCRAM-SHA-512",
			"Set sasl.mechanism to one that it supports."},
		"no SASL there": {"", Options{SASL: alice}, "SASL not supported by the listener", "the listener does not support SASL authentication, but the provider uses it", "Remove sasl."},
		"SASL is wanted": {listeners.SASL, Options{}, "authentication required", "the listener requires SASL authentication (" + offered + "), but SASL is off",
			"Set sasl.mechanism to one of these mechanisms, with its credentials."},
		"and over TLS": {listeners.SecureSASL, Options{TLS: ours}, "authentication required", "the listener requires SASL authentication (" + offered + "), but SASL is off",
			"Set sasl.mechanism to one of these mechanisms, with its credentials."},
		"PLAIN, password": {listeners.SASL, Options{SASL: password(MechanismPlain, listeners.User, "canary-wrong")}, "authentication failed", `the broker rejected user "alice" with PLAIN: ` + invalid + ")",
			"Correct sasl.password." + noRetry},
		"PLAIN, blank": {listeners.SASL, Options{SASL: password(MechanismPlain, listeners.User, listeners.Password+"\n")}, "authentication failed",
			`the broker rejected user "alice" with PLAIN: ` + invalid + "; the password begins or ends with white space)", "Correct sasl.password." + noRetry},
		"user, blank": {listeners.SASL, Options{SASL: password(MechanismPlain, " alice", listeners.Password)}, "authentication failed",
			`the broker rejected user " alice" with PLAIN: ` + invalid + "; the user begins or ends with white space)", "Correct sasl.username." + noRetry},
		"no token in time": {listeners.SASL, Options{SASL: &SASL{Mechanism: MechanismOAuthBearer, Tokens: noTokens{}}, RequestTimeout: 2 * time.Second}, "no access token",
			"could not get a token for OAUTHBEARER: no answer to the request for a token within 2s", "Correct sasl.oauthbearer.token_url."},
		"SCRAM, password": {listeners.SASL, Options{SASL: password(MechanismScramSHA512, listeners.User, "canary-wrong")}, "authentication failed",
			`the broker rejected user "alice" with SCRAM-SHA-512: ` + invalidScram, "Correct sasl.password." + noRetry},
		"SCRAM, user": {listeners.SASL, Options{SASL: password(MechanismScramSHA512, "nobody", "canary-wrong")}, "authentication failed",
			`the broker rejected user "nobody" with SCRAM-SHA-512: ` + invalidScram, "Correct sasl.password." + noRetry},
		"token": {listeners.SASL, Options{SASL: &SASL{Mechanism: MechanismOAuthBearer, Tokens: bearer("canary-no-token").Tokens, TokenFix: "Sign in again.", Name: "MY_MECHANISM"}}, "authentication failed",
			"the broker rejected the MY_MECHANISM token: invalid_token", "Sign in again." + noRetry},
		"another audience": {listeners.SASL, Options{SASL: token(oauth.Claims{Audience: "postgres"})}, "authentication failed",
			`the broker rejected the OAUTHBEARER token: invalid_token` + aboutToken + `"postgres", valid until TIME`, "Correct sasl.oauthbearer.token." + noRetry},
		"expired token": {listeners.SASL, Options{SASL: token(oauth.Claims{Lifetime: -time.Minute})}, "authentication failed",
			`the broker rejected the OAUTHBEARER token: invalid_token` + aboutToken + `"kafka", and expired at TIME, while the clock of this machine says TIME`, "Correct sasl.oauthbearer.token." + noRetry},
		"token of tomorrow": {listeners.SASL, Options{SASL: token(oauth.Claims{Lifetime: 48 * time.Hour, NotBefore: time.Now().Add(24 * time.Hour)})}, "authentication failed",
			`the broker rejected the OAUTHBEARER token: invalid_token` + aboutToken + `"kafka", and valid from TIME only, while the clock of this machine says TIME`, "Correct sasl.oauthbearer.token." + noRetry},
	} {
		t.Run(name, func(t *testing.T) {
			servers := d.BootstrapServers()
			if c.listener != "" {
				servers = d.Servers(t, c.listener)
			}
			c.options.BootstrapServers = servers[:1]
			ctx := tflogtest.RootLogger(testContext(t), &log)
			_, err := newTestClient(t, c.options).Cluster(ctx)
			if !errors.Is(err, ErrConnect) {
				t.Fatalf("got %v", err)
			}
			got := instants.ReplaceAllString(err.Error(), "TIME")
			// The alert depends on the version of Java.
			got = strings.Replace(got, "TLS alert certificate required", "TLS alert bad certificate", 1)
			if want := "cannot connect to Kafka: " + c.kind + ": " + servers[0] + ": " + c.found; got != want {
				t.Errorf("got  %s\nwant %s", got, want)
			}
			if fix := Remedy(err); fix != c.fix {
				t.Errorf("the remedy is %q, want %q", fix, c.fix)
			}
			if token, ok := tokenOf(c.options.SASL); strings.Contains(got, "canary") || ok && strings.Contains(got, token) {
				t.Errorf("it shows a secret: %s", got)
			}
		})
	}
	log.hides(t)
}

// Kafka allows for clocks that differ by 30 seconds. It accepts such a token, and then ends the session at once.
func tokenHasJustExpired(t *testing.T, d *listeners.Environment) {
	token := issueToken(t, d, oauth.Claims{Lifetime: -2 * time.Second})
	_, err := newTestClient(t, Options{BootstrapServers: d.Servers(t, listeners.SASL), SASL: bearer(token)}).Cluster(testContext(t))

	got := instants.ReplaceAllString(errText(err), "TIME")
	if !strings.Contains(got, "expired at TIME, while the clock of this machine says TIME") || strings.Contains(got, token) {
		t.Errorf("got %s", got)
	}
}

// noTokens returns later than the timeout.
type noTokens struct{}

func (noTokens) Token(ctx context.Context) (Token, error) {
	<-ctx.Done()
	time.Sleep(100 * time.Millisecond)
	return Token{}, context.Cause(ctx)
}

// The broker answers ApiVersions and then stops responding.
func authenticationHangs(t *testing.T, d *listeners.Environment) {
	recorder := testbed.RecordListener(t, d.Cluster, listeners.SASL)
	recorder.Next(int16(kmsg.SASLAuthenticate), testbed.NoAnswer())
	server := recorder.Address(1)
	client := newTestClient(t, Options{BootstrapServers: []string{server}, SASL: password(MechanismPlain, listeners.User, listeners.Password), RequestTimeout: 2 * time.Second})
	_, err := client.Cluster(testContext(t))
	if want := "cannot connect to Kafka: timed out: " + server + ": the authentication with PLAIN took longer than 2s"; err == nil || err.Error() != want {
		t.Errorf("got  %v\nwant %s", err, want)
	}
	if got := Remedy(err); got != "Raise request_timeout if the brokers are only slow." {
		t.Errorf("the remedy is %q", got)
	}
}

func tokenOf(s *SASL) (string, bool) {
	if s == nil {
		return "", false
	}
	source, ok := s.Tokens.(*tokens)
	if !ok {
		return "", false
	}
	return source.value.Load().(string), true
}

// Rejected credentials are not sent again, because that can lock the account.
func oneAttempt(t *testing.T, d *listeners.Environment) {
	for name, sasl := range map[string]*SASL{
		"PLAIN":         password(MechanismPlain, listeners.User, "canary-wrong"),
		"SCRAM-SHA-512": password(MechanismScramSHA512, listeners.User, "canary-wrong"),
		"no user":       password(MechanismScramSHA256, "nobody", "canary-wrong"),
		"token":         bearer(issueToken(t, d, oauth.Claims{Audience: "postgres"})),
	} {
		t.Run(name, func(t *testing.T) {
			recorder := testbed.RecordListener(t, d.Cluster, listeners.SASL)
			client := newTestClient(t, Options{BootstrapServers: recorder.BootstrapServers(), SASL: sasl})
			for range 3 {
				err := client.DescribeConfigs(testContext(t), []Entity{BrokerEntity(2)}, DescribeConfigsOptions{})[0].Err
				if !errors.Is(err, ErrAuthentication) {
					t.Fatalf("got %v", err)
				}
			}
			if got := recorder.Count(int16(kmsg.SASLHandshake)); got != 1 {
				t.Errorf("%d attempts:\n%s", got, recorder)
			}
		})
	}
}

// The error names both addresses.
func advertisedOutOfReach(t *testing.T, d *listeners.Environment) {
	recorder := testbed.RecordListener(t, d.Cluster, listeners.SASL)
	if err := recorder.Refuse(2); err != nil {
		t.Fatal(err)
	}
	bootstrap := recorder.Address(1)
	client := newTestClient(t, Options{BootstrapServers: []string{bootstrap}, SASL: password(MechanismPlain, listeners.User, listeners.Password), RequestTimeout: 5 * time.Second})
	err := client.DescribeConfigs(testContext(t), []Entity{BrokerEntity(2)}, DescribeConfigsOptions{})[0].Err
	want := "broker 2 at " + recorder.Address(2) + ": DescribeConfigs: connection refused (the broker advertises this address; the cluster was found through " + bootstrap + ")"
	if err == nil || err.Error() != want {
		t.Errorf("got  %v\nwant %s", err, want)
	}
}

func kerberosLogins(t *testing.T, d *listeners.Environment) {
	if d.KDC == nil {
		t.Skip("did not run: MIT Kerberos is not installed (Debian: apt-get install krb5-kdc krb5-admin-server krb5-user)")
	}
	with := func(edit func(*Kerberos)) *SASL {
		k := &Kerberos{ServiceName: "kafka", Realm: testbed.Realm, Username: listeners.User, Password: listeners.Password, ConfigPath: d.KDC.Config()}
		edit(k)
		return &SASL{Mechanism: MechanismGSSAPI, Kerberos: k}
	}
	const alice = `Kerberos rejected user "alice" of realm "TESTBED.KAFKA": `
	const nobody = `Kerberos rejected user "nobody" of realm "TESTBED.KAFKA": KDC_ERR_C_PRINCIPAL_UNKNOWN Client not found in Kerberos database - CLIENT_NOT_FOUND`
	for name, c := range map[string]struct {
		sasl *SASL
		want string
		// fix is the beginning of the [Remedy].
		fix string
		// rejected is set if no other broker is tried.
		rejected bool
	}{
		"password":        {with(func(*Kerberos) {}), "", "", false},
		"keytab":          {with(func(k *Kerberos) { k.Password, k.KeytabPath = "", d.KDC.Keytab(listeners.User) }), "", "", false},
		"wrong password":  {with(func(k *Kerberos) { k.Password = "canary-wrong" }), alice + "the password or the keytab is not the user's", "Correct sasl.gssapi.password.", true},
		"no such user":    {with(func(k *Kerberos) { k.Username = "nobody" }), nobody, "Correct sasl.gssapi.username.", true},
		"another keytab":  {with(func(k *Kerberos) { k.Password, k.Username, k.KeytabPath = "", "nobody", d.KDC.Keytab(listeners.User) }), nobody, "Correct sasl.gssapi.username.", true},
		"no such service": {with(func(k *Kerberos) { k.ServiceName = "zookeeper" }), alice + "KDC_ERR_S_PRINCIPAL_UNKNOWN Server not found in Kerberos database - LOOKING_UP_SERVER", "Correct sasl.gssapi.service_name.", true},
		"no such realm": {with(func(k *Kerberos) { k.Realm = "ELSEWHERE" }), "the authentication with GSSAPI failed: Networking_Error: AS Exchange Error: failed sending AS_REQ to KDC: " +
			"communication error with KDC via TCP: no KDCs defined in configuration for realm ELSEWHERE", "Correct sasl.gssapi.krb5_config_path.", false},
		"broken keytab": {with(func(k *Kerberos) { k.Password, k.KeytabPath = "", "/dev/null" }), "the authentication with GSSAPI failed: byte array is less than 2 bytes: 0", "Correct sasl.gssapi.keytab_path.", false},
		// The library panics.
		"broken cache": {with(func(k *Kerberos) { k.Password, k.CachePath = "", "/dev/null" }), "the authentication with GSSAPI failed: the response cannot be decoded", "Run kinit to get a new ticket.", false},
	} {
		t.Run(name, func(t *testing.T) {
			servers := d.Servers(t, listeners.Kerberos)
			client := newTestClient(t, Options{BootstrapServers: servers, SASL: c.sasl})
			err := client.DescribeConfigs(testContext(t), []Entity{BrokerEntity(3)}, DescribeConfigsOptions{})[0].Err
			var want []string
			for _, server := range servers {
				if want = append(want, server+": "+c.want); c.rejected {
					break
				}
			}
			switch {
			case c.want == "" && err != nil:
				t.Error(err)
			case c.want != "" && (err == nil || !strings.HasSuffix(err.Error(), " failed: "+strings.Join(want, "; "))):
				t.Errorf("got  %v\nwant %s", err, want)
			case !strings.HasPrefix(Remedy(err), c.fix):
				t.Errorf("the remedy is %q, want %q", Remedy(err), c.fix)
			case errors.Is(err, ErrAuthentication) != c.rejected:
				t.Errorf("rejected: %t", !c.rejected)
			}
		})
	}
}
