package main

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/server"
)

// startWithDescriptorLimit starts the node with the given file descriptor limit.
func (node *faultyNode) startWithDescriptorLimit(descriptors int) {
	node.t.Helper()
	node.process = startProcess(node.t, node.config, "sh", "-c", fmt.Sprintf(`ulimit -n %d; exec "$0" "$@"`, descriptors))
}

func (node *faultyNode) status() (s server.Status) {
	node.t.Helper()
	r, err := http.Get("http://" + node.config.AdminListen + "/status")
	if err != nil {
		node.t.Fatal(err)
	}
	defer func() { _ = r.Body.Close() }()
	if err := json.NewDecoder(r.Body).Decode(&s); err != nil {
		node.t.Fatal(err)
	}
	return s
}

// Clients leak connections on the client and admin ports. The node reserves descriptors for its files, refuses further
// clients with an error, and accepts clients again once the idle connections are closed.
func TestIdleConnectionsDoNotExhaustDescriptors(t *testing.T) {
	const limit = 128
	node := newFaultyNode(t)
	node.startWithDescriptorLimit(limit)
	poll.Until(t, "the node is ready", func() bool { return strings.HasPrefix(readiness(node.config.Peers[1]), "ok") })
	var idleConns []net.Conn
	closeIdleConns := func() {
		for _, c := range idleConns {
			_ = c.Close()
		}
	}
	defer closeIdleConns()

	node.withClient(func(send func(string) string) {
		for _, addr := range []string{node.config.ClientListen, node.config.AdminListen} {
			for range 2 * limit {
				c, err := net.Dial("tcp", addr)
				if err != nil {
					t.Fatal(err)
				}
				idleConns = append(idleConns, c)
			}
			lastConn := idleConns[len(idleConns)-1]
			reply := make([]byte, 100)
			_ = lastConn.SetReadDeadline(time.Now().Add(time.Minute))
			n, err := lastConn.Read(reply)
			if got := string(reply[:n]); !strings.HasPrefix(got, "-ERR max number of clients reached: ") &&
				!strings.HasPrefix(got, "HTTP/1.1 503 ") {
				t.Errorf("%s: got reply %q (error %v), want a reply that refuses the connection", addr, got, err)
			}
		}

		for i := range 20 { // each snapshot opens new state machine and log files
			if got := send(fmt.Sprintf("SET k%d v", i)); got != "+OK" {
				t.Fatalf("SET with %d idle connections: got reply %q, want +OK\n%s", len(idleConns), got, &node.process.stderr)
			}
			node.requestSnapshot()
		}
	})

	closeIdleConns()
	poll.Until(t, "a new client is served", func() bool { return node.write(1) == 1 })
	s := node.status().Descriptors
	if s.Limit != limit || s.InUse < 20 || s.InUse >= limit || s.Kept < 16 || s.Refused < 2*limit {
		t.Errorf("got descriptor status %+v, want the configured limit, usage below the limit, "+
			"at least 16 reserved descriptors, and refused clients", s)
	}
}

func TestNodeRejectsLowDescriptorLimitAtStartup(t *testing.T) {
	node := newFaultyNode(t)
	node.startWithDescriptorLimit(40)
	<-node.process.exited
	if code := node.process.cmd.ProcessState.ExitCode(); code != int(exit.UsageError) ||
		!node.process.logged("file descriptor limit: 40, want at least 64") {
		t.Errorf("got exit code %d, want a usage error that names the descriptor limit\n%s", code, &node.process.stderr)
	}
}
