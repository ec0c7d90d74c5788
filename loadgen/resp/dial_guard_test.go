package resp_test

import (
	"context"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/loadgen/resp"
)

// undialable is not on loopback. Its port is out of range, so no packet leaves this host even if a guard is broken.
const undialable = "192.0.2.1:99999"

// serveConnections calls serve for each connection to the address that it returns.
func serveConnections(t *testing.T, serve func(net.Conn)) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })

	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				serve(conn)
			}()
		}
	}()
	return listener.Addr().String()
}

func TestPasswordNeedsTLSOrConsentOutsideLoopback(t *testing.T) {
	for _, allow := range []bool{false, true} {
		o := resp.Options{Addrs: []string{undialable}, Password: "pw", AllowPlaintext: allow}
		if err := o.WithDefaults().Validate(); errors.Is(err, access.ErrPlaintext) == allow {
			t.Errorf("AllowPlaintext = %v: Validate returns %v", allow, err)
		}
		if _, err := resp.NewServer(undialable, o).Role(t.Context()); errors.Is(err, access.ErrPlaintext) == allow {
			t.Errorf("AllowPlaintext = %v: Role returns %v", allow, err)
		}
	}
}

func TestPasswordDoesNotFollowARedirectOutOfLoopback(t *testing.T) {
	follower := serveConnections(t, func(conn net.Conn) {
		for requests := redcon.NewReader(conn); ; {
			if _, err := requests.ReadCommand(); err != nil {
				return
			}
			_, _ = conn.Write(redcon.AppendError(nil, "MOVED 0 "+undialable))
		}
	})

	target, err := resp.New(resp.Options{Addrs: []string{follower}, Password: "pw"})
	if err != nil {
		t.Fatal(err)
	}
	defer target.Close()

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := target.WaitReady(ctx); !errors.Is(err, access.ErrPlaintext) || ctx.Err() != nil {
		t.Errorf("got %v, want ErrPlaintext at once", err)
	}
}

func TestPortOfAnotherServiceIsNotRedialed(t *testing.T) {
	var accepted atomic.Int64
	sshd := serveConnections(t, func(conn net.Conn) {
		accepted.Add(1)
		_, _ = io.WriteString(conn, "SSH-2.0-mock\r\n")
		_, _ = io.Copy(io.Discard, conn)
	})

	target, err := resp.New(resp.Options{Addrs: []string{sshd}, Conns: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer target.Close()
	poll.Until(t, "the target connects", func() bool { return accepted.Load() > 0 })

	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond) // ten times the maximum backoff
	defer cancel()
	if err := target.WaitReady(ctx); err == nil || accepted.Load() != 1 {
		t.Errorf("got %v after %d connections, want an error after one", err, accepted.Load())
	}
}
