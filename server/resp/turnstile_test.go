package resp

import (
	"io"
	"net"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
)

// floodedConn never blocks, until all connections together have delivered their bytes.
type floodedConn struct {
	net.Conn
	left *atomic.Int64
}

func (c floodedConn) Read(p []byte) (int, error) {
	if c.left.Add(-int64(len(p))) < 0 {
		return 0, io.EOF
	}
	return len(p), nil
}

func TestBusyReadersLetOtherGoroutinesRun(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const conns, total = 100, 1 << 30

	var left atomic.Int64
	left.Store(total)
	turns := newTurnstile()
	var readers sync.WaitGroup
	for range conns {
		r := &flushingReader{c: &Conn{net: floodedConn{left: &left}, turns: turns}}
		readers.Go(func() { _, _ = io.Copy(io.Discard, r) })
	}

	var rounds []int64 // the bytes that were read between two turns of this goroutine
	for before := int64(total); before > 0; {
		runtime.Gosched()
		now := left.Load()
		rounds = append(rounds, before-now)
		before = now
	}

	readers.Wait()

	slices.Sort(rounds)
	if got, want := rounds[len(rounds)*9/10], int64(2*turnsMax*turnBytes); got > want {
		t.Errorf("got a p90 of %d bytes between two turns, want at most %d", got, want)
	}
}
