package resp

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

// submitOpAndWait submits op and waits for it to complete.
func submitOpAndWait(target *Target, op *loadgen.Op, timeout time.Duration) *loadgen.Op {
	now := target.clock.Now()
	op.Intended = now
	op.Sent = -1
	op.Done = -1
	op.Deadline = now + timeout
	completed := make(chan struct{})
	target.Submit(op, func(*loadgen.Op) { close(completed) })
	<-completed
	return op
}

func TestIncrAndCASReturnServerResults(t *testing.T) {
	server := startServer(t)
	target := startTarget(t, Options{Addrs: []string{server.Addr()}})
	incr := func() *loadgen.Op {
		return submitOpAndWait(target, &loadgen.Op{Kind: loadgen.Incr, Key: []byte("n")}, 5*time.Second)
	}
	cas := func(old, value string) *loadgen.Op {
		return submitOpAndWait(target, &loadgen.Op{
			Kind:  loadgen.CAS,
			Key:   []byte("k"),
			Old:   []byte(old),
			Value: []byte(value),
		}, 5*time.Second)
	}

	for want := int64(1); want <= 3; want++ {
		op := incr()
		checkOutcome(t, op, loadgen.OK)
		if op.Number != want {
			t.Errorf("INCR returned %d, want %d", op.Number, want)
		}
	}

	checkOutcome(t, submitAndWait(target, loadgen.Set, "k", "a", 5*time.Second), loadgen.OK)
	for _, c := range []struct {
		old, value string
		want       bool
	}{{"a", "b", true}, {"a", "c", false}, {"b", "c", true}} {
		op := cas(c.old, c.value)
		checkOutcome(t, op, loadgen.OK)
		if op.Swapped != c.want {
			t.Errorf("CAS from %s to %s: got Swapped = %v, want %v", c.old, c.value, op.Swapped, c.want)
		}
	}

	checkOutcome(t, submitOpAndWait(target, &loadgen.Op{Kind: loadgen.Incr, Key: []byte("k")}, 5*time.Second),
		loadgen.Failed)
}

// An INCR or CAS that gets no reply may have been applied. Its outcome is Unknown, and it is not resent.
func TestIncrAndCASAreNotResent(t *testing.T) {
	for _, kind := range []loadgen.OpKind{loadgen.Incr, loadgen.CAS} {
		server := startServer(t)
		var requestCount atomic.Int64
		server.Answer(func(r resptest.Request) []byte {
			if string(r.Args[0]) != "k" { // a probe
				return nil
			}
			requestCount.Add(1)
			return []byte{}
		})

		target := startTarget(t, Options{Addrs: []string{server.Addr()}, Clock: clock.New()})
		waitReady(t, target)
		op := submitOpAndWait(target, &loadgen.Op{
			Kind:  kind,
			Key:   []byte("k"),
			Old:   []byte("a"),
			Value: []byte("b"),
		}, 150*time.Millisecond)

		checkOutcome(t, op, loadgen.Unknown)
		if n := requestCount.Load(); n != 1 || op.Attempts != 1 {
			t.Errorf("%v: the server received %d requests and the client made %d attempts, want 1 each", kind, n, op.Attempts)
		}
	}
}
