package resptest

import (
	"errors"
	"fmt"
	"net"
	"sync"
)

// listener accepts connections until it is closed, and then resets them.
type listener struct {
	net  net.Listener
	work sync.WaitGroup

	mu     sync.Mutex
	socks  map[net.Conn]struct{}
	closed bool
}

// listen listens on addr, and calls serve in a new goroutine for each connection.
func (l *listener) listen(addr string, serve func(net.Conn)) (err error) {
	if l.net, err = net.Listen("tcp", addr); err != nil {
		return fmt.Errorf("listen on %s: %w", addr, err)
	}
	l.socks = map[net.Conn]struct{}{}
	l.work.Go(func() { l.accept(serve) })
	return nil
}

// Addr returns the address to connect to.
func (l *listener) Addr() string { return l.net.Addr().String() }

func (l *listener) accept(serve func(net.Conn)) {
	for {
		sock, err := l.net.Accept()
		if err != nil {
			return
		}

		l.mu.Lock()
		if l.closed {
			l.mu.Unlock()
			_ = sock.Close()
			return
		}

		l.socks[sock] = struct{}{}
		l.mu.Unlock()

		l.work.Go(func() {
			serve(sock)
			_ = sock.Close()
			l.mu.Lock()
			delete(l.socks, sock)
			l.mu.Unlock()
		})
	}
}

// Close resets all connections and stops listening, which simulates a process crash.
func (l *listener) Close() error {
	l.mu.Lock()
	l.closed = true
	for sock := range l.socks {
		if tcp, ok := sock.(*net.TCPConn); ok {
			_ = tcp.SetLinger(0) // send RST instead of FIN
		}
		_ = sock.Close()
	}
	l.mu.Unlock()

	err := l.net.Close()
	l.work.Wait()
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}
