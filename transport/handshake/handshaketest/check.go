package handshaketest

import (
	"crypto/tls"
	"net"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/transport/handshake"
)

// Dial makes one connection to the port, with verify as its [tls.Config.VerifyConnection]. If the port's handshake
// timeout can expire during the test, Dial must also exchange a request, to show that the connection is still open.
type Dial func(verify func(tls.ConnectionState) error) error

// Check fails the test unless the port's handshakes wait for a slot of the idle limiter, and clients that fall silent
// during their handshake delay no others.
func Check(t *testing.T, limiter *handshake.Limiter, dial Dial) {
	t.Helper()
	var clients sync.WaitGroup
	defer clients.Wait()
	resume := make(chan struct{})
	defer close(resume)

	silent := limiter.Free() + 1
	release := occupy(t, limiter)
	defer release()

	var answered atomic.Int64
	for range silent {
		clients.Go(func() {
			err := dial(func(tls.ConnectionState) error {
				answered.Add(1)
				<-resume
				return nil
			})
			if err != nil {
				t.Errorf("a client that was silent for a while: %v", err)
			}
		})
	}

	poll.Until(t, "all handshakes wait for a slot", func() bool {
		return limiter.Waiting() == silent || answered.Load() > 0
	})
	if got := answered.Load(); got > 0 {
		t.Fatalf("the port answered %d handshakes without a free slot, want 0", got)
	}

	release()
	poll.Until(t, "the port answers more silent clients than it has slots", func() bool {
		return int(answered.Load()) == silent
	})
	if err := dial(func(tls.ConnectionState) error { return nil }); err != nil {
		t.Errorf("a client behind %d silent ones: %v", silent, err)
	}
}

// occupy takes all free slots, as handshakes that compute do. The caller may call release more than once.
func occupy(t *testing.T, limiter *handshake.Limiter) (release func()) {
	t.Helper()
	var computing []*handshake.Conn
	for range limiter.Free() {
		conn := limiter.Limit(readyConn{})
		if _, err := conn.Read(make([]byte, 1)); err != nil {
			t.Fatal(err)
		}
		computing = append(computing, conn)
	}

	return func() {
		for _, conn := range computing {
			conn.Done()
		}
	}
}

// readyConn is a connection whose reads never block.
type readyConn struct{ net.Conn }

func (readyConn) Read(b []byte) (int, error) { return len(b), nil }
