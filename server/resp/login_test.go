package resp

import (
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/transport/handshake"
	"github.com/raftmark/raftmark/transport/identity"
)

// loginHandler answers every command with OK, and logs the connection in at LOGIN.
type loginHandler struct{}

func (loginHandler) Serve(c *Conn, args [][]byte) {
	if string(args[0]) == "LOGIN" {
		c.LogIn()
	}
	c.Reply(AppendOK(nil))
}

func serverTLS(t *testing.T) *tls.Config {
	t.Helper()
	authority, err := identity.NewAuthority("test")
	if err != nil {
		t.Fatal(err)
	}
	id, err := authority.Issue(1)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Config{Certificates: []tls.Certificate{*id.Certificate()}, SessionTicketsDisabled: true}
}

func TestLoginTimeout(t *testing.T) {
	for _, c := range []struct {
		options  Options
		request  string
		wantOpen int
	}{
		{Options{}, "PING\r\n", 1},
		{Options{RequireLogin: true}, "LOGIN\r\n", 1},
		{Options{RequireLogin: true}, "PING\r\n", 0},
		{Options{RequireLogin: true}, "*1\r\n$5\r\nLOG", 0},
		{Options{TLS: serverTLS(t)}, "\x16\x03", 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, err := NewServer(nil, loginHandler{}, c.options)
			if err != nil {
				t.Fatal(err)
			}
			client, server := net.Pipe()
			defer client.Close()
			s.start(server)

			_ = client.SetDeadline(time.Now().Add(loginTimeoutDefault + time.Second))
			_, _ = io.WriteString(client, c.request)
			_, _ = io.Copy(io.Discard, client)
			synctest.Wait()
			if open, _, _ := s.Connections(); open != c.wantOpen {
				t.Errorf("%q: %d connections are open after the timeout, want %d", c.request, open, c.wantOpen)
			}
		})
	}
}

func TestRequestsBeforeLoginAreLimited(t *testing.T) {
	pings := strings.Repeat("PING\r\n", 2*anonymousRequestsMax)
	large := "*11\r\n" + strings.Repeat("$1\r\na\r\n", 10) + "$16385\r\n" + strings.Repeat("a", 16385) + "\r\n"
	for requests, want := range map[string]string{
		large:                       "-ERR Protocol error: unauthenticated multibulk length\r\n",
		"*1\r\n$16385\r\n":          "-ERR Protocol error: unauthenticated bulk length\r\n",
		pings:                       strings.Repeat("+OK\r\n", anonymousRequestsMax),
		"LOGIN\r\n" + large + pings: strings.Repeat("+OK\r\n", 2+2*anonymousRequestsMax),
	} {
		_, c, replies := start(t, loginHandler{}, Options{RequireLogin: true, LoginTimeout: time.Hour})
		_, err := io.WriteString(c, requests)
		if err := errors.Join(err, c.(*net.TCPConn).CloseWrite()); err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(replies); string(got) != want {
			t.Errorf("%.20q: got %d bytes %.60q and %v, want %d bytes %.60q", requests, len(got), got, err, len(want), want)
		}
	}
}

// The writer continues in pieces of other sizes, as the goroutine for unread replies does.
func TestTLSWriteContinuesAfterDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clientEnd, serverEnd := net.Pipe()
		server := newTLSConn(handshake.NewLimiter().Limit(serverEnd), serverTLS(t))
		defer server.Close()

		received := make(chan []byte, 1)
		go func() {
			client := tls.Client(clientEnd, &tls.Config{InsecureSkipVerify: true})
			var all bytes.Buffer
			for err := client.Handshake(); err == nil; {
				<-time.After(time.Second)
				_, err = io.CopyN(&all, client, 10_000)
			}
			received <- all.Bytes()
		}()
		if err := server.handshake(); err != nil {
			t.Fatal(err)
		}

		want := make([]byte, 5*writeBatchBytes)
		_, _ = rand.Read(want)
		timeouts := 0
		for rest := want; len(rest) > 0; {
			_ = server.SetWriteDeadline(time.Now().Add(writeNowMax))
			n, err := server.Write(rest[:min(len(rest), 1000<<(timeouts%9))])
			rest = rest[n:]
			if errors.Is(err, os.ErrDeadlineExceeded) {
				timeouts++
			} else if err != nil {
				t.Fatal(err)
			}
		}

		if err := server.CloseWrite(); err != nil {
			t.Fatal(err)
		}
		if got := <-received; !bytes.Equal(got, want) || timeouts == 0 {
			t.Errorf("got %d bytes after %d timeouts, want the %d written ones after some", len(got), timeouts, len(want))
		}
	})
}

func TestTLSHandshakesTakeTurns(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	config := serverTLS(t)

	synctest.Test(t, func(t *testing.T) {
		var computing atomic.Int64
		config.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) {
			defer computing.Add(-1)
			if got := computing.Add(1); got > 1 {
				t.Errorf("%d handshakes compute on one CPU, want 1", got)
			}
			time.Sleep(time.Millisecond)
			return config, nil
		}

		s, silent := startOnPipe(t, loginHandler{}, Options{TLS: config})
		send(t, silent, "\x16\x03")

		began := time.Now()
		var clients sync.WaitGroup
		for range 10 {
			client := tls.Client(dialPipe(t, s), &tls.Config{InsecureSkipVerify: true})
			clients.Go(func() {
				if err := client.Handshake(); err != nil {
					t.Error(err)
				}
			})
		}

		clients.Wait()

		if took := time.Since(began); took != 10*time.Millisecond {
			t.Errorf("10 handshakes of 1 ms and a silent one took %v, want 10 ms", took)
		}
	})
}
