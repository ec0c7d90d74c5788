package adminhttp

import (
	"net/http"

	"github.com/raftmark/raftmark/internal/access"
)

// Transport applies credentials to the requests of this package.
type Transport struct {
	*http.Transport
	// Token is the bearer token, or empty.
	Token string

	useTLS bool
}

// NewTransport takes ownership of base.
func NewTransport(base *http.Transport, credentials access.Credentials) Transport {
	base.TLSClientConfig = credentials.TLS.Clone()
	return Transport{Transport: base, Token: credentials.Secret, useTLS: credentials.TLS != nil}
}

// RoundTrip implements [http.RoundTripper].
func (t Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	if t.useTLS {
		r.URL.Scheme = "https"
	}
	if t.Token != "" && r.Response == nil { // an HTTP redirect must not lead the token to another server
		r.Header.Set("Authorization", "Bearer "+t.Token)
	}
	return t.Transport.RoundTrip(r)
}
