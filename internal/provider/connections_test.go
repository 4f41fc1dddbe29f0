// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"bytes"
	"context"
	stdtls "crypto/tls"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-log/tflogtest"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	"github.com/youmark/pkcs8"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/listeners"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/oauth"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/proxies"
)

// The provider connects to listeners with each kind of TLS and SASL, and its errors and logs show
// no secret.
func TestConnections(t *testing.T) {
	h := &secured{Environment: listeners.Start(t, 3)}
	h.secrets = []string{listeners.Password, listeners.ClientSecret, passphrase, "canary", "eyJ", "PRIVATE KEY", "AKIDCANARY", "aHR0cHM6Ly9rYWZrYS4"}
	t.Run("block", h.connectsByBlock)
	t.Run("environment", h.connectsByEnvironment)
	t.Run("flat", h.connectsByFlatBlock)
	t.Run("keystores", h.connectsWithKeystores)
	t.Run("proxy", h.connectsThroughProxies)
	t.Run("credentials", h.managesCredentials)
	t.Run("principal", h.knowsItsPrincipal)
	t.Run("first ACL", h.stopsTheFirstACL)
	t.Run("renewal", h.renewsTokens)
	t.Run("renewal within an apply", h.renewsTokensWithinAnApply)
	t.Run("errors", h.reportsErrors)
	t.Run("terraform", h.connectsFromTerraform)
	t.Run("guide", h.connectsAsInTheGuide)
	t.Run("guide, commands", h.namesVariablesInCommands)
	t.Run("one error", h.failsOnce)
	t.Run("log", h.hidesSecrets)
	t.Run("ACLs of a pipeline", h.appliesTheACLsOfAPipeline) // last, because its failure would lock out the others
}

func (h *secured) connectsByBlock(t *testing.T) {
	clearEnvironment(t)
	tls := values{"ca_certificate": string(h.Authority.PEM())}
	password := func(mechanism string) values {
		return values{"mechanism": mechanism, "username": listeners.User, "password": listeners.Password}
	}
	bearer := func(attributes values) values { return values{"mechanism": "OAUTHBEARER", "oauthbearer": attributes} }
	for name, c := range map[string]struct {
		listener string
		block    values
	}{
		"TLS": {listeners.TLS, values{"tls": tls}},
		"mutual TLS": {listeners.MutualTLS, values{"tls": tls.With("client_certificate", string(h.Client.CertificatePEM())).
			With("client_key", h.encryptedKey(t)).With("client_key_passphrase", passphrase)}},
		"server name":                {listeners.OtherHost, values{"tls": tls.With("server_name", listeners.OtherName)}},
		"PLAIN":                      {listeners.SASL, values{"sasl": password("PLAIN")}},
		"SCRAM-SHA-256":              {listeners.SASL, values{"sasl": password("SCRAM-SHA-256")}},
		"SCRAM-SHA-512":              {listeners.SASL, values{"sasl": password("SCRAM-SHA-512")}},
		"OAUTHBEARER, token":         {listeners.SASL, values{"sasl": bearer(values{"token": h.token(t, oauth.Claims{}), "extensions": map[string]string{"logicalCluster": "lkc-1"}})}},
		"PLAIN, TLS":                 {listeners.SecureSASL, values{"tls": tls, "sasl": password("PLAIN")}},
		"SCRAM-SHA-256, TLS":         {listeners.SecureSASL, values{"tls": tls, "sasl": password("SCRAM-SHA-256")}},
		"SCRAM-SHA-512, TLS":         {listeners.SecureSASL, values{"tls": tls, "sasl": password("SCRAM-SHA-512")}},
		"OAUTHBEARER, grant and TLS": {listeners.SecureSASL, values{"tls": tls, "sasl": bearer(h.grant())}},
	} {
		t.Run(name, func(t *testing.T) { h.works(t, c.block.With("bootstrap_servers", h.Servers(t, c.listener))) })
	}
	t.Run("GSSAPI", h.connectsWithKerberos)
}

// Kerberos works with a keytab, with a password, and with the ticket cache of kinit.
func (h *secured) connectsWithKerberos(t *testing.T) {
	if h.KDC == nil {
		t.Skip("did not run: MIT Kerberos is not installed (Debian: apt-get install krb5-kdc krb5-admin-server krb5-user)")
	}
	user := values{"username": listeners.User, "realm": "TESTBED.KAFKA", "krb5_config_path": h.KDC.Config()}
	cache, err := h.KDC.Ticket(t.Context(), listeners.User)
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("KRB5CCNAME", "FILE:"+cache)
	for name, gssapi := range map[string]values{
		"keytab":       user.With("keytab_path", h.KDC.Keytab(listeners.User)),
		"password":     user.With("password", listeners.Password).With("service_name", "kafka"),
		"ticket cache": {"krb5_config_path": h.KDC.Config()},
	} {
		t.Run(name, func(t *testing.T) {
			h.works(t, values{"bootstrap_servers": h.Servers(t, listeners.Kerberos), "sasl": values{"mechanism": "GSSAPI", "gssapi": gssapi}})
		})
	}
}

// The provider works without a provider block, with environment variables only.
func (h *secured) connectsByEnvironment(t *testing.T) {
	ca := filepath.Join(t.TempDir(), "ca.pem")
	write(t, ca, h.Authority.PEM())
	for name, c := range map[string]struct {
		listener  string
		variables map[string]string
	}{
		"mutual TLS": {listeners.MutualTLS, map[string]string{
			"TLS_ENABLED": "true", "TLS_CA_CERTIFICATE": ca, "TLS_CLIENT_CERTIFICATE": string(h.Client.CertificatePEM()),
			"TLS_CLIENT_KEY": h.encryptedKey(t), "TLS_CLIENT_KEY_PASSPHRASE": passphrase,
		}},
		"SCRAM": {listeners.SecureSASL, map[string]string{
			"TLS_ENABLED": "1", "TLS_CA_CERTIFICATE": ca, "SASL_MECHANISM": "SCRAM-SHA-512", "SASL_USERNAME": listeners.User, "SASL_PASSWORD": listeners.Password,
		}},
		"OAUTHBEARER": {listeners.SASL, map[string]string{
			"SASL_MECHANISM": "OAUTHBEARER", "SASL_OAUTHBEARER_TOKEN_URL": h.Tokens.TokenURL(), "SASL_OAUTHBEARER_CLIENT_ID": listeners.ClientID,
			"SASL_OAUTHBEARER_CLIENT_SECRET": listeners.ClientSecret, "SASL_OAUTHBEARER_SCOPES": "a,b", "SASL_OAUTHBEARER_EXTENSIONS": "x=1,y=2",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			clearEnvironment(t)
			t.Setenv("KAFKA_BOOTSTRAP_SERVERS", strings.Join(h.Servers(t, c.listener), ","))
			for variable, value := range c.variables {
				t.Setenv("KAFKA_"+variable, value)
			}
			h.works(t, values{})
		})
	}
}

// Connections go through ALL_PROXY, with TLS inside the tunnel.
func (h *secured) connectsThroughProxies(t *testing.T) {
	options := proxies.Options{User: "me", Password: "canary-proxy"}
	for scheme, proxy := range map[string]*proxies.Proxy{"socks5": proxies.SOCKS(t, options), "http": proxies.HTTP(t, options)} {
		t.Run(scheme, func(t *testing.T) {
			clearEnvironment(t)
			t.Setenv("ALL_PROXY", scheme+"://me:canary-proxy@"+proxy.Address())
			servers := h.Servers(t, listeners.SecureSASL)
			h.works(t, values{
				"bootstrap_servers": servers, "tls": values{"ca_certificate": string(h.Authority.PEM())},
				"sasl": values{"mechanism": "PLAIN", "username": listeners.User, "password": listeners.Password},
			})
			if targets := strings.Join(proxy.Targets(), " "); !strings.Contains(targets, servers[0]) {
				t.Errorf("the proxy was asked for %s", targets)
			}
		})
	}
}

// A user can log in with the password of kafka_user_scram_credential, and after a change only with the
// new one.
func (h *secured) managesCredentials(t *testing.T) {
	clearEnvironment(t)
	servers, tls := h.Servers(t, listeners.SecureSASL), values{"ca_certificate": string(h.Authority.PEM())}
	admin := h.terraform(t, values{"bootstrap_servers": servers, "tls": tls, "sasl": values{"mechanism": "OAUTHBEARER", "oauthbearer": h.grant()}})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	login := func(mechanism, password string) error {
		auth := scram.Auth{User: "bob", Pass: password}
		chosen := auth.AsSha256Mechanism()
		if mechanism == testbed.ScramSHA512 {
			chosen = auth.AsSha512Mechanism()
		}
		client, err := kgo.NewClient(kgo.SeedBrokers(servers...), kgo.DialTLSConfig(&stdtls.Config{RootCAs: h.Authority.Pool()}), kgo.SASL(chosen), kgo.RequestRetries(0))
		if err != nil {
			return err
		}
		defer client.Close()
		return client.Ping(ctx)
	}
	for _, mechanism := range []string{testbed.ScramSHA256, testbed.ScramSHA512} {
		r, former := admin.Resource("kafka_user_scram_credential"), "canary-none"
		for i, password := range []string{"canary-first", "canary-sécond"} {
			admin.Apply(r, values{"username": "bob", "scram_mechanism": mechanism, "password_wo": password, "password_wo_version": fmt.Sprint(i)})
			// Brokers learn of a new password one after the other, and do not report it.
			err := poll.Until(ctx, 10*time.Millisecond, 100*time.Millisecond, func() (bool, error) {
				return login(mechanism, password) == nil && login(mechanism, former) != nil, nil
			})
			if err != nil {
				t.Fatalf("%s: %v, %v", mechanism, err, login(mechanism, password))
			}
			former = password
		}
	}
}

// If tokens and sessions expire between the steps of an apply, the next step uses new ones.
func (h *secured) renewsTokens(t *testing.T) {
	clearEnvironment(t)
	h.Tokens.SetLifetime(listeners.SessionLifetime)
	t.Cleanup(func() { h.Tokens.SetLifetime(oauth.DefaultLifetime) })
	tf := h.terraform(t, values{
		"bootstrap_servers": h.Servers(t, listeners.SecureSASL), "tls": values{"ca_certificate": string(h.Authority.PEM())},
		"sasl": values{"mechanism": "OAUTHBEARER", "oauthbearer": h.grant()},
	})
	var plans []*acctest.Plan
	var configs []values
	for range 3 {
		config := values{"topic": h.UniqueTopic(t, 1, 3), "config": map[string]string{"max.message.bytes": "2000000"}}
		plans, configs = append(plans, tf.Plan(tf.Resource("kafka_topic_config"), config)), append(configs, config)
	}
	before := len(h.Tokens.Requests())
	walk := tf.Walk()
	for i, plan := range plans {
		if i > 0 {
			time.Sleep(listeners.SessionLifetime + 500*time.Millisecond)
		}
		walk.Apply(plan, configs[i]).None(t)
	}
	if asked := len(h.Tokens.Requests()) - before; asked < 3 {
		t.Errorf("tokens were asked for %d times while two of them expired", asked)
	}
}

// If the token expires during the apply of one resource, between the write and the read after it,
// the provider authenticates again.
func (h *secured) renewsTokensWithinAnApply(t *testing.T) {
	clearEnvironment(t)
	h.Tokens.SetLifetime(listeners.SessionLifetime)
	t.Cleanup(func() { h.Tokens.SetLifetime(oauth.DefaultLifetime) })
	recorder := testbed.RecordListener(t, h.Cluster, listeners.SASL)
	tf := h.terraform(t, values{"bootstrap_servers": recorder.BootstrapServers(), "sasl": values{"mechanism": "OAUTHBEARER", "oauthbearer": h.grant().With("token_url", h.Tokens.TokenURL())}})
	config := values{"topic": h.UniqueTopic(t, 1, 3), "config": map[string]string{"max.message.bytes": "2000000"}}
	r := tf.Resource("kafka_topic_config")
	plan := tf.Plan(r, config)
	var held atomic.Int32
	before := len(h.Tokens.Requests())
	recorder.Reset()
	t.Cleanup(recorder.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key == int16(kmsg.DescribeConfigs) && recorder.Count(int16(kmsg.IncrementalAlterConfigs)) > 0 && held.Add(1) == 1 {
			time.Sleep(listeners.SessionLifetime + time.Second)
		}
		return testbed.Forward()
	}))
	start := time.Now()
	tf.Walk().Apply(plan, config).None(t)
	if took := time.Since(start); held.Load() < 2 || took < listeners.SessionLifetime {
		t.Errorf("the read-back was sent %d times in %s: no session ended\n%s", held.Load(), took, recorder)
	}
	// One token for the write, and one for the read after the first had expired.
	if asked := len(h.Tokens.Requests()) - before; asked < 2 {
		t.Errorf("tokens were asked for %d times", asked)
	}
	if got := len(recorder.Writes()); got != 1 {
		t.Errorf("%d writes:\n%s", got, recorder)
	}
	tf.Empty(r, config)
}

// reportsErrors checks the messages of failed connections as users see them: they name the
// attribute or the environment variable that has the value. The tests of kafkaapi cover each kind
// of failure.
func (h *secured) reportsErrors(t *testing.T) {
	clearEnvironment(t)
	t.Setenv("AWS_ACCESS_KEY_ID", "AKIDCANARY")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "canary-aws-secret")
	const noRetry = " The provider does not retry rejected credentials, because that can lock the account."
	ca := filepath.Join(t.TempDir(), "ca.pem")
	write(t, ca, h.Authority.PEM())
	const invalid = `ADDRESS: the broker rejected user "alice" with PLAIN: Authentication failed: Invalid username or password (the password is wrong, or the user does not exist).`
	const untrusted = "ADDRESS: certificate signed by unknown authority (certificate of CN=localhost for localhost, 127.0.0.1, ::1, issued by CN=another authority)."
	for name, c := range map[string]struct {
		listener string
		block    values
		env      map[string]string
		summary  string
		want     string
	}{
		"password": {listeners.SASL, values{"sasl": values{"mechanism": "PLAIN", "username": listeners.User, "password": "canary-wrong"}}, nil, "authentication failed",
			invalid + " Correct sasl.password." + noRetry},
		"password of a variable": {listeners.SASL, values{"sasl": values{"mechanism": "PLAIN", "username": listeners.User}}, map[string]string{"KAFKA_SASL_PASSWORD": "canary-wrong"}, "authentication failed",
			invalid + " Correct KAFKA_SASL_PASSWORD." + noRetry},
		"password with a blank": {listeners.SASL, values{"tls_enabled": false, "sasl_username": listeners.User}, map[string]string{"KAFKA_SASL_PASSWORD": "canary-wrong "}, "authentication failed",
			invalid + " Correct KAFKA_SASL_PASSWORD (the provider removed white space around its value: to keep that, set sasl_password in the provider block)."},
		"client secret": {listeners.SASL, values{"sasl": values{"mechanism": "OAUTHBEARER", "oauthbearer": h.grant().With("token_url", h.Tokens.TokenURL()).With("client_secret", "canary-wrong")}}, nil, "authentication failed",
			`ADDRESS: the token endpoint ` + h.Tokens.TokenURL() + ` rejected the client "terraform": 401 Unauthorized: invalid_client Client authentication failed. Correct sasl.oauthbearer.client_secret.` + noRetry},
		"token": {listeners.SASL, values{"sasl": values{"mechanism": "OAUTHBEARER", "oauthbearer": values{"token": h.token(t, oauth.Claims{Audience: "postgres"})}}}, nil, "authentication failed",
			`ADDRESS: the broker rejected the OAUTHBEARER token: invalid_token; it is of issuer "` + h.Tokens.Issuer() + `" for audience "postgres"`},
		// The brokers do not know signatures of AWS, but the exchange is the same as with MSK.
		"Amazon's token": {listeners.SecureSASL, values{"tls": values{"ca_certificate": ca}, "sasl": values{"mechanism": "AWS_MSK_IAM", "aws_msk_iam": values{"region": "us-east-1"}}}, nil, "authentication failed",
			"ADDRESS: the broker rejected the AWS_MSK_IAM token: invalid_token. Allow the IAM identity kafka-cluster:Connect on this cluster"},
		"certificate": {listeners.Stranger, values{"tls": values{"ca_certificate": ca}}, nil, "certificate not trusted", untrusted + " Add the certificate of this CA to tls.ca_certificate (" + ca + ")."},
		"certificate, variables": {listeners.Stranger, nil, map[string]string{"KAFKA_TLS_ENABLED": "true", "KAFKA_TLS_CA_CERTIFICATE": ca}, "certificate not trusted",
			untrusted + " Add the certificate of this CA to KAFKA_TLS_CA_CERTIFICATE (" + ca + ")."},
		"TLS is off": {listeners.TLS, nil, nil, "TLS required", "ADDRESS: the listener requires TLS (certificate of CN=localhost for localhost, 127.0.0.1, ::1), but TLS is off. " +
			"Set tls = {}, or KAFKA_ENABLE_TLS=true for the environment variables of Mongey/kafka."},
		"TLS is off, variable": {listeners.TLS, nil, map[string]string{"KAFKA_TLS_ENABLED": "false"}, "TLS required",
			"ADDRESS: the listener requires TLS (certificate of CN=localhost for localhost, 127.0.0.1, ::1), but TLS is off. Set KAFKA_TLS_ENABLED=true."},
		"no SASL": {listeners.OneMechanism, nil, nil, "authentication required",
			"ADDRESS: the listener requires SASL authentication (SCRAM-SHA-512), but SASL is off. Set sasl.mechanism to one of these mechanisms, with its credentials."},
		"mechanism": {listeners.OneMechanism, values{"sasl": values{"mechanism": "PLAIN", "username": listeners.User, "password": listeners.Password}}, nil, "SASL mechanism not supported",
			"ADDRESS: the listener does not support the SASL mechanism PLAIN, only SCRAM-SHA-512. Set sasl.mechanism to one that it supports."},
	} {
		t.Run(name, func(t *testing.T) {
			for variable, value := range c.env {
				t.Setenv(variable, value)
			}
			server := h.Servers(t, c.listener)[0]
			tf := h.terraform(t, c.block.With("bootstrap_servers", []string{server}))
			config := values{"topic": "orders", "config": map[string]string{"retention.ms": "3600000"}}
			got := tf.Plan(tf.Resource("kafka_topic_config"), config).Diagnostics.One(t)
			if want := strings.Replace(c.want, "ADDRESS", server, 1); got.Summary != "Cannot connect to Kafka: "+c.summary || !strings.HasPrefix(got.Detail, want) {
				t.Errorf("%s\nwant %s", got, want)
			}
			if strings.Contains(got.String(), "canary") || strings.Contains(got.String(), "eyJ") {
				t.Errorf("it shows a secret: %s", got)
			}
		})
	}
}

const passphrase = "canary-passphrase"

// traced collects the log of all tests of a cluster at level TRACE.
type traced struct {
	mu   sync.Mutex
	text bytes.Buffer
}

// Write appends a line.
func (l *traced) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *traced) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// secured is a cluster with TLS and SASL listeners, and the log of its tests.
type secured struct {
	*listeners.Environment
	log traced
	// secrets must not be in the log.
	secrets []string
}

// hidesSecrets checks that no secret is in the log. It plans and applies once itself, so that it
// also works if the other tests did not run.
func (h *secured) hidesSecrets(t *testing.T) {
	clearEnvironment(t)
	h.works(t, values{
		"bootstrap_servers": h.Servers(t, listeners.SecureSASL), "tls": values{"ca_certificate": string(h.Authority.PEM())},
		"sasl": values{"mechanism": "PLAIN", "username": listeners.User, "password": listeners.Password},
	})
	log := h.log.String()
	for _, shown := range []string{`"@message":"Kafka request"`, "IncrementalAlterConfigs", h.Servers(t, listeners.SecureSASL)[0]} {
		if !strings.Contains(log, shown) {
			t.Errorf("the log does not have %s", shown)
		}
	}
	for _, secret := range h.secrets {
		if at := strings.Index(log, secret); at >= 0 {
			t.Errorf("the log shows %s: …%s…", secret, log[max(0, at-300):min(len(log), at+100)])
		}
	}
}

// terraform returns a Terraform whose log is collected.
func (h *secured) terraform(t *testing.T, block values) *acctest.Terraform {
	tf := acctest.New(t, block)
	tf.Context = tflogtest.RootLogger(t.Context(), &h.log)
	return tf
}

// works checks that an apply succeeds and the next plan is empty.
func (h *secured) works(t *testing.T, block values) {
	t.Helper()
	config := values{"topic": h.UniqueTopic(t, 1, 3), "config": map[string]string{"max.message.bytes": "2000000"}}
	tf := h.terraform(t, block)
	r := tf.Resource("kafka_topic_config")
	tf.Apply(r, config).None(t)
	tf.Empty(r, config)
}

// encryptedKey returns the client's key, encrypted in PKCS #8.
func (h *secured) encryptedKey(t *testing.T) string {
	t.Helper()
	der, err := pkcs8.MarshalPrivateKey(h.Client.TLS().PrivateKey, []byte(passphrase), nil)
	if err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: der}))
}

func (h *secured) token(t *testing.T, c oauth.Claims) string {
	t.Helper()
	c.Subject = listeners.ClientID
	token, err := h.Tokens.Issue(c)
	if err != nil {
		t.Fatal(err)
	}
	return token
}

// grant returns the settings of the client credentials grant over https.
func (h *secured) grant() values {
	return values{"token_url": h.Tokens.SecureTokenURL(), "client_id": listeners.ClientID, "client_secret": listeners.ClientSecret, "scopes": []string{"kafka"}}
}

func write(t *testing.T, name string, content []byte) {
	t.Helper()
	if err := os.WriteFile(name, content, 0o600); err != nil {
		t.Fatal(err)
	}
}
