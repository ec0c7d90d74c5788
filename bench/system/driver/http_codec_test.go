package driver

import (
	"bytes"
	"cmp"
	"net/http"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/http/httpguts"
)

// encodeWithNetHTTP returns the request as net/http writes it, or false if net/http rejects it.
func encodeWithNetHTTP(o Options, r Request) (string, bool) {
	request, err := http.NewRequest(r.Method, "http://"+o.Address+r.Path, strings.NewReader(r.Body))
	if err != nil {
		return "", false
	}

	request.Header.Set("Authorization", o.authorization())
	if strings.HasPrefix(r.Body, "{") || strings.HasPrefix(r.Body, "[") {
		request.Header.Set("Content-Type", "application/json")
	}

	for name, value := range r.Header {
		if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) {
			return "", false
		}
		request.Header.Set(name, value)
	}

	request.Host = cmp.Or(request.Header.Get("Host"), request.Host)

	var out strings.Builder
	err = request.Write(&out)
	return out.String(), err == nil
}

func sortHeaders(request string) string {
	head, body, _ := strings.Cut(request, "\r\n\r\n")
	lines := strings.Split(head, "\r\n")
	slices.Sort(lines[1:])
	return strings.Join(lines, "\r\n") + "\r\n\r\n" + body
}

func FuzzHTTPRequestMatchesNetHTTP(f *testing.F) {
	f.Add("GET", "v1/kv/k:000001?raw&a=b", "x-token", " secret ", "")
	f.Add("POST", "/a b/%2F/é?q=é#fragment", "host", "bücher.example:80", `{"a":1}`)
	f.Add("PUT", "?", "User-Agent", "", "")
	f.Add("PATCH", "%", "Content-Type", "text/plain", "[")
	f.Add("DELETE", "k", "Content-Length", "7", "v")
	f.Add("DELETE", "k", "Transfer-Encoding", "chunked", "")
	f.Add("LIST", "k", "authorization", "", "")
	f.Add("GET", "k", "Host", "[fe80::1%eth0]:80", "")
	f.Add("GET", "k", "Host", "a/b", "")
	f.Add("GET", "k", "A", "v\r\nB: injected", "")
	f.Add("GET", "k", "A: b", "v", "")
	f.Add("GET", "k\r\n", "A", "v", "")
	f.Add("GET /", "k", "A", "v", "")

	f.Fuzz(func(t *testing.T, method, path, name, value, body string) {
		o := Options{Address: "127.0.0.1:80", Password: "token"}
		r := Request{Method: method, Path: "/" + path, Header: map[string]string{name: value}, Body: body}
		want, valid := encodeWithNetHTTP(o, r)

		got, err := newHTTPEncoder(o).encode(r)
		if (err == nil) != valid || (valid && sortHeaders(string(got.data)) != sortHeaders(want)) {
			t.Errorf("got %q and error %v, want %q", got.data, err, want)
		}
	})
}

func FuzzHTTPReply(f *testing.F) {
	f.Add([]byte(okReply))
	f.Add([]byte("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n"))
	f.Add([]byte("HTTP/1.1 200 OK\r\nContent-Length: 9223372036854775807\r\n\r\n"))

	f.Fuzz(func(t *testing.T, data []byte) {
		d := newHTTPDecoder(bytes.NewReader(data))
		if d.await() != nil {
			return
		}

		reply, keepAlive, err := d.decode(http.MethodGet)
		if len(reply.Body) > len(data) || (err != nil && keepAlive) {
			t.Errorf("got %+v, keepAlive = %v and error %v", reply, keepAlive, err)
		}
	})
}
