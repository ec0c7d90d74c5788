package adminhttp

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestCallClassifiesErrors(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/echo":
			_, _ = io.Copy(w, r.Body)
		case "/rejected":
			http.Error(w, `{"error":"not the leader"}`, http.StatusConflict)
		case "/truncated":
			w.Header().Set("Content-Length", "9")
		case "/text":
			_, _ = io.WriteString(w, "x")
		default:
			http.NotFound(w, r)
		}
	}))
	defer node.Close()

	for _, c := range []struct {
		path, wantMessage                   string
		wantStatusError, wantTransportError bool
	}{
		{path: "/echo"},
		{path: "/rejected", wantMessage: "409 Conflict: not the leader", wantStatusError: true},
		{path: "/missing", wantMessage: `404 Not Found: "404 page not found"`, wantStatusError: true},
		{path: "/truncated", wantMessage: "unexpected EOF", wantTransportError: true},
		{path: "/text", wantMessage: "invalid character 'x' looking for beginning of value"},
	} {
		got := 0
		err := Call(t.Context(), node.Client(), http.MethodPost, node.Listener.Addr().String(), c.path, 7, &got)
		if (err == nil && (c.wantMessage != "" || got != 7)) || (err != nil && err.Error() != c.wantMessage) ||
			errors.As(err, new(*StatusError)) != c.wantStatusError ||
			errors.As(err, new(TransportError)) != c.wantTransportError {
			t.Errorf("got reply %d and error %#v, want the reply 7 if the case has no message, or else the error of case %+v",
				got, err, c)
		}
	}
}
