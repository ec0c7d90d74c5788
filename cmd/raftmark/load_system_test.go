package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/loadgen"
)

const forwardingSystem = `version: 1
name: forwarding
write: {http: "PUT /kv/{{key}}", body: "{{value}}"}
read: {http: "GET /kv/{{key}}"}
leader: {http: GET /role, leads: body == "leader"}
`

// forwardingNode accepts writes in any role, as a member of etcd does.
type forwardingNode struct {
	role       string
	values     *sync.Map // shared by all nodes
	loadWrites atomic.Int32
}

func (n *forwardingNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.URL.Path == "/role":
		fmt.Fprint(w, n.role)
	case r.Method == http.MethodPut:
		value, _ := io.ReadAll(r.Body)
		n.values.Store(r.URL.Path, string(value))
		if _, ofLoad := loadgen.KeyNumber([]byte(r.URL.Path)); ofLoad {
			n.loadWrites.Add(1)
		}
	default:
		if value, ok := n.values.Load(r.URL.Path); ok {
			fmt.Fprint(w, value)
		} else {
			http.NotFound(w, r)
		}
	}
}

func TestLoadWithSystemFileGoesToTheLeader(t *testing.T) {
	file := filepath.Join(t.TempDir(), "forwarding.yaml")
	if err := os.WriteFile(file, []byte(forwardingSystem), 0o600); err != nil {
		t.Fatal(err)
	}

	const noLeader = -1
	for _, leader := range []int{0, 1, 2, noLeader} {
		t.Run(fmt.Sprintf("leader=%d", leader), func(t *testing.T) {
			var values sync.Map
			var nodes []*forwardingNode
			var targets []string
			for i := range 3 {
				node := &forwardingNode{role: "follower", values: &values}
				if i == leader {
					node.role = "leader"
				}
				server := httptest.NewServer(node)
				t.Cleanup(server.Close)
				nodes = append(nodes, node)
				targets = append(targets, server.URL)
			}

			var stdout string
			var total int32
			poll.Longer(t, "50 writes", 200*time.Millisecond, func(d time.Duration) bool {
				_, stdout, _ = runInProcess(t.Context(), "load", "--system", file, "--closed", "-c", "1", "--max-data", "1GiB",
					"--targets", strings.Join(targets, ","), "-w", "0s", "-d", d.String(), "--connect-timeout", "1m", "-q")
				total = nodes[0].loadWrites.Load() + nodes[1].loadWrites.Load() + nodes[2].loadWrites.Load()
				return total >= 50
			})

			if warned := strings.Contains(stdout, "may have gone to a follower"); warned != (leader == noLeader) {
				t.Errorf("warning about a follower: got %v, want %v; output:\n%s", warned, !warned, stdout)
			}
			// Writes go to another node until the load has connected to the leader.
			if leader != noLeader && nodes[leader].loadWrites.Load() <= total/2 {
				t.Errorf("the leader got %d of %d writes, want most of them", nodes[leader].loadWrites.Load(), total)
			}
		})
	}
}
