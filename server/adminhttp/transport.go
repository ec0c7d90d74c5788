package adminhttp

import (
	"cmp"
	"net"
	"net/http"

	"github.com/raftmark/raftmark/internal/access"
)

// Transport applies credentials to the requests of this package.
type Transport struct {
	*http.Transport
	// Credentials has the bearer token, if any. Changing its TLS configuration has no effect on the handshakes.
	Credentials access.Credentials
}

// NewTransport takes ownership of base.
func NewTransport(base *http.Transport, credentials access.Credentials) Transport {
	base.TLSClientConfig = credentials.TLS.Clone()
	if credentials.Secret != "" && credentials.TLS == nil {
		base.Proxy = nil // a proxy could read the token
	}
	return Transport{Transport: base, Credentials: credentials}
}

// RoundTrip implements [http.RoundTripper].
func (t Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	if t.Credentials.TLS != nil {
		r.URL.Scheme = "https"
	}

	if t.Credentials.Secret != "" && r.Response == nil { // an HTTP redirect must not lead the token to another server
		address := net.JoinHostPort(r.URL.Hostname(), cmp.Or(r.URL.Port(), "80"))
		if err := t.Credentials.CheckAddresses("http", address); err != nil {
			return nil, err
		}
		r.Header.Set("Authorization", "Bearer "+t.Credentials.Secret)
	}
	return t.Transport.RoundTrip(r)
}
