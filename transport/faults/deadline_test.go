package faults

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/internal/poll"
)

// wantIdle fails the test if this process uses significant CPU time in each of ten intervals.
func wantIdle(t *testing.T, label string) {
	t.Helper()
	const window, busyThreshold = 50 * time.Millisecond, 10 * time.Millisecond
	minCPUTime := time.Hour
	for range 10 {
		begin := cpuTime(t)
		time.Sleep(window)
		minCPUTime = min(minCPUTime, cpuTime(t)-begin)
		if minCPUTime < busyThreshold {
			return
		}
	}
	t.Errorf("%s: busy loop: at least %v of CPU time in every %v", label, minCPUTime, window)
}

func cpuTime(t *testing.T) time.Duration {
	t.Helper()
	var usage unix.Rusage
	if err := unix.Getrusage(unix.RUSAGE_SELF, &usage); err != nil {
		t.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// A long cut holds written data beyond the write deadline. The expired deadline must not cause a busy loop.
func TestHeldWritesDoNotSpinAfterDeadline(t *testing.T) {
	l := newLinks(t)
	conn, peer := connPair(t, l)
	mustAdd(t, l, Rule{Direction: Out, Action: Cut})
	write(t, conn, "held")
	if err := conn.SetWriteDeadline(time.Now().Add(-time.Second)); err != nil {
		t.Fatal(err)
	}
	wantIdle(t, "open connection")
	if err := conn.Close(); err != nil { // the socket stays open until the cut heals
		t.Fatal(err)
	}
	wantIdle(t, "closed connection")
	l.Clear("")
	wantRead(t, peer, "held")
}

// An expired read deadline must not cause a busy loop while the buffer of held inbound data is full.
func TestHeldReadsDoNotSpinAfterDeadline(t *testing.T) {
	l := newLinks(t)
	conn, peer := connPair(t, l)
	mustAdd(t, l, Rule{Direction: In, Action: Cut})
	writeErr := make(chan error, 1)
	go func() { _, err := peer.Write(make([]byte, 2*HeldBytesMax)); writeErr <- err }()
	if err := conn.SetReadDeadline(time.Now().Add(quietPeriod)); err != nil {
		t.Fatal(err)
	}
	if n, err := conn.Read(make([]byte, 1)); n != 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("Read = %d, %v; want 0 and a timeout", n, err)
	}

	inbound := &asConn(t, conn).in
	poll.Until(t, "the buffer is full", func() bool {
		inbound.mu.Lock()
		defer inbound.mu.Unlock()
		return inbound.bytes+chunkBytes > HeldBytesMax
	})

	wantIdle(t, "full inbound buffer")
	if err := conn.SetReadDeadline(time.Now().Add(waitTimeout)); err != nil {
		t.Fatal(err)
	}

	l.Clear("")
	if n, err := io.ReadFull(conn, make([]byte, 2*HeldBytesMax)); err != nil {
		t.Errorf("after the cut healed: read %d bytes with error %v, want all held data", n, err)
	}
	if err := <-writeErr; err != nil {
		t.Error(err)
	}
}

func asConn(t *testing.T, conn net.Conn) *Conn {
	t.Helper()
	c, ok := conn.(*Conn)
	if !ok {
		t.Fatalf("got %T, want *Conn", conn)
	}
	return c
}
