package link

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// failingPeer simulates a peer whose dials fail with err. It also collects the log output of the dialing node.
type failingPeer struct {
	mu  sync.Mutex
	err error
	log strings.Builder
}

func (p *failingPeer) Write(b []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.Write(b)
}

func (p *failingPeer) dial(context.Context, *Peer, transport.Lane) (Outgoing, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.err != nil {
		return nil, fmt.Errorf("dial node 2: %w", p.err)
	}
	return &fakeConn{incarnation: 5, done: make(chan struct{})}, nil
}

// failDialsFor makes dials fail with err for the virtual duration d, and returns the warnings logged during that time.
func (p *failingPeer) failDialsFor(n *Node, err error, d time.Duration) string {
	p.mu.Lock()
	p.err = err
	p.log.Reset()
	p.mu.Unlock()
	n.Reconnect()
	time.Sleep(d)
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.String()
}

func TestUnreachablePeerIsLoggedWithoutFlooding(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p failingPeer
		n, err := NewNode(transport.Options{
			Self:        1,
			Cluster:     "c",
			Incarnation: 10,
			Peers:       map[raft.NodeID]string{2: "peer:2"},
			Logger:      slog.New(slog.NewTextHandler(&p, &slog.HandlerOptions{Level: slog.LevelWarn})),
		}, p.dial, func(string) error { return nil })
		if err == nil {
			err = n.Start(func(raft.Message) {}, func(raft.NodeID, bool) {})
		}
		if err != nil {
			t.Fatal(err)
		}
		defer stopNode(n)

		for _, c := range []struct {
			err          error
			duration     time.Duration
			wantWarnings int
			wantText     string
		}{
			{syscall.ECONNREFUSED, 2 * time.Second, 0, ""},
			{syscall.ECONNREFUSED, 10 * time.Minute, 4, "not running"}, // warns after 3 s, 1 min, 3 min and 7 min
			{context.DeadlineExceeded, 5 * time.Second, 1, "firewall"},
			{&net.DNSError{IsTimeout: true}, 5 * time.Second, 1, "host name"},
			{syscall.EHOSTUNREACH, 5 * time.Second, 1, "there is no route"},
			{io.EOF, 5 * time.Second, 1, "not a peer port"},
			{transport.Refused(transport.RefusedCluster, "other"), 5 * time.Second, 0, ""},
		} {
			p.failDialsFor(n, nil, 2*time.Second)
			log := p.failDialsFor(n, c.err, c.duration)
			if strings.Count(log, "peer=2 address=peer:2") != c.wantWarnings || !strings.Contains(log, c.wantText) {
				t.Errorf("dials fail with %v for %v: want %d warnings that contain %q, got the log output:\n%s", c.err, c.duration,
					c.wantWarnings, c.wantText, log)
			}
		}
	})
}
