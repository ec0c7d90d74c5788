package adminhttp

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/access"
)

func TestTokenLeavesLoopbackInPlaintextOnlyIfAllowed(t *testing.T) {
	echo := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, r.Header.Get("Authorization"))
	}))
	defer echo.Close()

	const remote = "node.invalid:7201"
	ctx := WithStartup(t.Context(), time.Hour)
	get := func(allow bool) ([]byte, error) {
		base := &http.Transport{
			Proxy: http.ProxyURL(&url.URL{Scheme: "http", Host: "proxy.invalid:3128"}),
			DialContext: func(_ context.Context, network, address string) (net.Conn, error) {
				if address != remote {
					t.Errorf("the token goes to %s", address)
				}
				return net.Dial(network, echo.Listener.Addr().String())
			},
			DisableKeepAlives: true,
		}
		transport := NewTransport(base, access.Credentials{Secret: "token", AllowPlaintext: allow})
		return Get(ctx, &http.Client{Transport: transport}, remote, "/status")
	}

	if sent, err := get(true); string(sent) != "Bearer token" {
		t.Errorf("allowed: got %q and %v, want the token", sent, err)
	}

	sent, err := get(false)
	if !errors.Is(err, access.ErrPlaintext) {
		t.Fatalf("by default: got %q and %v, want ErrPlaintext", sent, err)
	}
	if Starting(ctx, err) || !NotSent(err) || Refusal(err) != "plaintext" {
		t.Errorf("%v: want a refusal that is not retried, of a request that was not sent", err)
	}
}
