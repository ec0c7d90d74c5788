package handshake

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func oneSlot() *Limiter { return &Limiter{slots: make(chan struct{}, 1)} }

// accept returns a limited connection whose client has sent the given text, and does not read.
func accept(t *testing.T, l *Limiter, sent string) *Conn {
	client, server := net.Pipe()
	t.Cleanup(func() { _ = client.Close() })
	if sent != "" {
		go func() { _, _ = io.WriteString(client, sent) }()
	}
	return l.Limit(server)
}

// startRead reads one byte in the background, and returns once that has succeeded, failed or blocked.
func startRead(c *Conn) <-chan error {
	result := make(chan error, 1)
	go func() {
		_, err := c.Read(make([]byte, 1))
		result <- err
	}()
	synctest.Wait()
	return result
}

func TestSlotIsHeldOnlyWhileComputing(t *testing.T) {
	for name, stopComputing := range map[string]func(*Conn){
		"waits for its client": func(c *Conn) { _, _ = c.Read(make([]byte, 1)) },
		"blocks in a write":    func(c *Conn) { _, _ = c.Write([]byte("x")) },
		"is done":              (*Conn).Done,
		"is closed":            func(c *Conn) { _ = c.Close() },
	} {
		synctest.Test(t, func(t *testing.T) {
			l := oneSlot()
			startRead(accept(t, l, "")) // a silent connection

			first := accept(t, l, "x")
			if len(startRead(first)) == 0 {
				t.Fatal("a silent connection holds the slot")
			}
			second := startRead(accept(t, l, "x"))
			if len(second) > 0 {
				t.Fatal("two handshakes compute with one slot")
			}

			go stopComputing(first)
			synctest.Wait()
			if len(second) == 0 {
				t.Errorf("a handshake that %s holds the slot", name)
			}
		})
	}
}

func TestWaitForASlotEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := oneSlot()
		startRead(accept(t, l, "x"))

		late := accept(t, l, "x")
		_ = late.SetDeadline(time.Now().Add(time.Second))
		if err := <-startRead(late); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("after the deadline: got %v, want ErrDeadlineExceeded", err)
		}

		closed := accept(t, l, "x")
		result := startRead(closed)
		_ = closed.Close()
		if err := <-result; !errors.Is(err, net.ErrClosed) {
			t.Errorf("after Close: got %v, want ErrClosed", err)
		}

		established := accept(t, l, "x")
		established.Done()
		if err := <-startRead(established); err != nil {
			t.Errorf("after the handshake: got %v, want data without a slot", err)
		}
	})
}

// talkative is a connection whose reads never block.
type talkative struct{ net.Conn }

func (talkative) Read(b []byte) (int, error) { return len(b), nil }

func TestBurstLetsOtherGoroutinesRun(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const burst = 200

	l := NewLimiter()
	var computed atomic.Int64
	var handshakes sync.WaitGroup
	for range burst {
		handshakes.Go(func() {
			c := l.Limit(talkative{})
			_, _ = c.Read(make([]byte, 1))
			computed.Add(1)
			c.Done()
		})
	}

	var rounds []int64 // the handshakes that computed between two turns of this goroutine
	for before := int64(0); before < burst; {
		runtime.Gosched()
		now := computed.Load()
		rounds = append(rounds, now-before)
		before = now
	}

	handshakes.Wait()

	if len(rounds) < burst/4 {
		t.Errorf("got %d turns with up to %d handshakes, want at least %d", len(rounds), slices.Max(rounds), burst/4)
	}
}

func TestPacedHandshakeWaitsForASlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := oneSlot()
		computing := accept(t, l, "x")
		startRead(computing)

		var answered atomic.Bool
		config := l.Pace(&tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
			answered.Store(true)
			return nil, net.ErrClosed
		}})
		client, server := net.Pipe()
		defer client.Close()

		go func() { _ = tls.Client(client, &tls.Config{ServerName: "node"}).Handshake() }()
		go func() { _ = tls.Server(server, config).Handshake() }()

		synctest.Wait()
		if answered.Load() {
			t.Error("the handshake did not wait for a slot")
		}

		computing.Done()
		synctest.Wait()
		if !answered.Load() || len(l.slots) > 0 {
			t.Errorf("got answered = %v and %d held slots, want true and 0", answered.Load(), len(l.slots))
		}
	})
}

func TestHTTPHandlersHoldNoSlot(t *testing.T) {
	certified := httptest.NewTLSServer(nil) // supplies a certificate, and a client that trusts it
	defer certified.Close()

	server := httptest.NewUnstartedServer(nil)
	accepted := make(chan *Conn, 1)
	server.Config.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		accepted <- conn.(*tls.Conn).NetConn().(*Conn)
		return ctx
	}
	server.Config.Handler = http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		if held := len((<-accepted).limiter.slots); held > 0 {
			t.Errorf("got %d held slots in the handler, want 0", held)
		}
	})

	server.Listener = NewLimiter().ForHTTP(server.Config, server.Listener, certified.TLS)
	server.Start()
	defer server.Close()

	// Without a body, package http would start to read in the background, which releases the slot too.
	reply, err := certified.Client().Post("https://"+server.Listener.Addr().String(), "", strings.NewReader("body"))
	if err != nil {
		t.Fatal(err)
	}

	_ = reply.Body.Close()
	if len(accepted) > 0 {
		t.Error("the handler did not run")
	}
}
