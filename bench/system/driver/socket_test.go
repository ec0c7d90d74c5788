package driver

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
)

// send sends one request. An error is marked as refused (product.IsRefused) if the request certainly had no effect.
func send(ctx context.Context, c Client, r Request) (reply Reply, err error) {
	err = c.With(ctx, nil, func(sender Sender) (err error) {
		reply, err = sender.Send(ctx, r)
		return err
	})
	return reply, err
}

// serveTLS starts an HTTPS server. It returns the server, and client options that trust the server's certificate.
func serveTLS(t *testing.T, handler http.HandlerFunc) (*httptest.Server, Options) {
	s := httptest.NewTLSServer(handler)
	t.Cleanup(s.Close)
	clientTLS := &tls.Config{RootCAs: s.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs}
	return s, Options{Address: s.Listener.Addr().String(), TLS: clientTLS, Usage: new(Usage)}
}

func TestTotalHTTPReplySizeIsBounded(t *testing.T) {
	_, o := serveTLS(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a read error shows up as a failure in the client
		_, _ = w.Write(body)
	})
	c := NewHTTP(o)
	defer func() { _ = c.Close() }()

	echo := func(n int) error {
		_, err := send(t.Context(), c, Request{Method: "PUT", Path: "/", Body: strings.Repeat("x", n)})
		return err
	}
	if err := echo(2 * smallReplyBytes); err != nil {
		t.Fatal(err)
	}

	o.Usage.replies.Add(repliesBytesMax)
	if smallErr, err := echo(1), echo(2*smallReplyBytes); smallErr != nil || !errors.Is(err, syscall.ENOMEM) ||
		product.IsRefused(err) {
		t.Errorf("at the size limit: got %v for a small reply and %v for a large reply, "+
			"want nil and an ENOMEM that is not marked as refused", smallErr, err)
	}
}

// The server accepts the connection only after the first request has timed out. The TLS handshake must continue after
// that timeout, so that the next request can use the connection.
func TestRESPOverTLSWithASlowHandshake(t *testing.T) {
	httpsServer, o := serveTLS(t, nil)
	listener, err := tls.Listen("tcp", "127.0.0.1:0", httpsServer.TLS)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()

	o.Address = listener.Addr().String()
	o.User = "user"
	o.Password = "password"
	c := NewRESP(o)
	ping := Request{Args: []string{"PING"}}
	defer func() { _ = c.Close() }()

	shortCtx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	if _, err := send(shortCtx, c, ping); !product.IsRefused(err) {
		t.Fatalf("before the handshake: got %v, want an error that is marked as refused", err)
	}

	var logins atomic.Int64
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			for in := bufio.NewReader(conn); err == nil; {
				var command Reply
				if command, err = readRESP(in, new(Usage)); len(command.Items) == 3 && command.Items[2] == "password" {
					logins.Add(1)
				}
				_, _ = io.WriteString(conn, "+OK\r\n") // after a write error, the next read fails too
			}
			_ = conn.Close()
		}
	}()
	if reply, err := send(t.Context(), c, ping); err != nil || reply.Body != "OK" || logins.Load() != 1 {
		t.Errorf("got reply %+v, error %v and %d logins; want OK, no error and 1 login", reply, err, logins.Load())
	}

	_ = c.Close()
	o.TLS = &tls.Config{}
	c = NewRESP(o)
	if _, err := send(t.Context(), c, ping); !product.IsRefused(err) ||
		!errors.As(err, new(*tls.CertificateVerificationError)) {
		t.Errorf("unknown certificate authority: got %v, want a certificate verification error that is marked as refused",
			err)
	}
}

func TestHandshakeTimeoutIsLargerOfRequestTimeoutAndMinimum(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for timeout, want := range map[time.Duration]time.Duration{time.Second: handshakeMin, time.Hour: time.Hour} {
			began := time.Now()
			handshakeCtx, cancel := handshakeContext(t.Context(), began.Add(timeout))
			<-handshakeCtx.Done()
			if time.Since(began) != want {
				t.Errorf("timeout %v: the handshake expired after %v, want %v", timeout, time.Since(began), want)
			}
			cancel()
		}
	})
}
