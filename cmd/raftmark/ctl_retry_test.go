package main

import (
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/loopback"
	"github.com/raftmark/raftmark/server"
)

// newFakeStartingNode starts a fake admin server that behaves like a starting node. The server aborts the first two
// requests, reports no leader in the next two replies, and then reports itself as the leader. It counts and aborts all
// mutating requests.
func newFakeStartingNode(t *testing.T, clientAddr string) (address string, mutations *atomic.Int32) {
	var requests atomic.Int32
	mutations = new(atomic.Int32)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		reply := server.MembersAnswer{Node: 1}
		n := requests.Add(1)
		reply.Members = []server.Member{{ID: 1, Client: clientAddr}}
		switch {
		case r.Method != http.MethodGet && !strings.HasPrefix(r.URL.Path, "/backup"):
			mutations.Add(1)
			panic(http.ErrAbortHandler)
		case n <= 2:
			panic(http.ErrAbortHandler)
		case r.URL.Path != "/members":
			http.Error(w, "reached the node", http.StatusBadRequest)
			return
		case n > 4:
			reply.Leader = 1
		}
		_ = json.NewEncoder(w).Encode(reply)
	}))
	t.Cleanup(node.Close)
	return node.Listener.Addr().String(), mutations
}

func TestCtlWaitsForLeaderAndNeverRetriesMutations(t *testing.T) {
	store := startRESPServer(t)
	store.Put("old", []byte("value"))
	for _, c := range []struct {
		command, substr string
		code            exit.Code
		mutations       int32
	}{
		{"set k v", "OK", 0, 0}, {"get old", "value", 0, 0}, {"members", "NODE", 0, 0},
		{"backup " + filepath.Join(t.TempDir(), "b"), "reached the node", exit.RunError, 0},
		{"members remove 2", "outcome unknown", exit.RunError, 1}, {"transfer", "outcome unknown", exit.RunError, 1},
		{"snapshot", "outcome unknown", exit.RunError, 1},
		{"faults add --op sync --stall", "outcome unknown", exit.RunError, 1},
	} {
		t.Run(strings.Fields(c.command)[0], func(t *testing.T) {
			adminAddr, mutations := newFakeStartingNode(t, store.Addr())
			wantRun(t, int(c.code), c.substr, strings.Fields("ctl "+c.command+" --timeout 1m --admin "+adminAddr)...)
			if got := mutations.Load(); got != c.mutations {
				t.Errorf("the node received %d mutating requests, want %d", got, c.mutations)
			}
		})
	}
}

func TestCtlRetriesNodeThatDoesNotListenYet(t *testing.T) {
	var ports loopback.Ports
	t.Cleanup(func() { _ = ports.Close() })
	lateAddrs, err := ports.Addresses(1)
	if err != nil {
		t.Fatal(err)
	}

	wantRun(t, int(exit.RunError), "no node answers", "ctl", "set", "k", "v", "--timeout", "100ms", "--admin",
		lateAddrs[0])

	var requests atomic.Int32
	var node http.Server
	node.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) == 1 { // --admin lists lateAddrs[0] first, so ctl has already failed to connect there
			if l, err := net.Listen("tcp", lateAddrs[0]); err == nil {
				go func() { _ = node.Serve(l) }()
			}
		}
		_ = json.NewEncoder(w).Encode(server.SnapshotAnswer{})
	})

	earlyNode := httptest.NewServer(node.Handler)
	t.Cleanup(func() { earlyNode.Close(); _ = node.Close() })
	wantRun(t, 0, "compacted", "ctl", "snapshot", "--admin", lateAddrs[0]+","+earlyNode.Listener.Addr().String())
	if got := requests.Load(); got != 2 {
		t.Errorf("got %d requests, want one per node", got)
	}
}
