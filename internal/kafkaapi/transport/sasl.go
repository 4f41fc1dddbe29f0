// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"context"
	"errors"
	"os"
	"regexp"

	"github.com/IBM/sarama"
	"github.com/jcmturner/gokrb5/v8/config"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/kafka-layout/terraform-provider-kafka/internal/inputfile"
)

// Mechanism is Kafka's name of a SASL mechanism.
type Mechanism string

// The supported mechanisms.
const (
	MechanismPlain       Mechanism = "PLAIN"
	MechanismScramSHA256 Mechanism = "SCRAM-SHA-256"
	MechanismScramSHA512 Mechanism = "SCRAM-SHA-512"
	MechanismOAuthBearer Mechanism = "OAUTHBEARER"
	MechanismGSSAPI      Mechanism = "GSSAPI"
)

// SASL has the credentials of connections.
type SASL struct {
	Mechanism Mechanism
	// Username and Password are those of PLAIN and SCRAM.
	Username, Password string
	// Tokens returns the tokens of OAUTHBEARER.
	Tokens TokenSource
	// HasTokenFile says that Tokens reads a file, which another program renews.
	HasTokenFile bool
	// TokenSetting and TokenFix are those of a [Fault] if a broker rejects a token.
	TokenSetting, TokenFix string
	// Name is the mechanism in the provider's configuration, for messages. Default: Mechanism.
	Name string
	// Kerberos has the credentials of GSSAPI.
	Kerberos *Kerberos
	// OutsideACLs says that Kafka's ACLs do not apply to the user, as with AWS IAM.
	OutsideACLs bool
}

// Token is a token of OAUTHBEARER, with extensions (KIP-342).
type Token struct {
	Value      string
	Extensions map[string]string
}

// Token returns t. A token that never changes is its own source.
func (t Token) Token(context.Context) (Token, error) { return t, nil }

// TokenSource returns the token to send. It is called for each authentication, also
// concurrently. An error that wraps ErrAuthentication is final. No error may contain a secret.
type TokenSource interface {
	Token(ctx context.Context) (Token, error)
}

// Kerberos has the source of tickets: the keytab at KeytabPath, Password, or else the ticket cache at
// CachePath.
type Kerberos struct {
	// ServiceName is the first part of the brokers' principals, ServiceName/host@Realm.
	ServiceName, Realm    string
	Username, Password    string
	KeytabPath, CachePath string
	// ConfigPath is the path of krb5.conf.
	ConfigPath string
}

// login gives sarama the tokens and the SCRAM messages of one connection, and keeps their errors for
// diagnose_sasl.go.
type login struct {
	*SASL
	// ctx is that of the request for which sarama logs in or renews the session.
	ctx context.Context

	token    string
	tokenErr error

	scram     sasl.Session
	scramDone bool
	scramErr  error
}

var (
	_ sarama.AccessTokenProvider = (*login)(nil)
	_ sarama.SCRAMClient         = (*login)(nil)
)

// configure sets the credentials. cleanUp must be called after the login.
func (l *login) configure(settings *sarama.Config) (cleanUp func(), err error) {
	s := &settings.Net.SASL
	s.Enable = true
	s.Mechanism = sarama.SASLMechanism(l.Mechanism)
	s.User, s.Password = l.Username, l.Password
	s.TokenProvider = l
	s.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return l }
	if l.Kerberos == nil {
		return func() {}, nil
	}

	path, cleanUp, err := l.Kerberos.readableConfig()
	if err != nil {
		return nil, fault("Kerberos authentication failed", err, "the authentication with GSSAPI failed: %s", err).fix("sasl.gssapi.krb5_config_path", "")
	}
	s.GSSAPI = l.Kerberos.gssapi(path)
	return cleanUp, nil
}

// Token returns the token of OAUTHBEARER.
func (l *login) Token() (*sarama.AccessToken, error) {
	token, err := l.Tokens.Token(l.ctx)
	l.token, l.tokenErr = token.Value, err
	return &sarama.AccessToken{Token: token.Value, Extensions: token.Extensions}, err
}

// Begin starts an exchange of SCRAM. Sarama has no implementation of its own. That of franz-go limits the
// iterations that a server can demand.
func (l *login) Begin(_, _, _ string) error {
	l.scram, l.scramDone = nil, false
	return nil
}

// Step returns the next message of SCRAM.
func (l *login) Step(challenge string) (string, error) {
	var message []byte
	user := scram.Auth{User: l.Username, Pass: l.Password}
	switch {
	case l.scram != nil:
		l.scramDone, message, l.scramErr = l.scram.Challenge([]byte(challenge))
	case l.Mechanism == MechanismScramSHA256:
		l.scram, message, l.scramErr = user.AsSha256Mechanism().Authenticate(l.ctx, "")
	default:
		l.scram, message, l.scramErr = user.AsSha512Mechanism().Authenticate(l.ctx, "")
	}
	return string(message), l.scramErr
}

// Done reports whether the server has proved that it knows the password.
func (l *login) Done() bool { return l.scramDone }

// unusedOption matches a line of krb5.conf whose value is "fallback" on RHEL 9 and Fedora. The Kerberos library
// then rejects the whole file, although it does not use this option.
var unusedOption = regexp.MustCompile(`(?m)^\s*dns_canonicalize_hostname\s*=.*$`)

// LoadConfig parses the file at ConfigPath.
func (k *Kerberos) LoadConfig() (*config.Config, error) {
	text, err := inputfile.Credentials.Read(k.ConfigPath)
	if err != nil {
		return nil, err
	}
	return config.NewFromString(unusedOption.ReplaceAllString(string(text), ""))
}

// readableConfig returns the path of a krb5.conf that sarama can read: ConfigPath, or a temporary copy
// without the unusedOption. When the copy is removed, a new connection replaces the renewal of a session.
func (k *Kerberos) readableConfig() (path string, cleanUp func(), err error) {
	text, err := inputfile.Credentials.Read(k.ConfigPath)
	if err != nil || !unusedOption.Match(text) {
		return k.ConfigPath, func() {}, err
	}

	file, err := os.CreateTemp("", "krb5-*.conf")
	if err != nil {
		return "", nil, err
	}
	cleanUp = func() { _ = os.Remove(file.Name()) }
	_, err = file.Write(unusedOption.ReplaceAll(text, nil))
	if err = errors.Join(err, file.Close()); err != nil {
		cleanUp()
		return "", nil, err
	}
	return file.Name(), cleanUp, nil
}

func (k *Kerberos) gssapi(configPath string) sarama.GSSAPIConfig {
	settings := sarama.GSSAPIConfig{
		KerberosConfigPath: configPath,
		ServiceName:        k.ServiceName,
		Realm:              k.Realm,
		Username:           k.Username,
		// The library rejects how Active Directory answers a client that supports FAST.
		DisablePAFXFAST: true,
	}
	switch {
	case k.KeytabPath != "":
		settings.AuthType, settings.KeyTabPath = sarama.KRB5_KEYTAB_AUTH, k.KeytabPath
	case k.Password != "":
		settings.AuthType, settings.Password = sarama.KRB5_USER_AUTH, k.Password
	default:
		settings.AuthType, settings.CCachePath = sarama.KRB5_CCACHE_AUTH, k.CachePath
		// Sarama demands both, and then takes those of the cache.
		settings.Username, settings.Realm = "unused", "unused"
	}
	return settings
}
