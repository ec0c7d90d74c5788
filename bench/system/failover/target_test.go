package failover

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/leader"
)

// fakeCluster is a cluster whose nodes respond with functions that the test sets.
type fakeCluster struct {
	mu       sync.Mutex
	reply    map[int]func(ctx context.Context) error // reply function per node
	requests []int                                   // the receiving node of each operation, in order
}

func (cluster *fakeCluster) setReply(node int, reply func(context.Context) error) {
	cluster.mu.Lock()
	defer cluster.mu.Unlock()
	cluster.reply[node], cluster.requests = reply, nil
}

func (cluster *fakeCluster) dial(_ context.Context, n product.Node) (product.Conn, error) {
	return &fakeConn{cluster, n.ID}, nil
}

type fakeConn struct {
	fakeCluster *fakeCluster
	node        int
}

func (c *fakeConn) Do(ctx context.Context, op *loadgen.Op) error {
	c.fakeCluster.mu.Lock()
	if string(op.Key) != leader.ProbeKey {
		c.fakeCluster.requests = append(c.fakeCluster.requests, c.node)
	}
	reply := c.fakeCluster.reply[c.node]
	c.fakeCluster.mu.Unlock()
	return reply(ctx)
}

func (*fakeConn) Close() error { return errors.New("the node already closed the connection") }

func serveRequest(context.Context) error  { return nil }
func refuseRequest(context.Context) error { return product.Refused(errors.New("not the leader")) }
func hangUntilCanceled(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

// startFakeCluster starts a cluster with one node per reply function. It also returns a connected Target, which is the
// failover client under test, and the Target's clock.
func startFakeCluster(t *testing.T, reply ...func(context.Context) error) (*fakeCluster, *Target, loadgen.Clock) {
	t.Helper()
	cluster := &fakeCluster{reply: map[int]func(context.Context) error{}}
	var nodes []product.Node
	for i, replyFunc := range reply {
		cluster.reply[i+1] = replyFunc
		nodes = append(nodes, product.Node{ID: i + 1})
	}
	clk := loadgen.NewClock()
	target := New(nodes, cluster.dial, clk)
	t.Cleanup(func() { _ = target.Close() })
	if err := target.WaitReady(t.Context()); err != nil {
		t.Fatal(err)
	}
	return cluster, target, clk
}

// writeAndWait submits a write and waits for it to complete.
func writeAndWait(target *Target, clk loadgen.Clock, timeout time.Duration) *loadgen.Op {
	op := &loadgen.Op{Kind: loadgen.Set, Key: []byte("k"), Deadline: clk.Now() + timeout}
	done := make(chan struct{})
	target.Submit(op, func(*loadgen.Op) { close(done) })
	<-done
	return op
}

func TestClientStaysWithAcknowledgingNode(t *testing.T) {
	cluster, target, clk := startFakeCluster(t, refuseRequest, serveRequest, refuseRequest)
	cluster.setReply(2, serveRequest)
	for range 20 {
		if op := writeAndWait(target, clk, time.Minute); op.Outcome != loadgen.OK || op.Attempts != 1 {
			t.Fatalf("got outcome %v after %d attempts (error: %v), want OK after 1 attempt", op.Outcome, op.Attempts, op.Err)
		}
	}
	cluster.mu.Lock()
	if slices.ContainsFunc(cluster.requests, func(n int) bool { return n != 2 }) {
		t.Errorf("got requests to nodes %v, want only node 2", cluster.requests)
	}
	cluster.mu.Unlock()
	cluster.setReply(2, refuseRequest) // leadership moves to node 3
	cluster.setReply(3, serveRequest)
	if op := writeAndWait(target, clk, time.Minute); op.Outcome != loadgen.OK || op.Attempts < 2 {
		t.Errorf("got outcome %v after %d attempts (error: %v), want OK after a retry on the new leader", op.Outcome,
			op.Attempts, op.Err)
	}
}

// A write that may have been applied is not retried, and later writes go to another node.
func TestClientFailsOverFromUnresponsiveLeader(t *testing.T) {
	cluster, target, clk := startFakeCluster(t, refuseRequest, serveRequest, refuseRequest)
	cluster.setReply(2, hangUntilCanceled)
	if op := writeAndWait(target, clk, 2*leader.SuspectAfter); op.Outcome != loadgen.Unknown || op.Attempts != 1 {
		t.Errorf("got outcome %v after %d attempts, want Unknown after 1 attempt", op.Outcome, op.Attempts)
	}

	cluster.setReply(1, serveRequest)
	pendingWriteDone := make(chan struct{})
	target.Submit(&loadgen.Op{Kind: loadgen.Set, Deadline: clk.Now() + time.Minute},
		func(*loadgen.Op) { close(pendingWriteDone) })
	for began := clk.Now(); ; {
		if op := writeAndWait(target, clk, leader.SuspectAfter); op.Outcome == loadgen.OK {
			break
		}
		if clk.Now()-began > 30*time.Second {
			t.Fatal("no write succeeded on another node")
		}
	}

	if err := target.Close(); err != nil {
		t.Error(err)
	}
	<-pendingWriteDone
}

// A timeout does not count as a reply from the node, even if it comes before the node is suspected.
func TestTimeoutDoesNotCountAsReply(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster, target, clk := startFakeCluster(t, serveRequest, refuseRequest)
		cluster.setReply(1, hangUntilCanceled)
		cluster.setReply(2, serveRequest)
		for range 20 {
			if writeAndWait(target, clk, leader.SuspectAfter/10).Outcome == loadgen.OK {
				return
			}
		}
		t.Error("the client kept sending writes to the silent node")
	})
}

// After a connection failure, a request is retried only if it was not sent.
func TestOnlyUnsentRequestIsRetriedAfterConnectionFailure(t *testing.T) {
	for sent, want := range map[bool]loadgen.Outcome{false: loadgen.OK, true: loadgen.Unknown} {
		cluster, target, clk := startFakeCluster(t, serveRequest)
		isFirstRequest := true
		cluster.setReply(1, func(context.Context) error {
			cluster.mu.Lock()
			defer cluster.mu.Unlock()
			if !isFirstRequest {
				return nil
			}
			isFirstRequest = false
			return product.Gone(errors.New("connection reset"), sent)
		})
		if op := writeAndWait(target, clk, time.Minute); op.Outcome != want {
			t.Errorf("request sent = %v: got outcome %v, want %v", sent, op.Outcome, want)
		}
		if op := writeAndWait(target, clk, time.Minute); op.Outcome != loadgen.OK {
			t.Errorf("request sent = %v: the next write got outcome %v (error: %v), want OK", sent, op.Outcome, op.Err)
		}
	}
}

func TestPermanentRefusalIsNotRetried(t *testing.T) {
	cluster, target, clk := startFakeCluster(t, serveRequest, refuseRequest)
	cluster.setReply(2, serveRequest)
	cluster.setReply(1, func(context.Context) error { return product.Permanent(errors.New("too large")) })

	for range 2 {
		if op := writeAndWait(target, clk, time.Minute); op.Outcome != loadgen.Failed || op.Attempts != 1 {
			t.Errorf("got outcome %v after %d attempts, want Failed after one at the leader", op.Outcome, op.Attempts)
		}
	}
}

func TestOperationFailsIfAllNodesRefuse(t *testing.T) {
	cluster, target, clk := startFakeCluster(t, serveRequest)
	cluster.setReply(1, refuseRequest)
	if op := writeAndWait(target, clk, 50*time.Millisecond); op.Outcome != loadgen.Failed || !product.IsRefused(op.Err) {
		t.Errorf("got outcome %v after %d attempts (error: %v), want Failed with the refusal",
			op.Outcome, op.Attempts, op.Err)
	}
}

// Refused operations wait for a leader, so that they do not overload the nodes during an election.
func TestRetriesAreRateLimitedWithoutLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const operations, timeout = 500, 100 * time.Millisecond
		cluster, target, clk := startFakeCluster(t, serveRequest)
		var requests atomic.Int64
		cluster.setReply(1, func(ctx context.Context) error {
			requests.Add(1)
			return refuseRequest(ctx)
		})

		var writers sync.WaitGroup
		for range operations {
			writers.Go(func() { writeAndWait(target, clk, timeout) })
		}
		writers.Wait()
		if limit := operations + timeout.Milliseconds(); requests.Load() > limit {
			t.Errorf("%d operations made %d requests, want at most %d", operations, requests.Load(), limit)
		}
	})
}

// Some systems block operations until a leader is elected. The client must keep trying nodes that have blocked
// operations, instead of retrying only the failed node, which refuses each request immediately.
func TestClientRetriesNodesWithBlockedOperations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster, target, clk := startFakeCluster(t, serveRequest, refuseRequest, refuseRequest)
		cluster.setReply(2, hangUntilCanceled)
		cluster.setReply(3, hangUntilCanceled)
		cluster.setReply(1, refuseRequest)

		const election = 1500 * time.Millisecond
		time.AfterFunc(election, func() { cluster.setReply(2, serveRequest) })
		if op := writeAndWait(target, clk, election+20*time.Millisecond); op.Outcome != loadgen.OK {
			t.Errorf("got outcome %v (error: %v), want OK within 20 ms of the election", op.Outcome, op.Err)
		}
	})
}

func TestReadsContinueWhileAllNodesRefuseWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startRoutedCluster(t, product.RouteLeader)
		c.setLeaderAndHandlers(3, map[int]func(context.Context) error{1: refuseRequest, 2: refuseRequest, 3: refuseRequest})
		c.runLoad()

		done := make(chan *loadgen.Op)
		c.Submit(&loadgen.Op{Kind: loadgen.Get, Deadline: c.clock.Now() + time.Second}, func(op *loadgen.Op) { done <- op })
		if op := <-done; op.Outcome != loadgen.OK {
			t.Errorf("got outcome %v (error: %v), want OK", op.Outcome, op.Err)
		}
	})
}

// countingConn counts the writes that reach a node.
type countingConn struct {
	product.Conn
	writes *atomic.Int64
}

func (c countingConn) Do(ctx context.Context, op *loadgen.Op) error {
	if op.Kind.Writes() {
		c.writes.Add(1)
	}
	return c.Conn.Do(ctx, op)
}

func TestReadOnlyLoadWritesNothingInAFailover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster := &fakeCluster{reply: map[int]func(context.Context) error{1: serveRequest, 2: refuseRequest}}
		var written atomic.Int64
		var killed atomic.Bool
		clk := loadgen.NewClock()
		target := New([]product.Node{{ID: 1}, {ID: 2}}, func(ctx context.Context, n product.Node) (product.Conn, error) {
			if n.ID == 1 && killed.Load() {
				return nil, errors.New("connection refused")
			}
			return countingConn{&fakeConn{cluster, n.ID}, &written}, nil
		}, clk)
		defer target.Close()
		if err := target.WaitReady(t.Context()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		written.Store(0)

		killed.Store(true)
		cluster.setReply(1, func(context.Context) error { return product.Gone(errors.New("closed"), false) })
		time.AfterFunc(time.Second, func() { cluster.setReply(2, serveRequest) })
		done := make(chan *loadgen.Op)
		target.Submit(&loadgen.Op{Kind: loadgen.Get, Deadline: clk.Now() + time.Minute}, func(op *loadgen.Op) { done <- op })
		if op := <-done; op.Outcome != loadgen.OK || written.Load() != 0 {
			t.Errorf("got outcome %v and %d writes, want OK and none", op.Outcome, written.Load())
		}
	})
}

// Refused probes take no space, and the others end at the limit.
func TestProbesAreCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const allowed = 5
		errLimit := errors.New("no space")
		cluster, target, clk := startFakeCluster(t, serveRequest)
		var counted atomic.Int64
		target.CountProbes(func(*loadgen.Op) error {
			if counted.Add(1) > allowed {
				return errLimit
			}
			return nil
		})

		cluster.setReply(1, refuseRequest)
		writeAndWait(target, clk, time.Second)
		if counted.Load() != 0 {
			t.Errorf("%d refused probes were counted", counted.Load())
		}

		cluster.setReply(1, func(context.Context) error { return errors.New("outcome unknown") })
		if op := writeAndWait(target, clk, time.Second); !errors.Is(op.Err, errLimit) || counted.Load() != allowed+1 {
			t.Errorf("got error %v after %d probes, want %v after %d", op.Err, counted.Load(), errLimit, allowed+1)
		}
	})
}

// funcConn is a connection whose type cannot be compared with ==.
type funcConn func() error

func (cluster funcConn) Do(context.Context, *loadgen.Op) error { return cluster() }
func (funcConn) Close() error                                  { return nil }

func TestConnNeedNotBeComparable(t *testing.T) {
	var dials atomic.Int64
	clk := loadgen.NewClock()
	target := New([]product.Node{{ID: 1}}, func(context.Context, product.Node) (product.Conn, error) {
		if dials.Add(1) > 1 {
			return funcConn(func() error { return nil }), nil
		}
		return funcConn(func() error { return product.Gone(errors.New("closed"), false) }), nil
	}, clk)
	defer target.Close()

	if op := writeAndWait(target, clk, time.Minute); op.Outcome != loadgen.OK || dials.Load() != 2 {
		t.Errorf("got outcome %v after %d dials (error: %v), want OK after 2", op.Outcome, dials.Load(), op.Err)
	}
}

// After an indefinite error, the client cannot tell whether the write was applied.
func TestClientFailsOverAfterIndefiniteErrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster, target, clk := startFakeCluster(t, serveRequest, refuseRequest)
		cluster.setReply(1, func(context.Context) error { return errors.New("not the leader") })
		cluster.setReply(2, serveRequest)
		for range 150 {
			time.Sleep(time.Millisecond)
			if writeAndWait(target, clk, time.Minute).Outcome == loadgen.OK {
				return
			}
		}
		t.Error("the client kept sending writes to the former leader")
	})
}

func TestWaitReadyReportsEachNode(t *testing.T) {
	cluster, target, _ := startFakeCluster(t, serveRequest, refuseRequest)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var requests [2]atomic.Int64
	for i, err := range []error{refuseRequest(ctx), errors.New("unknown command")} {
		cluster.setReply(i+1, func(context.Context) error {
			requests[i].Add(1)
			if min(requests[0].Load(), requests[1].Load()) > 2 {
				cancel()
			}
			return err
		})
	}
	const want = "node 2: unknown command; node 1: not the leader"
	if err := target.WaitReady(ctx); err == nil || !strings.HasSuffix(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}
