// SPDX-License-Identifier: MPL-2.0

package oauth

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"time"

	"github.com/go-jose/go-jose/v4"
)

const (
	tokenPath = "/token"
	jwksPath  = "/jwks"
	// DefaultLifetime is the lifetime of tokens before [Server.SetLifetime] is called.
	DefaultLifetime = time.Hour
	// DefaultAudience is the audience of tokens unless the options have a different one.
	DefaultAudience = "kafka"
)

// Options are the options of a server.
type Options struct {
	// Clients are the client secrets, keyed by client ID. The ID becomes the claim "sub" of the
	// tokens.
	Clients map[string]string
	// Audience is the claim "aud" of tokens. Default: [DefaultAudience].
	Audience string
	// TLS is a certificate for 127.0.0.1. If it is set, the token endpoint also supports https.
	TLS *tls.Certificate
}

// Server is a running authorization server. Its methods are safe for concurrent use.
type Server struct {
	options Options
	signer  jose.Signer
	keys    jose.JSONWebKeySet
	plain   *httptest.Server
	secure  *httptest.Server // nil without a certificate

	mu       sync.Mutex
	lifetime time.Duration
	refusal  *Refusal
	requests []Request
}

// Request is a request to the token endpoint.
type Request struct {
	ClientID string
	Scope    string // the scopes, separated by spaces
	Grant    string
	Basic    bool // whether the secret was in the Authorization header, not in the form
	Secure   bool // whether https was used
	Granted  bool
}

// Refusal is an error response of the token endpoint (RFC 6749, section 5.2).
type Refusal struct {
	Status      int // 400 if it is 0
	Error       string
	Description string
}

// Start starts a local server. Stop it with [Server.Close].
func Start(o Options) (*Server, error) {
	if o.Audience == "" {
		o.Audience = DefaultAudience
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	jwk := jose.JSONWebKey{Key: key, KeyID: "test-key", Algorithm: string(jose.ES256), Use: "sig"}
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: jose.ES256, Key: jwk}, (&jose.SignerOptions{}).WithType("JWT"))
	if err != nil {
		return nil, fmt.Errorf("sign tokens: %w", err)
	}
	s := &Server{options: o, signer: signer, keys: jose.JSONWebKeySet{Keys: []jose.JSONWebKey{jwk.Public()}}, lifetime: DefaultLifetime}
	handler := http.NewServeMux()
	handler.HandleFunc("GET "+jwksPath, s.serveKeys)
	handler.HandleFunc("POST "+tokenPath, s.serveToken)
	s.plain = httptest.NewServer(handler)
	if o.TLS != nil {
		s.secure = httptest.NewUnstartedServer(handler)
		s.secure.TLS = &tls.Config{Certificates: []tls.Certificate{*o.TLS}, MinVersion: tls.VersionTLS12}
		s.secure.StartTLS()
	}
	return s, nil
}

// Close stops the server.
func (s *Server) Close() {
	s.plain.Close()
	if s.secure != nil {
		s.secure.Close()
	}
}

// TokenURL returns the URL of the token endpoint with http.
func (s *Server) TokenURL() string { return s.plain.URL + tokenPath }

// SecureTokenURL returns the URL of the token endpoint with https, or "" without a certificate.
func (s *Server) SecureTokenURL() string {
	if s.secure == nil {
		return ""
	}
	return s.secure.URL + tokenPath
}

// JWKSURL returns the URL of the public keys (RFC 7517).
func (s *Server) JWKSURL() string { return s.plain.URL + jwksPath }

// Issuer returns the claim "iss" of tokens.
func (s *Server) Issuer() string { return s.plain.URL }

// Audience returns the claim "aud" of tokens.
func (s *Server) Audience() string { return s.options.Audience }

// SetLifetime sets the lifetime of new tokens, in whole seconds.
func (s *Server) SetLifetime(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lifetime = d
}

// Refuse makes the token endpoint reject all requests with this error. Nil accepts them again.
func (s *Server) Refuse(r *Refusal) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refusal = r
}

// Requests returns all requests to the token endpoint, in order.
func (s *Server) Requests() []Request {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.requests)
}
