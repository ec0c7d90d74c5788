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
	"github.com/raftmark/raftmark/server"
)

// startLimited starts the node with the given file descriptor limit.
func (b *faultyNode) startLimited(descriptors int) {
	b.t.Helper()
	b.process = startProcess(b.t, b.config, "sh", "-c", fmt.Sprintf(`ulimit -n %d; exec "$0" "$@"`, descriptors))
}

func (b *faultyNode) status() (s server.Status) {
	b.t.Helper()
	r, err := http.Get("http://" + b.config.AdminListen + "/status")
	if err != nil {
		b.t.Fatal(err)
	}
	defer func() { _ = r.Body.Close() }()
	if err := json.NewDecoder(r.Body).Decode(&s); err != nil {
		b.t.Fatal(err)
	}
	return s
}

// Clients leak connections on both ports. The node reserves descriptors for its files, refuses further clients with an
// error, and accepts clients again once the idle connections are closed.
func TestIdleConnectionsDoNotExhaustDescriptors(t *testing.T) {
	const limit = 128
	b := newFaultyNode(t)
	b.startLimited(limit)
	eventually(t, "the node is ready", func() bool { return strings.HasPrefix(readiness(b.config.Peers[1]), "ok") })
	var idle []net.Conn
	release := func() {
		for _, c := range idle {
			_ = c.Close()
		}
	}
	defer release()
	b.withClient(func(send func(string) string) {
		for _, port := range []string{b.config.ClientListen, b.config.AdminListen} {
			for range 2 * limit {
				c, err := net.Dial("tcp", port)
				if err != nil {
					t.Fatal(err)
				}
				idle = append(idle, c)
			}
			last, answer := idle[len(idle)-1], make([]byte, 100)
			_ = last.SetReadDeadline(time.Now().Add(time.Minute))
			n, err := last.Read(answer)
			if got := string(answer[:n]); !strings.HasPrefix(got, "-ERR max number of clients reached: ") &&
				!strings.HasPrefix(got, "HTTP/1.1 503 ") {
				t.Errorf("%s: got %q, %v, want a refusal", port, got, err)
			}
		}
		for i := range 20 { // each round opens files of the state machine and the log
			if got := send(fmt.Sprintf("SET k%d v", i)); got != "+OK" {
				t.Fatalf("with %d idle connections: got %q\n%s", len(idle), got, &b.process.stderr)
			}
			b.compact()
		}
	})
	release()
	eventually(t, "a new client is served", func() bool { return b.write(1) == 1 })
	s := b.status().Descriptors
	if s.Limit != limit || s.InUse < 20 || s.InUse >= limit || s.Kept < 16 || s.Refused < 2*limit {
		t.Errorf("got descriptor status %+v, want the configured limit, usage below it, a reserve and refused clients", s)
	}
}

func TestTooFewDescriptorsAreRefusedAtTheStart(t *testing.T) {
	b := newFaultyNode(t)
	b.startLimited(40)
	<-b.process.exited
	if code := b.process.cmd.ProcessState.ExitCode(); code != int(exit.UsageError) ||
		!b.process.logged("file descriptor limit: 40, want at least 64") {
		t.Errorf("got exit code %d, want a usage error that names the descriptor limit\n%s", code, &b.process.stderr)
	}
}
