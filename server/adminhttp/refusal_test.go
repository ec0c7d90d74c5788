package adminhttp

import (
	"crypto/tls"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/raftmark/raftmark/internal/access"
)

func TestRefusalNamesAMismatchOfTLS(t *testing.T) {
	plain := httptest.NewServer(http.NotFoundHandler())
	defer plain.Close()

	secure := httptest.NewUnstartedServer(http.NotFoundHandler())
	secure.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	secure.StartTLS()
	defer secure.Close()

	for _, c := range []struct {
		server *httptest.Server
		config *tls.Config
		want   string
	}{
		{plain, nil, ""},
		{plain, new(tls.Config), "plaintext"},
		{secure, nil, "rejected"},
		{secure, new(tls.Config), "untrusted"},
	} {
		client := &http.Client{Transport: NewTransport(new(http.Transport), access.Credentials{TLS: c.config})}
		_, err := Get(t.Context(), client, c.server.Listener.Addr().String(), "/status")
		if got := Refusal(err); got != c.want {
			t.Errorf("got %q for %v, want %q", got, err, c.want)
		}
	}
}
