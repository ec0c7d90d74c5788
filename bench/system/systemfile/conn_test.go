package systemfile

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/raftmark/raftmark/bench/system/failover"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/loadgen"
)

// fakeStore is an HTTP key-value server. It drops the connection for the key "drop", and redirects the key "moved".
type fakeStore struct {
	values       sync.Map
	droppedConns atomic.Int64
}

func (s *fakeStore) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	switch value, ok := s.values.Load(r.URL.Path); {
	case r.URL.Path == "/kv/drop":
		s.droppedConns.Add(1)
		panic(http.ErrAbortHandler)
	case r.URL.Path == "/kv/moved":
		http.Redirect(w, r, "/kv/other", http.StatusTemporaryRedirect)
	case r.Header.Get("If-Match") != "" && r.Header.Get("If-Match") != string(value.([]byte)):
		w.WriteHeader(http.StatusPreconditionFailed)
	case r.Method == http.MethodPut:
		s.values.Store(r.URL.Path, body)
	case ok:
		_, _ = w.Write(value.([]byte))
	default:
		http.NotFound(w, r)
	}
}

// dial parses a system file from text, and connects to the running server at target.
func dial(t *testing.T, text, target string) product.Conn {
	cluster, nodes, err := parse(t, fileHeader+text).Attach(nil, []string{target})
	must(0, err)(t)
	conn := must(cluster.Dial(t.Context(), nodes[0]))(t)
	t.Cleanup(func() { _, _ = conn.Close(), cluster.Close() })
	return retryingConn{conn}
}

func writeKey(t *testing.T, conn product.Conn, key string) error {
	return conn.Do(t.Context(), &loadgen.Op{Kind: loadgen.Set, Key: []byte(key), Value: []byte("v\x00")})
}

// checkWriteThenRead writes a key and reads it back. The HTTP driver sends the value's zero byte as the character 0.
func checkWriteThenRead(t *testing.T, conn product.Conn) {
	must(0, writeKey(t, conn, "k"))(t)
	checkRead(t, conn, "k", "v0")
	checkRead(t, conn, "absent", "")
}

func checkRead(t *testing.T, conn product.Conn, key, want string) {
	op := &loadgen.Op{Kind: loadgen.Get, Key: []byte(key), Value: []byte("stale")}
	if err := conn.Do(t.Context(), op); err != nil || string(op.Value) != want || (op.Value == nil) != (want == "") {
		t.Errorf("read %s: got %q, %v, want %q", key, op.Value, err, want)
	}
}

// A definite error (product.IsRefused) means that the write was certainly not applied. An error is definite only if it
// matches the system file's "definite" condition, and no earlier request of the same write has succeeded.
func TestFailedHTTPWriteIsIndefiniteByDefaultAndNotResent(t *testing.T) {
	s := &fakeStore{}
	server := httptest.NewServer(s)
	defer server.Close()
	checkWriteThenRead(t, dial(t, httpKVSpec, server.URL))
	for text, definite := range map[string]bool{
		httpKVSpec:                             false,
		httpKVSpec + "definite: status == 307": true,
		"write: {http: PUT /kv/k, then: [{http: PUT /kv/moved}]}\nread: {http: GET /}\ndefinite: status == 307": false,
	} {
		if err := writeKey(t, dial(t, text, server.URL), "moved"); err == nil || product.IsRefused(err) != definite {
			t.Errorf("%s: got %v, want definite = %v", text, err, definite)
		}
	}

	conn := dial(t, strings.ReplaceAll(httpKVSpec, "PUT", "GET"), server.URL) // http.Transport would resend a GET
	must(0, writeKey(t, conn, "k"))(t)
	if err := writeKey(t, conn, "drop"); err == nil || product.IsRefused(err) || s.droppedConns.Load() != 1 {
		t.Errorf("dropped connection: got error %v and %d requests, want an indefinite error and 1 request", err,
			s.droppedConns.Load())
	}
}

func TestReadDistinguishesErrorFromMissingKey(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		status, _ := strconv.Atoi(r.URL.Path[1:])
		http.Error(w, `{"error": "x"}`, status)
	}))
	defer server.Close()

	for readSpec, wantMissing := range map[string]bool{
		"GET /404":                true,
		"GET /503":                false,
		"GET /200, value: json.v": true,
		"GET /503, value: json.v": false,
		"GET /503, value: json.v, missing: not json.v":           false,
		"GET /404, value: json.v, missing: not json.v":           true,
		"GET /200, value: json.v, missing: status == 404":        false,
		"GET /200, value: json.v, ok: not json.error":            false,
		"GET /200, missing: not json.v, ok: not json.error":      false,
		`GET /500, missing: status == 500 and json.error == "x"`: true,
	} {
		op := &loadgen.Op{Kind: loadgen.Get}
		err := dial(t, "write: {http: PUT /}\nread: {http: "+readSpec+"}", server.URL).Do(t.Context(), op)
		if (err == nil) != wantMissing || op.Value != nil {
			t.Errorf("%s: got value %q and error %v, want no value and missing key = %v (otherwise an error)", readSpec,
				op.Value, err, wantMissing)
		}
	}
}

// Text has 6 bits of entropy per byte, and so compresses. A CAS must expect the bytes that a write has stored.
func TestValuesKeepTheirBytesIfEveryRequestEncodesThem(t *testing.T) {
	const spec = `
write: {http: "PUT /kv/{{key}}", body: "{{value | base64}}"}
read: {http: "GET /kv/{{key}}", value: body | unbase64}
cas: {http: "PUT /kv/{{key}}", headers: {If-Match: "{{OLD}}"}, body: "{{value | base64}}", swapped: status == 200}
`
	server := httptest.NewServer(&fakeStore{})
	defer server.Close()

	for old, want := range map[string]string{"old | base64": "v\x00", "old | hex": "v\x00", "old | json": "v0"} {
		conn := dial(t, strings.Replace(spec, "OLD", old, 1), server.URL)
		must(0, writeKey(t, conn, "k"))(t)
		checkRead(t, conn, "k", want)
	}
}

func TestKeyWithURLDelimiterRequiresEscaping(t *testing.T) {
	server := httptest.NewServer(&fakeStore{})
	defer server.Close()
	if err := writeKey(t, dial(t, httpKVSpec, server.URL), "a#1"); !product.IsFatal(err) || !product.IsRefused(err) {
		t.Errorf("got %v, want a fatal error", err)
	}
	conn := dial(t, strings.ReplaceAll(httpKVSpec, "{{key}}", "{{key | url}}"), server.URL)
	must(0, writeKey(t, conn, "a#1"))(t)
	checkRead(t, conn, "a#1", "v0")
	checkRead(t, conn, "a#2", "")
}

func TestDocumentedPythonClient(t *testing.T) {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("python3 is not installed")
	}
	script := must(filepath.Abs("../../../docs/examples/http_client.py"))(t)
	server := httptest.NewServer(&fakeStore{})
	defer server.Close()
	conn := dial(t, "client: [python3, '"+script+"']", server.URL)
	checkWriteThenRead(t, conn)
	if err := conn.Do(t.Context(), &loadgen.Op{Kind: loadgen.CAS, Key: []byte("k")}); !product.IsFatal(err) {
		t.Errorf("unsupported cas: got %v, want a fatal error", err)
	}
}

func TestBrokenClientProcessIsFatal(t *testing.T) {
	for script, want := range map[string]string{
		"echo oops >&2; exit 3":      `exited unexpectedly (exit status 3); stderr: "oops"`,
		"echo hello; exec sleep 600": `printed "hello"`,
	} {
		cluster, nodes, err := parse(t, fileHeader+"client: [sh, -c, '"+script+"']").Attach(nil, []string{"127.0.0.1:1"})
		must(0, err)(t)
		target := failover.New(nodes, cluster.Dial, loadgen.NewClock())
		if err := target.WaitReady(t.Context()); !product.IsFatal(target.Err()) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want a fatal error with %s", script, err, want)
		}
		must(0, errors.Join(target.Close(), cluster.Close()))(t)
	}
}

func TestClientProcessDeclaresCAS(t *testing.T) {
	for declaration, want := range map[string]bool{"": false, "cas: {message: cas}": true} {
		if got := parse(t, fileHeader+"client: a\n"+declaration).HasCAS(); got != want {
			t.Errorf("%q: got HasCAS() = %t, want %t", declaration, got, want)
		}
	}
	for _, cas := range []string{"{message: swap}", "{http: PUT /a}", "{message: cas, swapped: body}"} {
		_, err := Parse("a.yaml", []byte(fileHeader+"client: a\ncas: "+cas))
		if err == nil || !strings.Contains(err.Error(), "want {message: cas}") {
			t.Errorf("cas: %s: got %v, want an error that shows the declaration", cas, err)
		}
	}
}

func TestCalibrateMeasuresEachDriver(t *testing.T) {
	need.FullSuite(t)
	const client = `client:
  - sh
  - -c
  - |
    while IFS='":,}' read -r _ _ _ _ type _ _ _ _ id _; do echo "{\"type\":\"${type}_ok\",\"in_reply_to\":$id}"; done
`
	for _, f := range []*File{
		must(Load("redis"))(t), parse(t, fileHeader+httpKVSpec+"connections: 2"), parse(t, fileHeader+client),
		must(Load("etcd"))(t),
	} {
		t.Run(f.Driver(nil), func(t *testing.T) {
			t.Parallel()
			if c := must(f.Calibrate(t.Context(), nil))(t); c.P50 <= 0 || c.P99 < c.P50 || c.MaxRate <= 0 {
				t.Errorf("got calibration %+v, want a positive p50 and rate, and a p99 of at least the p50", c)
			}
		})
	}
}

func TestObserveReportsSuccessfulRequestsAndReplies(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"kvs":[]}`)
	}))
	defer server.Close()

	c, nodes, err := parse(t, fileHeader+`write: {http: "PUT /{{key}}", body: "{{value}}"}
read: {http: "GET /{{key}}", value: json.kv.0.value}
leader: {http: GET /status, leads: json.typo}
`).Attach(nil, []string{server.URL})
	must(0, err)(t)
	conn := must(c.Dial(t.Context(), nodes[0]))(t)
	got := ""
	defer func() { _, _ = conn.Close(), c.Close() }()

	conn.(product.Observable).Observe(func(request, reply string) { got = request + ", " + reply })
	checkRead(t, retryingConn{conn}, "k", "")
	request, reply := c.(product.LeaderQuerier).LeaderQuery(t.Context(), nodes[0])
	if got != `GET /k, HTTP 200 {"kvs":[]}` || request != "GET /status" || reply != `HTTP 200 {"kvs":[]}` {
		t.Errorf("got read exchange %q, leader request %q and leader reply %q; "+
			"want the requests and replies as they were sent", got, request, reply)
	}
}
