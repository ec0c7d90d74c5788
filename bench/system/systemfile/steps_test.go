package systemfile

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
)

// serveNodes starts one HTTP server per handler, and returns a node for each server.
func serveNodes(t *testing.T, handlers ...http.HandlerFunc) (nodes []product.Node) {
	for i, handler := range handlers {
		server := httptest.NewServer(handler)
		t.Cleanup(server.Close)
		port := server.Listener.Addr().(*net.TCPAddr).Port
		nodes = append(nodes, product.Node{ID: i + 1, Dir: t.TempDir(), Ports: []int{port}})
	}
	return nodes
}

// newUnstartedCluster returns the cluster that a system file describes for the given nodes. It starts no process.
func newUnstartedCluster(t *testing.T, text string, nodes []product.Node) product.Cluster {
	c := must(must(parse(t, fileHeader+text).Product(nil))(t).New(product.Place{Nodes: nodes}))(t)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func TestAfterStartStepsRunAfterEveryStart(t *testing.T) {
	var mu sync.Mutex
	var got []string
	record := func(event string) {
		mu.Lock()
		defer mu.Unlock()
		got = append(got, event)
	}

	nodeHandler := func(name string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			record(name + r.URL.Path)
			_, _ = io.WriteString(w, `{"key": "k1"}`)
		}
	}

	nodes := serveNodes(t, nodeHandler("n1"), nodeHandler("n2"))
	c := newUnstartedCluster(t,
		httpKVSpec+`start: x {{if first_start and first}}new{{else if first_start}}{{share}}{{else}}again{{end}}
after_start:
  - {for: first, if: first_start, http: PUT /init, capture: {share: json.key}}
  - {for: others, to: first, if: first_start, http: "PUT /join/{{node}}"}
  - {http: "PUT /unseal/{{share}}"}
`, nodes)

	for _, n := range append(nodes, nodes...) {
		record(must(c.Commands(n))(t)[0].Args[0])
		must(0, c.(product.Scripted).AfterStart(n)(t.Context()))(t)
	}

	const want = "new n1/init n1/unseal/k1 k1 n1/join/n2 n2/unseal/k1 again n1/unseal/k1 again n2/unseal/k1"
	if got := strings.Join(got, " "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// A follower has caught up once it reaches a fixed target: the leader's log index at the time of the first check. Later
// progress of the leader does not move the target.
func TestFollowerCatchUpUsesFixedTargetIndex(t *testing.T) {
	var logIndexes [2]atomic.Int64
	nodeHandler := func(i int) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			_, _ = fmt.Fprintf(w, `{"leads": %v, "index": %d}`, i == 0, logIndexes[i].Load())
		}
	}

	nodes := serveNodes(t, nodeHandler(0), nodeHandler(1))
	c := newUnstartedCluster(t,
		httpKVSpec+"start: x\nleader: {http: GET /, leads: json.leads, caught_up: json.index>=leader.json.index}",
		nodes)
	checkCaughtUp := func(leader, follower int64, want bool) {
		t.Helper()
		logIndexes[0].Store(leader)
		logIndexes[1].Store(follower)
		state, err := c.State(t.Context(), nodes[1])
		if state.Follows != want || errors.Is(err, product.ErrBehind) == want {
			t.Errorf("follower at index %d, leader at index %d: got state %+v and error %v, want caught up = %v", follower,
				leader, state, err, want)
		}
	}

	checkCaughtUp(10, 10, false) // the leader is not known yet
	must(c.State(t.Context(), nodes[0]))(t)
	checkCaughtUp(10, 9, false)
	checkCaughtUp(20, 10, true)
	must(c.Commands(nodes[1]))(t) // a restart resets the index that the follower must reach
	checkCaughtUp(20, 10, false)
	checkCaughtUp(30, 20, true)
}

func TestVerifyDetectsWrongKeyOrPathInSystemFile(t *testing.T) {
	for text, want := range map[string]string{
		httpKVSpec: "<nil>",
		strings.ReplaceAll(httpKVSpec, "{{key}}", "k"):           `found the value (s.yaml:4) "b-`,
		strings.ReplaceAll(httpKVSpec, "GET /kv/", "GET /typo/"): "found no value (s.yaml:4) in HTTP 404",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			nodes := serveNodes(t, new(fakeStore).ServeHTTP)
			p := must(parse(t, fileHeader+text).Product(nil))(t)
			err := product.Verify(ctx, p, newUnstartedCluster(t, text+"start: x", nodes), nodes, true)
			if !strings.Contains(fmt.Sprint(err), want) || (err != nil && !strings.HasPrefix(err.Error(), "s.yaml:4: ")) {
				t.Errorf("got %v, want a result that contains the subtest's name; an error must start with s.yaml:4", err)
			}
		})
	}
}

func TestCommentsAreStrippedFromMultilineCommands(t *testing.T) {
	nodes := []product.Node{{ID: 1, Dir: t.TempDir(), Ports: []int{1}}}
	for text, want := range map[string]string{
		">\n  x -a # why\n  # -b # no\n  -c":   "-a|-c",
		"|\n  x a#b '# c'\n  #-d\n  -e # it's": "a#b|# c|-e",
		"&a > # why\n  x -a # é\n  -b\n# end":  "-a|-b",
		"'x -a # why\n  -b # no'":              "-a|-b",
		"'x -a # b'":                           "-a|#|b",
	} {
		got := must(newUnstartedCluster(t, httpKVSpec+"start: "+text, nodes).Commands(nodes[0]))(t)[0].Args
		if got := strings.Join(got, "|"); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

// YAML and Python also write False.
func TestVariableIsFalseInAnyLetterCase(t *testing.T) {
	nodes := []product.Node{{ID: 1, Dir: t.TempDir(), Ports: []int{1}}}
	text := httpKVSpec + "vars: {fast: False}\nstart: x {{if fast}}--fast{{end}}"
	if got := must(newUnstartedCluster(t, text, nodes).Commands(nodes[0]))(t)[0].Args; len(got) != 0 {
		t.Errorf("got the arguments %q, want none", got)
	}
}

func TestExamplesAreValidAndUnchangedByRedaction(t *testing.T) {
	names := must(filepath.Glob("../../../docs/examples/*.yaml"))(t)
	if len(names) == 0 {
		t.Fatal("found no examples")
	}
	for _, name := range names {
		f := must(Load(name))(t)
		must(f.Product(nil))(t)
		if string(f.Text()) != string(f.doc.Text) {
			t.Errorf("%s: Text redacted part of a file that has no secrets:\n%s", name, f.Text())
		}
	}
}

// The second node acts as a witness: it is a member, but serves no data.
func TestVerifyAcceptsAWitness(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	nodes := serveNodes(t, new(fakeStore).ServeHTTP, http.NotFound)
	if err := product.Verify(ctx, product.Product{}, newUnstartedCluster(t, httpKVSpec+"start: x", nodes), nodes,
		true); err != nil {
		t.Error(err)
	}
}

func TestMaintenanceUsesCapturedValuesAndDoesNotRetry(t *testing.T) {
	requests := make(chan string, 16)
	nodeHandler := func(name string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if requests <- name + r.URL.Path; r.URL.Path == "/full" {
				w.WriteHeader(http.StatusInsufficientStorage)
			}
			_, _ = io.WriteString(w, `{"revision": 7}`)
		}
	}

	nodes := serveNodes(t, nodeHandler("n1"), nodeHandler("n2"))
	c := newUnstartedCluster(t, httpKVSpec+`start: x
maintenance:
  compact:
    - {http: GET /status, capture: {revision: json.revision}}
    - {for: each, http: "PUT /compact/{{revision}}"}
  snapshot: [{http: PUT /full}, {http: PUT /never}]
`, nodes).(product.Maintainer)

	must(0, c.Maintain(t.Context(), "compact", nodes[1]))(t)
	if err := c.Maintain(t.Context(), "snapshot", nodes[0]); err == nil || !strings.Contains(err.Error(), "snapshot[0]") {
		t.Errorf("got %v, want an error that names the step", err)
	}

	for want := range strings.FieldsSeq("n2/status n1/compact/7 n2/compact/7 n1/full") {
		if request := <-requests; request != want {
			t.Errorf("got %s, want %s", request, want)
		}
	}
	if len(requests) > 0 {
		t.Errorf("got request %s after the failed step, want no further request", <-requests)
	}
}
