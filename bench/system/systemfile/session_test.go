package systemfile

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/raftmark/raftmark/bench/system/product"
)

const loginKVSpec = `credentials: {user: u, password_env: LOGIN}
login: {http: POST /login, body: "{{password}}", capture: {token: body | trim}, expired: status == 401}
write: {http: "PUT /kv/{{key}}", headers: &auth {X-Auth: "{{token}}"}, body: "{{value}}"}
read: {http: "GET /kv/{{key}}", headers: *auth}
leader: {http: PUT /leader, headers: *auth}
`

// tokenAuthStore is a key-value server that accepts only the token from the latest login. The server's error replies
// include the rejected token or password.
type tokenAuthStore struct {
	fakeStore
	logins, validTokenNumber atomic.Int64
}

func (authStore *tokenAuthStore) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	token := r.Header.Get("X-Auth") + r.Header.Get("Authorization")
	switch {
	case r.URL.Path == "/login":
		authStore.validTokenNumber.Store(authStore.logins.Add(1))
		if body, _ := io.ReadAll(r.Body); string(body) != password {
			http.Error(w, "wrong password "+string(body), http.StatusBadRequest)
			return
		}
		_, _ = fmt.Fprintf(w, " ticket-%d\n", authStore.validTokenNumber.Load())
	case token != fmt.Sprintf("ticket-%d", authStore.validTokenNumber.Load()):
		http.Error(w, "invalid "+token, http.StatusUnauthorized)
	default:
		authStore.fakeStore.ServeHTTP(w, r)
	}
}

func TestLoginIsSharedAndRepeatedAfterExpiry(t *testing.T) {
	t.Setenv("LOGIN", password)
	authStore := &tokenAuthStore{}
	nodes := serveNodes(t, authStore.ServeHTTP, authStore.ServeHTTP)
	c := newUnstartedCluster(t, loginKVSpec+"start: x", nodes)
	var conn product.Conn
	var readers sync.WaitGroup
	for i := range 8 {
		conn = retryingConn{must(c.Dial(t.Context(), nodes[i%2]))(t)}
		workerConn := conn
		t.Cleanup(func() { _ = workerConn.Close() })
		readers.Go(func() { checkRead(t, workerConn, "k", "") })
	}

	readers.Wait()
	if authStore.logins.Load() != 1 {
		t.Errorf("got %d logins, want 1", authStore.logins.Load())
	}

	authStore.validTokenNumber.Store(0)
	err := writeKey(t, conn, "k")
	if !product.IsRefused(err) || product.IsFatal(err) || !strings.HasSuffix(err.Error(), "HTTP 401 invalid REDACTED") {
		t.Errorf("expired token: got %v, "+
			"want a non-fatal error that is marked as refused (no effect), with the token redacted", err)
	}

	checkWriteThenRead(t, conn)
	authStore.validTokenNumber.Store(0)
	if state, err := c.State(t.Context(), nodes[0]); !state.Leads || authStore.logins.Load() != 3 {
		t.Errorf("got state %+v, error %v and %d logins; want the leader state and 3 logins", state, err,
			authStore.logins.Load())
	}
	if got := c.(product.Scripted).Hide("ticket-1 dGlja2V0LTM="); got != "REDACTED REDACTED" {
		t.Errorf("got %q, want both the expired token and the base64-encoded token to be redacted", got)
	}
}

func TestWrongPasswordIsFatalOnlyOnAlreadyRunningCluster(t *testing.T) {
	t.Setenv("LOGIN", "hunter3")
	server := httptest.NewServer(&tokenAuthStore{})
	defer server.Close()
	err := writeKey(t, dial(t, loginKVSpec, server.URL), "k")
	if !product.IsFatal(err) || !product.IsRefused(err) || err.Error() != "login: got HTTP 400 wrong password REDACTED" {
		t.Errorf("already running cluster: got %v, want a fatal error", err)
	}
	nodes := serveNodes(t, new(tokenAuthStore).ServeHTTP)
	if _, err := newUnstartedCluster(t, loginKVSpec+"start: x", nodes).State(t.Context(), nodes[0]); err == nil ||
		product.IsFatal(err) {
		t.Errorf("cluster that is starting: got %v, want a non-fatal error", err)
	}
}

// A capture extracts a value from a reply. The value may be a secret, so errors must not show the reply's values.
func TestFailedCaptureDoesNotShowTheReply(t *testing.T) {
	for step, want := range map[string]string{
		"GET /json, capture: {t: json.typo}":               `the reply has no json.typo: got HTTP 200 {"keys":["…"]}`,
		"GET /json, capture: {t: json.keys.0}, ok: json.a": `got HTTP 200 {"keys":["…"]}, want json.a`,
		"GET /text, capture: {t: body | unhex}":            "not shown",
	} {
		ctx, cancel := context.WithCancel(t.Context())
		var requests atomic.Int64
		nodes := serveNodes(t, func(w http.ResponseWriter, r *http.Request) {
			if requests.Add(1) > 1 {
				cancel()
				<-r.Context().Done()
			}
			_, _ = io.WriteString(w, map[string]string{"/json": `{"keys": ["hunter2"]}`, "/text": "hunter2"}[r.URL.Path])
		})
		err := newUnstartedCluster(t, httpKVSpec+"start: x\nform: [{http: "+step+"}]", nodes).Form(ctx)
		cancel()
		e, ok := errors.AsType[*product.ExchangeError](err)
		if !ok || !strings.Contains(err.Error(), want) || strings.Contains(err.Error()+e.Reply, "hunter2") {
			t.Errorf("%s: got %v, want %s", step, err, want)
		}
	}
}

// Attach connects to a running cluster and runs no setup steps, so values that those steps capture are unavailable.
func TestAttachRejectsValuesCapturedBySteps(t *testing.T) {
	const text = "write: {http: 'PUT /{{t}}'}\nread: {http: GET /}\nform: [{http: GET /, capture: {t: body}}]"
	_, _, err := parse(t, fileHeader+text).Attach(nil, []string{"127.0.0.1:1"})
	if err == nil || !strings.HasPrefix(err.Error(), "s.yaml:3: write: the value t is captured") {
		t.Errorf("got %v, want an error saying that the write request uses a captured value", err)
	}
}
