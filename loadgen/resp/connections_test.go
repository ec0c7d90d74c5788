package resp

import (
	"bytes"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

// blockingServer blocks the connection of each write to the key "slow", until release is called.
type blockingServer struct {
	*resptest.Server
	blocked atomic.Int64
	release func()
}

func startBlockingServer(t *testing.T) *blockingServer {
	released := make(chan struct{})
	s := &blockingServer{Server: startServer(t), release: sync.OnceFunc(func() { close(released) })}
	t.Cleanup(s.release)
	s.Answer(func(r resptest.Request) []byte {
		if string(r.Name) == "SET" && string(r.Args[0]) == "slow" {
			s.blocked.Add(1)
			<-released
		}
		return nil
	})
	return s
}

func newWrite(target *Target, key string, value []byte) *loadgen.Op {
	now := target.clock.Now()
	return &loadgen.Op{Kind: loadgen.Set, Key: []byte(key), Value: value, Intended: now, Deadline: now + time.Minute}
}

func awaitIdleConns(t *testing.T, target *Target, want int) {
	t.Helper()
	waitReady(t, target)
	n := target.known()[0]
	poll.Until(t, "idle connections", func() bool {
		n.mu.Lock()
		defer n.mu.Unlock()
		return n.pool.Usable()-n.pool.Busy() >= want
	})
}

func TestReadsDoNotWaitForWrites(t *testing.T) {
	server := startBlockingServer(t)
	target := startTarget(t, Options{Addrs: []string{server.Addr()}, Conns: 2})
	awaitIdleConns(t, target, 2)

	for range 100 {
		checkOutcome(t, submitAndWait(target, loadgen.Get, "k", "", time.Minute), loadgen.OK)
		if t.Failed() {
			return
		}
		target.Submit(newWrite(target, "slow", nil), func(*loadgen.Op) {})
	}
}

func TestSlowWritesDoNotDelayOthers(t *testing.T) {
	server := startBlockingServer(t)
	// The pool does not replace an additional connection whose dial timed out until it is needed again.
	target := startTarget(t, Options{Addrs: []string{server.Addr()}, DialTimeout: time.Minute})
	for range 20 {
		awaitIdleConns(t, target, 2)
		target.Submit(newWrite(target, "slow", nil), func(*loadgen.Op) {})
	}
	awaitIdleConns(t, target, 2)

	op := submitAndWait(target, loadgen.Set, "k", "v", time.Minute)
	if op.Outcome != loadgen.OK || op.Conns != 21 || op.Depth != 1 {
		t.Errorf("got outcome %v with %d connections at depth %d, want ok, 21 and 1", op.Outcome, op.Conns, op.Depth)
	}
}

func TestEachClientGetsAConnectionWithoutPipelining(t *testing.T) {
	const clients = 100
	server := startBlockingServer(t)
	target := startTarget(t, Options{Addrs: []string{server.Addr()}, ConnsMax: 1000, InflightPerConnMax: 1})

	for range clients {
		target.Submit(newWrite(target, "slow", nil), func(*loadgen.Op) {})
	}
	poll.Until(t, "a blocked connection per client", func() bool { return server.blocked.Load() == clients })
}

// The server reads nothing until all flushes have returned, and 30 MB exceed the socket's buffers.
func TestFlushDoesNotWaitForABlockedSocket(t *testing.T) {
	const writes = 1000
	server := startBlockingServer(t)
	target := startTarget(t, Options{Addrs: []string{server.Addr()}, Conns: 1})
	waitReady(t, target)
	target.Submit(newWrite(target, "slow", nil), func(*loadgen.Op) {})

	value := func(i int) []byte { return bytes.Repeat([]byte{byte(i)}, 30_000) }
	var pending sync.WaitGroup
	pending.Add(writes)
	for i := range writes {
		target.Hold()
		target.Submit(newWrite(target, strconv.Itoa(i), value(i)), func(*loadgen.Op) { pending.Done() })
		target.Flush()
	}

	server.release()
	pending.Wait()

	for i := range writes {
		if got, _ := server.Value(strconv.Itoa(i)); !bytes.Equal(got, value(i)) {
			t.Fatalf("write %d: the server stored %d bytes that differ from the value", i, len(got))
		}
	}
}

func TestConnectionBeyondTheServersLimitIsNotUsed(t *testing.T) {
	for replies, wantAccepted := range map[int]bool{1: false, 2: true} {
		client, server := net.Pipe()
		go func() {
			defer server.Close()
			for range replies {
				_, _ = server.Read(make([]byte, 100))
				_, _ = server.Write([]byte("-ERR no\r\n"))
			}
			_, _ = server.Read(make([]byte, 100))
		}()

		err := Options{}.confirmAccepted(client, time.Minute)
		_ = client.Close()
		if (err == nil) != wantAccepted {
			t.Errorf("the server sent %d errors: got %v, want accepted = %v", replies, err, wantAccepted)
		}
	}
}

// The writes time out long before SuspectAfter, and the reads in between succeed.
func TestLeaderThatServesOnlyReadsIsLeft(t *testing.T) {
	old := startBlockingServer(t)
	successor := startServer(t)
	target := startTarget(t, Options{Addrs: []string{old.Addr()}})
	awaitIdleConns(t, target, 4)
	target.Know(successor.Addr())

	poll.Until(t, "the change of the leader", func() bool {
		write := newWrite(target, "slow", nil)
		write.Deadline = write.Intended + 20*time.Millisecond
		done := make(chan struct{})
		target.Submit(write, func(*loadgen.Op) { close(done) })
		submitAndWait(target, loadgen.Get, "k", "", time.Minute)
		<-done
		return target.Leader() == successor.Addr()
	})
}

func TestFixedConnectionsBeyondTheFirstFewNeedAReplyToPing(t *testing.T) {
	var pings atomic.Int64
	server := startServer(t)
	server.Answer(func(r resptest.Request) []byte {
		if string(r.Name) != "PING" {
			return nil
		}
		pings.Add(1)
		return []byte("+PONG\r\n")
	})

	awaitIdleConns(t, startTarget(t, Options{Addrs: []string{server.Addr()}, Conns: 10}), 10)
	if got := pings.Load(); got < 6 {
		t.Errorf("got %d PINGs, want one on each of 6 connections", got)
	}
}

func TestWrapperIsNotReentrant(t *testing.T) {
	target := startTarget(t, Options{Addrs: []string{startServer(t).Addr()}})
	wrapper := struct{ *Target }{target}
	if !target.Reentrant(target) || wrapper.Reentrant(wrapper) {
		t.Error("want only the target itself to be reentrant")
	}
}

// A primary that was paused or partitioned also accepts writes until it learns of its successor.
func TestSilentPrimaryIsProbedWhileItsSuccessorServes(t *testing.T) {
	old := startBlockingServer(t)
	successor := startServer(t)
	target := startTarget(t, Options{Addrs: []string{old.Addr()}, Writes: true})
	awaitIdleConns(t, target, 4)
	target.Know(successor.Addr())

	target.Submit(newWrite(target, "slow", nil), func(*loadgen.Op) {})
	poll.Until(t, "the change of the leader", func() bool { return target.Leader() == successor.Addr() })

	before := old.Served()
	poll.Until(t, "two probes", func() bool { return old.Served() >= before+2 })
}
