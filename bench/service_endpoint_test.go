package bench

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/raftmark/raftmark/bench/internal/service"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// The endpoint, such as a load balancer, receives the reads and writes. The targets, which are the individual servers,
// receive only control requests: the leader query, and the after_start requests that follow a restart.
func TestEndpointReceivesLoadAndTargetsReceiveControlRequests(t *testing.T) {
	var values sync.Map
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); r.Method == http.MethodPut {
			values.Store(r.URL.Path, body)
		} else if value, ok := values.Load(r.URL.Path); ok {
			_, _ = w.Write(value.([]byte))
		} else {
			http.NotFound(w, r)
		}
	}))
	defer endpoint.Close()

	var sealed atomic.Bool
	target := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/unseal" {
			sealed.Store(false)
		} else if r.URL.Path != "/role" {
			t.Errorf("the target received %s %s, want only /unseal and /role requests", r.Method, r.URL)
		} else if sealed.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	defer target.Close()

	file := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(file, []byte(`version: 1
name: s
after_start: [{http: PUT /init, if: first_start}, {http: PUT /unseal}]
write: {http: "PUT /{{key}}", body: "{{value}}"}
read: {http: "GET /{{key}}"}
leader: {http: GET /role, leads: status == 200}
`), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, address := range []string{endpoint.URL, target.URL} {
		o := Options{
			Scenario:    scenario.OnService(scenario.Default(), 1),
			SystemFiles: []string{file},
			Service: &Service{
				Targets:  []string{address},
				Endpoint: endpoint.URL,
				Kill:     "true",
				Start:    "true",
				MaxData:  1 << 30,
			},
		}

		systems, err := o.loadSystems()
		if err != nil {
			t.Fatal(err)
		}

		testbed, closeAll, err := o.openService(t.Context(), systems)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(closeAll)

		servers := testbed.(*service.Servers)
		client, err := servers.Client(loadgen.NewClock(), connpool.Size{})
		if err != nil || client.WaitReady(t.Context()) != nil || client.Close() != nil {
			t.Fatalf("%s: the client cannot write: %v", address, err)
		}
		if unmetRequirements := servers.Lacks("leader-kill"); strings.Contains(unmetRequirements,
			"--targets") != (address == endpoint.URL) {
			t.Errorf("target %s: leader-kill lacks %q, want it to lack --targets only if the target is the endpoint",
				address, unmetRequirements)
		}

		sealed.Store(address == target.URL)
		if sealed.Load() {
			if err := servers.Restart(t.Context(), 1); err != nil || sealed.Load() {
				t.Errorf("Restart: got error %v, want the after_start request /unseal to have been sent", err)
			}
		}
	}
}
