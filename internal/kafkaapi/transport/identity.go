// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"context"
	"crypto/x509"
	"net"
	"strings"

	"github.com/jcmturner/gokrb5/v8/credentials"
)

// Identity is how brokers see the client, as far as the client can tell. Kafka has no request for it.
type Identity struct {
	// Names are the names that brokers may give the user. The first one is that of Kafka's default settings, and
	// the others are those of common mapping rules. There are none if a token does not show them.
	Names []string
	// OutsideACLs says that the policies of AWS IAM decide on its access.
	OutsideACLs bool
	ClientID    string
	// Protocol is Kafka's name of the security protocol, such as SASL_SSL.
	Protocol string
	// Mechanism is empty without SASL.
	Mechanism Mechanism
	// HasCertificate says that it can show a client certificate.
	HasCertificate bool
	// Address is the local IP address. Behind a proxy or NAT, brokers see another one.
	Address string
}

// origin has the facts about the client's end of a connection.
type origin struct {
	address net.Addr
	// certificate is nil unless the broker has requested one.
	certificate *x509.Certificate
}

// Identity returns the identity of the last new connection. Call it after a request has succeeded.
func (c *Client) Identity(ctx context.Context) Identity {
	id := Identity{Names: []string{"ANONYMOUS"}, ClientID: c.opts.ClientID, Protocol: "PLAINTEXT"}
	if c.opts.TLS != nil {
		id.Protocol, id.HasCertificate = "SSL", c.opts.TLS.GetClientCertificate != nil
	}

	if last := c.origin.Load(); last != nil {
		if tcp, ok := last.address.(*net.TCPAddr); ok {
			id.Address = tcp.IP.String()
		}
		if last.certificate != nil {
			common := last.certificate.Subject.CommonName
			id.Names = []string{distinguishedName(last.certificate.RawSubject), common, "CN=" + common, strings.ToLower(common)}
		}
	}

	if s := c.opts.SASL; s != nil {
		id.Names, id.OutsideACLs = c.userNames(ctx), s.OutsideACLs
		id.Protocol, id.Mechanism = "SASL_"+id.Protocol, s.Mechanism
	}
	return id
}

// LogsInAs reports whether the client uses this SASL user and mechanism.
func (c *Client) LogsInAs(user string, mechanism Mechanism) bool {
	return c.opts.SASL != nil && c.opts.SASL.Username == user && c.opts.SASL.Mechanism == mechanism
}

// HasPassword reports whether the client uses this SASL password.
func (c *Client) HasPassword(password string) bool {
	return c.opts.SASL != nil && c.opts.SASL.Password == password
}

func (c *Client) userNames(ctx context.Context) []string {
	s := c.opts.SASL
	switch {
	case s.Kerberos != nil:
		return s.Kerberos.userNames()
	case s.Tokens == nil:
		return []string{s.Username}
	}

	token, err := s.Tokens.Token(ctx)
	if last := c.token.Load(); err != nil && last != nil {
		token.Value = *last // a session can outlast its token, as with the defaults of Kafka 3.2
	}
	if user, isJWT := claimsOf(token.Value); isJWT && user.Subject != "" {
		return []string{user.Subject, user.PreferredName, user.ClientID}
	}
	return nil
}

// userNames begins with the first part of the principal, which Kafka's rule DEFAULT takes.
func (k *Kerberos) userNames() []string {
	name, realm := k.Username, k.Realm
	if k.KeytabPath == "" && k.Password == "" {
		cache, err := credentials.LoadCCache(k.CachePath)
		if err != nil {
			return nil
		}
		name, realm = cache.GetClientPrincipalName().PrincipalNameString(), cache.GetClientRealm()
	}

	short, _, _ := strings.Cut(name, "/")
	return []string{short, name + "@" + realm}
}
