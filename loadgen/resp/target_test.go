package resp

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/leader"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

func startServer(t *testing.T) *resptest.Server {
	t.Helper()
	s, err := resptest.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func startTarget(t *testing.T, opts Options) *Target {
	t.Helper()
	target, err := New(opts)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = target.Close() })
	return target
}

func waitReady(t *testing.T, target *Target) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := target.WaitReady(ctx); err != nil {
		t.Fatal(err)
	}
}

// submitAndWait submits one operation and waits for it to complete.
func submitAndWait(target *Target, kind loadgen.OpKind, key, value string, timeout time.Duration) *loadgen.Op {
	now := target.clock.Now()
	op := &loadgen.Op{
		Kind:     kind,
		Key:      []byte(key),
		Intended: now,
		Sent:     -1,
		Done:     -1,
		Deadline: now + timeout,
	}
	if kind == loadgen.Set {
		op.Value = []byte(value)
	}
	completed := make(chan struct{})
	target.Submit(op, func(*loadgen.Op) { close(completed) })
	<-completed
	return op
}

// checkOutcome checks that op has the wanted outcome, and that its timestamps and attempt count are consistent.
func checkOutcome(t *testing.T, op *loadgen.Op, want loadgen.Outcome) {
	t.Helper()
	attemptsConsistent := (op.Sent == -1 && op.Attempts == 0) || (op.Sent >= op.Intended && op.Attempts > 0)
	if op.Outcome != want || op.Done < op.Sent || !attemptsConsistent {
		t.Errorf("got outcome %v (error %v, %d attempts, intended at %v, sent at %v, done at %v), want outcome %v",
			op.Outcome, op.Err, op.Attempts, op.Intended, op.Sent, op.Done, want)
	}
}

func TestSetAndGet(t *testing.T) {
	server := startServer(t)
	target := startTarget(t, Options{Addrs: []string{server.Addr()}})
	missingKeyRead := submitAndWait(target, loadgen.Get, "k", "", 5*time.Second)
	checkOutcome(t, missingKeyRead, loadgen.OK)
	if missingKeyRead.Value != nil {
		t.Errorf("GET of a missing key: got %q, want nil", missingKeyRead.Value)
	}
	for _, value := range []string{"v", "", strings.Repeat("long", 100_000)} {
		checkOutcome(t, submitAndWait(target, loadgen.Set, "k", value, 5*time.Second), loadgen.OK)
		read := submitAndWait(target, loadgen.Get, "k", "", 5*time.Second)
		checkOutcome(t, read, loadgen.OK)
		if string(read.Value) != value || read.Value == nil {
			t.Errorf("got value %.20q (%d bytes), want %.20q (%d bytes)", read.Value, len(read.Value), value, len(value))
		}
	}
}

func TestMovedRedirectsAllLaterOperations(t *testing.T) {
	leader := startServer(t)
	follower := startServer(t)
	follower.Answer(func(resptest.Request) []byte { return redcon.AppendError(nil, "MOVED 0 "+leader.Addr()) })
	target := startTarget(t, Options{Addrs: []string{follower.Addr()}}) // the leader is not in the list
	checkOutcome(t, submitAndWait(target, loadgen.Set, "k", "v", 5*time.Second), loadgen.OK)
	if got := target.Leader(); got != leader.Addr() {
		t.Errorf("got leader %q, want %q", got, leader.Addr())
	}

	// Leadership moves to the other server. One MOVED reply redirects all later operations.
	leader.Answer(func(resptest.Request) []byte { return redcon.AppendError(nil, "MOVED 0 "+follower.Addr()) })
	follower.Answer(nil)
	op := submitAndWait(target, loadgen.Set, "k", "w", 5*time.Second)
	checkOutcome(t, op, loadgen.OK)
	if op.Redirects != 1 || op.Attempts != 2 {
		t.Errorf("got %d redirects and %d attempts, want 1 and 2", op.Redirects, op.Attempts)
	}
	if op := submitAndWait(target, loadgen.Set, "k", "x", 5*time.Second); op.Redirects != 0 || op.Attempts != 1 {
		t.Errorf("got %d redirects and %d attempts, want 0 and 1", op.Redirects, op.Attempts)
	}
}

// Service time starts with the first attempt. It excludes the time that an operation waits in the client for a leader.
func TestServiceTimeExcludesWaitForLeader(t *testing.T) {
	server := startServer(t)
	addr := server.Addr()
	_ = server.Close()
	target := startTarget(t, Options{Addrs: []string{addr}})
	completed := make(chan *loadgen.Op, 1)
	now := target.clock.Now()
	op := &loadgen.Op{
		Kind:       loadgen.Set,
		Key:        []byte("k"),
		Intended:   now,
		Dispatched: now,
		Sent:       -1,
		Done:       -1,
		Deadline:   now + 10*time.Second,
	}

	target.Submit(op, func(op *loadgen.Op) { completed <- op })
	serverStart := target.clock.Now()
	server, err := resptest.StartAt(addr)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = server.Close() }()

	checkOutcome(t, <-completed, loadgen.OK)
	if op.Sent < serverStart {
		t.Errorf("got a send time %v before the server started, want a send time after the start", serverStart-op.Sent)
	}
}

func TestErrorReplies(t *testing.T) {
	for _, c := range []struct {
		reply       string
		kind        loadgen.OpKind
		want        loadgen.Outcome
		maxAttempts int // maximum number of attempts; 0 means that retries are expected
	}{
		{"ERR no such command", loadgen.Set, loadgen.Failed, 1},
		{"UNKNOWN outcome not known", loadgen.Set, loadgen.Unknown, 1},
		{"UNKNOWN outcome not known", loadgen.Get, loadgen.Failed, 0},
		{"CLUSTERDOWN no leader", loadgen.Set, loadgen.Failed, 0},
		{"TRYAGAIN busy", loadgen.Set, loadgen.Failed, 0},
	} {
		server := startServer(t)
		target := startTarget(t, Options{Addrs: []string{server.Addr()}})
		waitReady(t, target)
		server.Answer(func(r resptest.Request) []byte {
			if string(r.Args[0]) != "k" { // serve the client's leader probes normally
				return nil
			}
			return redcon.AppendError(nil, c.reply)
		})

		var op *loadgen.Op
		poll.Longer(t, "the allowed attempts, all answered", 300*time.Millisecond, func(timeout time.Duration) bool {
			op = submitAndWait(target, c.kind, "k", "v", timeout)
			if _, answered := errors.AsType[ReplyError](op.Err); errors.Is(op.Err, leader.ErrDeadline) && !answered {
				return false // the deadline came between the last attempt and its reply
			}
			return op.Attempts > 1 || (c.maxAttempts > 0 && op.Attempts > 0)
		})
		checkOutcome(t, op, c.want)
		if (c.maxAttempts > 0 && op.Attempts > c.maxAttempts) || (c.maxAttempts == 0 && op.Attempts < 2) {
			t.Errorf("reply %s to %v: got %d attempts, want %d (0 means at least 2)", c.reply, c.kind, op.Attempts,
				c.maxAttempts)
		}
		if op.Err == nil || !strings.Contains(op.Err.Error(), c.reply) {
			t.Errorf("reply %s: got error %v, want it to quote the reply", c.reply, op.Err)
		}
	}
}

// If the connection breaks while a reply is pending, a write has the outcome Unknown and is not resent. A read is
// retried.
func TestBrokenConnection(t *testing.T) {
	server := startServer(t)
	target := startTarget(t, Options{Addrs: []string{server.Addr()}})
	waitReady(t, target)
	arrivals := make(chan struct{}, 16)
	server.Answer(func(r resptest.Request) []byte {
		arrivals <- struct{}{}
		return []byte{}
	})
	var ops sync.WaitGroup
	var write, read *loadgen.Op
	ops.Go(func() { write = submitAndWait(target, loadgen.Set, "k", "v", 5*time.Second) })
	ops.Go(func() { read = submitAndWait(target, loadgen.Get, "k", "", 5*time.Second) })
	<-arrivals
	<-arrivals
	addr := server.Addr()
	if err := server.Close(); err != nil {
		t.Fatal(err)
	}

	restartedServer, err := resptest.StartAt(addr)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = restartedServer.Close() }()

	ops.Wait()
	checkOutcome(t, write, loadgen.Unknown)
	checkOutcome(t, read, loadgen.OK)
	if write.Attempts != 1 || read.Attempts != 2 || !errors.Is(write.Err, ErrBroken) {
		t.Errorf("got %d write attempts, %d read attempts and write error %v, want 1, 2 and ErrBroken", write.Attempts,
			read.Attempts, write.Err)
	}
	if _, ok := restartedServer.Value("k"); ok {
		t.Error("the write was sent again")
	}
}

func TestOutcomesWhenDeadlineExpires(t *testing.T) {
	unresponsiveServer := startServer(t)
	target := startTarget(t, Options{Addrs: []string{unresponsiveServer.Addr()}})
	waitReady(t, target)
	unresponsiveServer.Answer(func(resptest.Request) []byte { return []byte{} })
	checkOutcome(t, submitAndWait(target, loadgen.Set, "k", "v", 150*time.Millisecond),
		loadgen.Unknown) // sent, but no reply
	checkOutcome(t, submitAndWait(target, loadgen.Get, "k", "", 150*time.Millisecond),
		loadgen.Failed) // a read has no side effects, so its outcome is Failed rather than Unknown

	closedServer := startServer(t)
	if err := closedServer.Close(); err != nil {
		t.Fatal(err)
	}

	target = startTarget(t, Options{Addrs: []string{closedServer.Addr()}})
	op := submitAndWait(target, loadgen.Set, "k", "v", 150*time.Millisecond) // never sent
	checkOutcome(t, op, loadgen.Failed)
	if op.Attempts != 0 || op.Sent != -1 || !errors.Is(op.Err, leader.ErrDeadline) {
		t.Errorf("got %d attempts, send time %v and error %v, want 0, -1 and ErrDeadline", op.Attempts, op.Sent, op.Err)
	}

	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if err := target.WaitReady(ctx); err == nil || !strings.Contains(err.Error(), closedServer.Addr()) {
		t.Errorf("got %v, want an error that names the unreachable address", err)
	}
}

// A paused leader keeps its connections open. The target must probe the other nodes before its operations time out.
func TestTargetSwitchesAwayFromPausedLeader(t *testing.T) {
	pausedLeader := startServer(t)
	otherServer := startServer(t)
	otherServer.Answer(func(resptest.Request) []byte { return redcon.AppendError(nil, "MOVED 0 "+pausedLeader.Addr()) })
	target := startTarget(t, Options{
		Addrs:        []string{pausedLeader.Addr(), otherServer.Addr()},
		SuspectAfter: 20 * time.Millisecond,
	})
	waitReady(t, target)
	pausedLeader.Answer(func(resptest.Request) []byte { return []byte{} })
	otherServer.Answer(nil)
	checkOutcome(t, submitAndWait(target, loadgen.Get, "k", "", 10*time.Second), loadgen.OK)
	checkOutcome(t, submitAndWait(target, loadgen.Set, "k", "v", 10*time.Second), loadgen.OK)
}

// After the leader dies, the target probes the other nodes repeatedly, and finds the new leader long before an
// operation times out.
func TestTargetFindsNewLeaderAfterCrash(t *testing.T) {
	const electionTime = 100 * time.Millisecond
	clk := clock.New()
	leader := startServer(t)
	nextLeader := startServer(t)
	follower := startServer(t)
	replyClusterDown := func(resptest.Request) []byte { return redcon.AppendError(nil, "CLUSTERDOWN no leader") }
	nextLeader.Answer(replyClusterDown)
	follower.Answer(replyClusterDown)
	target := startTarget(t, Options{Addrs: []string{follower.Addr(), nextLeader.Addr(), leader.Addr()}, Clock: clk})
	waitReady(t, target)
	_ = leader.Close()
	killedAt := clk.Now()
	var electedAt time.Duration
	time.AfterFunc(electionTime, func() {
		electedAt = clk.Now()
		nextLeader.Answer(nil)
	})
	op := submitAndWait(target, loadgen.Set, "k", "v", time.Minute)
	if op.Outcome == loadgen.Unknown { // the write was in flight when the leader died
		op = submitAndWait(target, loadgen.Set, "k", "v", time.Minute)
	}

	checkOutcome(t, op, loadgen.OK)
	if replyDelay := op.Done - electedAt; op.Done < killedAt+electionTime || replyDelay > 10*time.Second {
		t.Errorf("the reply arrived %v after the election, want between 0 and 10 s", replyDelay)
	}
	t.Logf("the reply arrived %v after the election", op.Done-electedAt)
}

func TestCloseCompletesAllOperations(t *testing.T) {
	unresponsiveServer := startServer(t)
	target := startTarget(t, Options{Addrs: []string{unresponsiveServer.Addr()}})
	waitReady(t, target)
	arrivals := make(chan struct{}, 64)
	unresponsiveServer.Answer(func(resptest.Request) []byte { arrivals <- struct{}{}; return []byte{} })
	var ops sync.WaitGroup
	var write, read *loadgen.Op
	ops.Go(func() { write = submitAndWait(target, loadgen.Set, "k", "v", time.Minute) })
	ops.Go(func() { read = submitAndWait(target, loadgen.Get, "k", "", time.Minute) })
	<-arrivals
	<-arrivals
	_ = target.Close()
	ops.Wait()
	checkOutcome(t, write, loadgen.Unknown)
	checkOutcome(t, read, loadgen.Failed)
	checkOutcome(t, submitAndWait(target, loadgen.Set, "k", "v", time.Minute), loadgen.Failed)
}

func TestWaitQueueIsBounded(t *testing.T) {
	target := startTarget(t, Options{Addrs: []string{"127.0.0.1:1"}, WaitingMax: 3})
	deadline := target.clock.Now() + time.Minute // no operation expires before all are submitted
	var mu sync.Mutex
	outcomes := map[string]int{}
	var ops sync.WaitGroup
	for i := range 10 {
		ops.Add(1)
		target.Submit(&loadgen.Op{Kind: loadgen.Set, Key: fmt.Append(nil, i), Deadline: deadline},
			func(op *loadgen.Op) {
				mu.Lock()
				defer mu.Unlock()
				outcomes[fmt.Sprint(op.Outcome, " ", errors.Is(op.Err, leader.ErrOverload))]++
				ops.Done()
			})
	}

	_ = target.Close()
	ops.Wait()
	if outcomes["failed true"] != 7 || outcomes["failed false"] != 3 {
		t.Errorf("got %v, want 7 rejected with ErrOverload and 3 failed by Close", outcomes)
	}
}

func TestNextReply(t *testing.T) {
	for _, c := range []struct {
		input string
		n     int
		ok    bool
	}{
		{"", 0, true}, {"+OK", 0, true}, {"+OK\r\n", 5, true}, {"$-1\r\n", 5, true}, {"$1\r\nx", 0, true},
		{"$1\r\nx\r\n:1\r\n", 7, true}, {"-ERR x\r\n", 8, true}, {"*1\r\n", 0, false}, {"HTTP/1.1 400", 0, false},
		{"+OK\n", 0, false}, {"$9223372036854775800\r\n", 0, false}, {"$92233720368547758", 0, false},
	} {
		if n, _, ok := nextReply([]byte(c.input)); n != c.n || ok != c.ok {
			t.Errorf("nextReply(%q): got length %d and ok = %v, want %d and %v", c.input, n, ok, c.n, c.ok)
		}
	}
}

func TestMovedToParsesRedirectAddress(t *testing.T) {
	for input, want := range map[string]string{
		"MOVED 0 10.0.0.1:7":  "10.0.0.1:7",
		"MOVED 0 :7":          "127.0.0.1:7",
		"MOVED 3999 ::1:6381": "[::1]:6381",
		"MOVED 0 [fe80::2]:7": "[fe80::2]:7",
		"MOVED 0 ?:7":         "127.0.0.1:7",
		"MOVED 0":             "",
		"MOVED 0 nowhere":     "",
		"MOVED 0 x:":          "",
	} {
		if got := movedTo([]byte(input), "127.0.0.1:5"); got != want {
			t.Errorf("%q: got %q, want %q", input, got, want)
		}
	}
}
