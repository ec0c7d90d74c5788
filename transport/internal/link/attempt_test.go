package link

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// fakeConn is an outgoing connection that discards all messages.
type fakeConn struct {
	incarnation uint64
	once        sync.Once
	done        chan struct{}
}

func (c *fakeConn) Write([]raft.Message) (int, error) { return 0, nil }
func (c *fakeConn) Done() <-chan struct{}             { return c.done }
func (c *fakeConn) Incarnation() uint64               { return c.incarnation }

func (c *fakeConn) Close() error {
	c.once.Do(func() { close(c.done) })
	return nil
}

// startNodeWithFakeDialer starts node 1 with a fake dial function that counts its attempts. dialTime returns the
// duration of each attempt. The node dials its peer, node 2, once for each of two lanes (classes of messages). The fake
// peer always reports incarnation 5.
func startNodeWithFakeDialer(
	t *testing.T, dialTime func(attempt int64) time.Duration,
) (n *Node, attempts *atomic.Int64) {
	t.Helper()
	attempts = new(atomic.Int64)
	dial := func(ctx context.Context, _ *Peer, _ transport.Lane) (Outgoing, error) {
		select {
		case <-time.After(dialTime(attempts.Add(1))):
			return &fakeConn{incarnation: 5, done: make(chan struct{})}, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}

	n, err := NewNode(transport.Options{
		Self:        1,
		Cluster:     "c",
		Incarnation: 10,
		Peers:       map[raft.NodeID]string{2: "127.0.0.1:2"},
		DialTimeout: time.Minute,
	}, dial, func(string) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	if err := n.Start(func(raft.Message) {}, func(raft.NodeID, bool) {}); err != nil {
		t.Fatal(err)
	}
	return n, attempts
}

func stopNode(n *Node) {
	n.Shutdown()
	n.Wait()
}

// The peer connects to this node while this node is dialing the peer. This node must not cancel its dials: the peer may
// already have accepted them, and would then see those connections break. A dial takes three round trips. The two slow
// cases use round-trip times of 150 ms (intercontinental) and 800 ms (satellite).
func TestInboundConnectionKeepsDialsInProgress(t *testing.T) {
	for _, dialTime := range []time.Duration{10 * time.Millisecond, 450 * time.Millisecond, 2400 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			n, attempts := startNodeWithFakeDialer(t, func(int64) time.Duration { return dialTime })
			defer stopNode(n)
			time.Sleep(dialTime / 2)
			if _, err := admit(n, handshakeFromNode2(5, 50, transport.LaneControl)); err != nil {
				t.Fatal(err)
			}
			time.Sleep(10 * time.Second)
			if m := n.Metrics(); attempts.Load() != 2 || m.Connects != 2 || m.Disconnects != 0 {
				t.Errorf("dial time %v: got %d dials, %d connects and %d disconnects; want 2 (one per lane), 2 and 0",
					dialTime, attempts.Load(), m.Connects, m.Disconnects)
			}
		})
	}
}

// The peer reconnects while earlier dials to it still hang, as after a network partition heals. A dial that has hung
// for longer than a grace period is retried immediately. A more recent dial is retried once its grace period expires.
func TestHangingDialsAreRetriedWhenPeerReconnects(t *testing.T) {
	const gracePeriod = attemptRoundTrips * time.Second // one second is the default RoundTripMax
	for name, c := range map[string]struct{ dialAge, retryWithin time.Duration }{
		"old dial":    {10 * time.Second, time.Millisecond},
		"recent dial": {gracePeriod / 2, gracePeriod/2 + time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n, _ := startNodeWithFakeDialer(t, func(attempt int64) time.Duration {
					if attempt <= 2 {
						return time.Hour
					}
					return 0
				})
				defer stopNode(n)
				time.Sleep(c.dialAge)
				if _, err := admit(n, handshakeFromNode2(5, 50, transport.LaneControl)); err != nil {
					t.Fatal(err)
				}
				time.Sleep(c.retryWithin)
				synctest.Wait()
				if m := n.Metrics(); m.Connects != 2 {
					t.Errorf("got %d connected lanes %v after the peer reconnected, want 2", m.Connects, c.retryWithin)
				}
			})
		})
	}
}

// The earlier dials took only 1 ms, so a hanging dial must get a much shorter grace period than the default.
func TestHangingDialIsRetriedSoonOnFastPath(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := startNodeWithFakeDialer(t, func(attempt int64) time.Duration {
			if attempt == 3 || attempt == 4 {
				return time.Hour
			}
			return time.Millisecond
		})
		defer stopNode(n)
		time.Sleep(time.Second)
		n.Reconnect()
		synctest.Wait()
		if _, err := admit(n, handshakeFromNode2(5, 50, transport.LaneControl)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		if m := n.Metrics(); m.Connects != 4 {
			t.Errorf("one second after the peer reconnected: got %d connects, want 4", m.Connects)
		}
	})
}

// A newer incarnation of the peer connects before the older incarnation has replied to the dial.
func TestDialToOlderIncarnationIsDiscarded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, _ := startNodeWithFakeDialer(t, func(int64) time.Duration { return 10 * time.Millisecond })
		defer stopNode(n)
		time.Sleep(5 * time.Millisecond)
		if _, err := admit(n, handshakeFromNode2(6, 60, transport.LaneControl)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		if m := n.Metrics(); m.Connects != 0 {
			t.Errorf("got %d lanes connected to the older incarnation, want 0", m.Connects)
		}
	})
}

// A replaced connection is counted as disconnected immediately. It is not counted again when its reader goroutine exits
// and calls leave.
func TestReplacedConnectionCountsAsDisconnectedImmediately(t *testing.T) {
	n, _ := startAcceptOnlyNode(t, nil)
	first, err := admit(n, handshakeFromNode2(5, 50, 0))
	if err != nil {
		t.Fatal(err)
	}

	second, err := admit(n, handshakeFromNode2(5, 50, 0))
	if err != nil {
		t.Fatal(err)
	}

	for _, step := range []struct {
		name   string
		action func()
		want   uint64
	}{
		{"after the replacement", func() {}, 1}, {"after the first reader exits", first.leave, 1},
		{"after the second reader exits", second.leave, 2},
	} {
		step.action()
		if m := n.Metrics(); m.Accepts != 2 || m.Disconnects != step.want {
			t.Errorf("%s: got %d accepts and %d disconnects, want 2 and %d", step.name, m.Accepts, m.Disconnects, step.want)
		}
	}
}

// recordingConn is a connection that records the time of each write.
type recordingConn struct {
	fakeConn
	mu    sync.Mutex
	times []time.Time
}

func (c *recordingConn) Write([]raft.Message) (int, error) { return 0, c.Probe() }

func (c *recordingConn) Probe() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.times = append(c.times, time.Now())
	return nil
}

// The node writes keep-alive probes to an idle connection. The test sends messages at varying offsets within the probe
// interval. The time between two writes must never exceed a quarter of DeadPeerTimeout.
func TestIdleConnectionIsProbedInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		conn := &recordingConn{incarnation: 5, done: make(chan struct{})}
		dial := func(ctx context.Context, _ *Peer, lane transport.Lane) (Outgoing, error) {
			if lane == transport.LaneControl {
				return conn, nil
			}
			<-ctx.Done()
			return nil, ctx.Err()
		}

		n, err := NewNode(transport.Options{
			Self:            1,
			Cluster:         "c",
			Incarnation:     10,
			Peers:           map[raft.NodeID]string{2: "127.0.0.1:2"},
			DeadPeerTimeout: 800 * time.Millisecond,
		}, dial, func(string) error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		if err := n.Start(func(raft.Message) {}, func(raft.NodeID, bool) {}); err != nil {
			t.Fatal(err)
		}
		defer stopNode(n)

		for range 100 {
			time.Sleep(1013 * time.Millisecond)
			n.Send(raft.Message{Kind: raft.MsgHeartbeat, From: 1, To: 2})
		}

		synctest.Wait()
		conn.mu.Lock()
		defer conn.mu.Unlock()
		for i, writeTime := range conn.times[1:] {
			if idleTime := writeTime.Sub(conn.times[i]); idleTime > 200*time.Millisecond {
				t.Fatalf("nothing was written for %v, want at most 200ms", idleTime)
			}
		}
		if limit := 101*1013/200 + 101; len(conn.times) > limit {
			t.Errorf("%d writes, want at most %d", len(conn.times), limit)
		}
	})
}
