package localweb

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/fstest"
)

func TestServerChecksHostOriginTokenPathAndBodySize(t *testing.T) {
	s, err := Start(0, "p{}", fstest.MapFS{"web/index.html": {Data: []byte("page")}, "secret": {}})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()

	s.Private("POST /action", func(w http.ResponseWriter, r *http.Request) {
		if _, err := io.ReadAll(r.Body); err != nil {
			w.WriteHeader(http.StatusBadRequest)
		}
	})

	_, token, _ := strings.Cut(s.PrivateURL(), "#")
	baseURL := strings.TrimSuffix(s.URL(), "/")
	if !strings.HasPrefix(baseURL, "http://127.0.0.1:") || len(token) < 20 {
		t.Fatalf("got URL %s, want a loopback address and a token of at least 20 characters", s.PrivateURL())
	}

	for _, c := range []struct {
		request, host, origin, token, body string
		want                               int
	}{
		{request: "GET /", want: 200},
		{request: "GET /style.css", host: "localhost:9", want: 200},
		{request: "GET /..%2Fsecret", want: 404},
		{request: "GET /", host: "other.example", want: 403},
		{request: "GET /", host: "127.0.0.1.other.example", want: 403},
		{request: "POST /action", origin: baseURL, token: token, want: 200},
		{request: "POST /action", origin: baseURL, want: 401},
		{request: "POST /action", origin: baseURL, token: token[1:], want: 401},
		{request: "POST /action", origin: "http://127.0.0.1:9", token: token, want: 403},
		{request: "POST /action", origin: "null", token: token, want: 403},
		{request: "POST /action", host: "other.example", origin: "http://other.example", token: token, want: 403},
		{request: "POST /action", token: token, body: strings.Repeat(" ", requestBytesMax+1), want: 400},
	} {
		method, path, _ := strings.Cut(c.request, " ")
		r, err := http.NewRequestWithContext(t.Context(), method, baseURL+path, strings.NewReader(c.body))
		if err != nil {
			t.Fatal(err)
		}
		r.Host = c.host
		r.Header.Set("Origin", c.origin)
		r.Header.Set("Authorization", "Bearer "+c.token)
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != c.want {
			t.Errorf("%s, Host %q, Origin %q: got status %d, want %d", c.request, c.host, c.origin, response.StatusCode, c.want)
		}
	}
}
