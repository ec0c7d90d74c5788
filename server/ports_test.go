package server

import (
	"errors"
	"net"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// brokenListener is a listener whose Accept always fails.
type brokenListener struct{ net.Listener }

var errBroken = errors.New("this port is broken")

func (brokenListener) Accept() (net.Conn, error) { return nil, errBroken }

// If a listener fails during startup, the node stops and closes both ports.
func TestListenerFailureAtStartupStopsTheNode(t *testing.T) {
	for _, brokenPort := range []string{"client", "admin"} {
		for range 20 { // the outcome depends on goroutine scheduling
			client := listen(t)
			admin := listen(t)
			c := Config{
				Cluster:        "test",
				Node:           1,
				DataDir:        t.TempDir(),
				Peers:          map[raft.NodeID]Peer{1: {Peer: "127.0.0.1:0"}},
				LogStorage:     StorageMem,
				ClientListener: client,
				AdminListener:  admin,
			}
			if brokenPort == "client" {
				c.ClientListener = brokenListener{client}
			} else {
				c.AdminListener = brokenListener{admin}
			}

			n, err := Start(c)
			if err != nil {
				t.Fatalf("%s port broken: %v", brokenPort, err)
			}

			select {
			case <-n.Done():
			case <-time.After(waitLimit):
				t.Fatalf("%s port broken: the node did not stop", brokenPort)
			}
			if err := n.Wait(); !errors.Is(err, errBroken) || IsStorage(err) {
				t.Errorf("%s port broken: stopped with %v, want %v", brokenPort, err, errBroken)
			}

			for _, l := range []net.Listener{client, admin} {
				if conn, err := net.Dial("tcp", l.Addr().String()); err == nil {
					_ = conn.Close()
					t.Errorf("%s port broken: %v is still open", brokenPort, l.Addr())
				}
			}
		}
	}
}
