package failover

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/loadgen"
)

// fakeCluster is a cluster whose nodes respond with functions that the test sets.
type fakeCluster struct {
	mu       sync.Mutex
	reply    map[int]func(ctx context.Context) error // reply function per node
	requests []int                                   // the receiving node of each request, in order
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

func (c *fakeConn) Do(ctx context.Context, _ *loadgen.Op) error {
	c.fakeCluster.mu.Lock()
	c.fakeCluster.requests = append(c.fakeCluster.requests, c.node)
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
	if op := writeAndWait(target, clk, 2*SuspectAfter); op.Outcome != loadgen.Unknown || op.Attempts != 1 {
		t.Errorf("got outcome %v after %d attempts, want Unknown after 1 attempt", op.Outcome, op.Attempts)
	}

	cluster.setReply(1, serveRequest)
	pendingWriteDone := make(chan struct{})
	target.Submit(&loadgen.Op{Kind: loadgen.Set, Deadline: clk.Now() + time.Minute},
		func(*loadgen.Op) { close(pendingWriteDone) })
	for began := clk.Now(); ; {
		if op := writeAndWait(target, clk, SuspectAfter); op.Outcome == loadgen.OK {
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

// expiredDeadlineContext is a context that has reached its deadline but is not canceled yet.
type expiredDeadlineContext struct{ context.Context }

func (expiredDeadlineContext) Deadline() (time.Time, bool) { return time.Now(), true }

// A client library may enforce the deadline itself. The library's timeout error does not count as a reply from the
// node. A node is "silent" if it has pending requests and has not replied for SuspectAfter.
func TestLibraryTimeoutDoesNotCountAsReply(t *testing.T) {
	cluster := &fakeCluster{reply: map[int]func(context.Context) error{
		1: func(context.Context) error { return errors.New("timeout") },
	}}
	clk := loadgen.NewClock()
	e := &endpoint{clock: clk, conn: &connection{Conn: &fakeConn{cluster, 1}}}
	opClass := classOf(&loadgen.Op{})
	e.health[opClass] = health{pending: 1, since: clk.Now() - time.Hour}
	if err := e.do(expiredDeadlineContext{t.Context()}, t.Context(), &loadgen.Op{}); err == nil || !e.silent(opClass) {
		t.Errorf("after a timeout: got %v and silent = %t, want an error and true", err, e.silent(opClass))
	}
	if err := e.do(t.Context(), t.Context(), &loadgen.Op{}); err == nil || e.silent(opClass) {
		t.Errorf("after an error reply: got %v and silent = %t, want an error and false", err, e.silent(opClass))
	}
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
	if op := writeAndWait(target, clk, 50*time.Millisecond); op.Outcome != loadgen.Failed || op.Err == nil ||
		op.Attempts < 2 {
		t.Errorf("got outcome %v after %d attempts (error: %v), want Failed with an error after at least 2 attempts",
			op.Outcome, op.Attempts, op.Err)
	}
}

// Retries are rate-limited across operations, so that they do not overload the nodes during an election.
func TestRetriesAreRateLimitedWithoutLeader(t *testing.T) {
	const operations = 500
	cluster, target, clk := startFakeCluster(t, serveRequest)
	cluster.setReply(1, refuseRequest)
	began := clk.Now()
	var writers sync.WaitGroup
	for range operations {
		writers.Go(func() { writeAndWait(target, clk, 100*time.Millisecond) })
	}
	writers.Wait()
	cluster.mu.Lock()
	defer cluster.mu.Unlock()
	if limit := operations + 1 + int((clk.Now()-began)/pause); len(cluster.requests) > limit {
		t.Errorf("%d operations made %d requests in %v, want at most %d", operations, len(cluster.requests), clk.Now()-began,
			limit)
	}
}

// Some systems block operations until a leader is elected. The client must keep trying nodes that have blocked
// operations, instead of retrying only the failed node, which refuses each request immediately.
func TestClientRetriesNodesWithBlockedOperations(t *testing.T) {
	cluster, target, clk := startFakeCluster(t, serveRequest, refuseRequest, refuseRequest)
	cluster.setReply(2, hangUntilCanceled)
	cluster.setReply(3, hangUntilCanceled)
	cluster.setReply(1, refuseRequest)
	for range 20 {
		target.Submit(&loadgen.Op{Kind: loadgen.Set, Deadline: clk.Now() + time.Hour}, func(*loadgen.Op) {})
	}

	bothBlocked, err := await.Until(t.Context(), time.Minute, func() bool {
		return target.nodes[1].silent(writes) && target.nodes[2].silent(writes)
	})
	if err != nil || !bothBlocked {
		t.Fatalf("no operations are blocked on nodes 2 and 3: %v", err)
	}

	cluster.setReply(2, serveRequest)
	leaderFound, err := await.Until(t.Context(), time.Minute, func() bool {
		return writeAndWait(target, clk, 50*time.Millisecond).Outcome == loadgen.OK
	})
	if err != nil || !leaderFound {
		t.Errorf("the new leader was not found: %v", err)
	}
}

// funcConn is a connection whose type cannot be compared with ==.
type funcConn func() error

func (cluster funcConn) Do(context.Context, *loadgen.Op) error { return cluster() }
func (funcConn) Close() error                                  { return nil }

func TestConnNeedNotBeComparable(t *testing.T) {
	e := &endpoint{
		clock: loadgen.NewClock(),
		dial: func(context.Context, product.Node) (product.Conn, error) {
			return funcConn(func() error { return product.Gone(errors.New("closed"), true) }), nil
		},
	}
	e.connect(t.Context())
	if err := e.do(t.Context(), t.Context(), &loadgen.Op{}); !product.IsGone(err) || e.conn != nil {
		t.Errorf("got error %v and connection %v, want a connection failure and a nil connection", err, e.conn)
	}
	e.close()
}

// After an indefinite error, the client cannot tell whether the write was applied.
func TestClientFailsOverAfterIndefiniteErrors(t *testing.T) {
	cluster, target, clk := startFakeCluster(t, serveRequest, refuseRequest)
	cluster.setReply(1, func(context.Context) error { return errors.New("not the leader") })
	cluster.setReply(2, serveRequest)
	for range 1000 { // the client may have to connect to node 2 first
		if writeAndWait(target, clk, time.Minute).Outcome == loadgen.OK {
			return
		}
	}
	t.Error("the client kept sending writes to the former leader")
}

func TestWaitReadyReportsEachNode(t *testing.T) {
	cluster, target, _ := startFakeCluster(t, serveRequest, refuseRequest)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var requests [2]int
	for i, err := range []error{refuseRequest(ctx), errors.New("unknown command")} {
		cluster.setReply(i+1, func(context.Context) error {
			requests[i]++
			if min(requests[0], requests[1]) > 1 {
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
