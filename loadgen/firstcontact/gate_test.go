package firstcontact

import (
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// serve returns the address of a server that sends text on each connection and closes it, and its connection count.
func serve(t *testing.T, text string) (string, *atomic.Int64) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })

	accepted := new(atomic.Int64)
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			accepted.Add(1)
			_, _ = io.WriteString(conn, text)
			_ = conn.Close()
		}
	}()
	return listener.Addr().String(), accepted
}

// exchange connects, and reads until the server closes the connection.
func exchange(t *testing.T, g *Gate, address string) error {
	conn, err := g.Dial(t.Context(), &net.Dialer{Timeout: time.Minute}, address, RESP)
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = io.ReadAll(conn)
	return err
}

func TestOnlyAnotherProtocolLimitsConnections(t *testing.T) {
	const clients = 20
	for text, limited := range map[string]bool{"SSH-2.0-mock\r\n": true, "-LOADING\r\n": false, "": false} {
		address, accepted := serve(t, text)
		var g Gate
		var all sync.WaitGroup
		began := time.Now()
		for range clients {
			all.Go(func() {
				if err := exchange(t, &g, address); err != nil && (!limited || !errors.Is(err, ErrOtherProtocol)) {
					t.Errorf("%q: %v", text, err)
				}
			})
		}
		all.Wait()

		want := int64(clients)
		if limited {
			want = 1
		}
		stalled := limited && time.Since(began) >= bannerWithin
		if got := accepted.Load(); got != want && !stalled {
			t.Errorf("%q: got %d connections, want %d", text, got, want)
		}
	}
}

func TestPausesStayBelowABan(t *testing.T) {
	address, _ := serve(t, "SSH-2.0-mock\r\n")
	var g Gate
	var total time.Duration
	for range 3 {
		if err := exchange(t, &g, address); err != nil {
			t.Fatal(err)
		}

		g.mu.Lock()
		total += g.servers[address].pause
		g.servers[address].resumeAt = time.Time{}
		g.mu.Unlock()
	}
	if total < 10*time.Minute {
		t.Errorf("the fourth connection follows after %v, want at least ten minutes", total)
	}
}

func TestRefusedConnectionsCauseNoPause(t *testing.T) {
	var g Gate
	for range 5 {
		if err := exchange(t, &g, "127.0.0.1:0"); !errors.Is(err, syscall.ECONNREFUSED) &&
			!errors.Is(err, syscall.EADDRNOTAVAIL) {
			t.Fatalf("got %v, want the kernel's refusal", err)
		}
	}
}

func TestSilentServerGetsMoreConnections(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()

	var g Gate
	for range 3 {
		conn, err := g.Dial(t.Context(), &net.Dialer{Timeout: time.Minute}, listener.Addr().String(), HTTP)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
	}
}
