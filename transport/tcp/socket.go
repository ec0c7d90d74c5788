package tcp

import (
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/faults"
	"github.com/raftmark/raftmark/transport/internal/silence"
	"github.com/raftmark/raftmark/transport/link"
)

// sockets are those of one transport, and what was counted at those that are closed.
type sockets struct {
	sends, receives         atomic.Uint64
	sendBytes, receiveBytes atomic.Uint64

	mu     sync.Mutex
	open   map[*socket]struct{}
	closed segments
}

// segments is what the kernel counts of a connection.
type segments struct{ sent, received, again uint64 }

func (s *segments) add(more segments) {
	s.sent += more.sent
	s.received += more.received
	s.again += more.again
}

// metrics asks the kernel about each open connection.
func (s *sockets) metrics() transport.SocketMetrics {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := s.closed
	for open := range s.open {
		all.add(segmentsOf(open.raw))
	}
	return transport.SocketMetrics{
		Sends: s.sends.Load(), SendBytes: s.sendBytes.Load(), SendSegments: all.sent,
		Receives: s.receives.Load(), ReceiveBytes: s.receiveBytes.Load(), ReceiveSegments: all.received,
		Retransmits: all.again,
	}
}

// socket is the connection below TLS, dialed or accepted, and counts what passes.
type socket struct {
	net.Conn // raw, or what stands between it and this node
	raw      *net.TCPConn
	all      *sockets
	once     sync.Once
	heard    atomic.Uint64 // bytes
}

// openSocket makes a socket of a connection; conn is raw, or what stands before it.
func (t *Transport) openSocket(raw *net.TCPConn, conn net.Conn) *socket {
	s := &socket{Conn: conn, raw: raw, all: &t.sockets}
	s.all.mu.Lock()
	defer s.all.mu.Unlock()
	if s.all.open == nil {
		s.all.open = map[*socket]struct{}{}
	}
	s.all.open[s] = struct{}{}
	return s
}

// listen ends the connection when nothing is heard for Options.DeadPeerTimeout, and returns how to stop that.
func (t *Transport) listen(s *socket) (stop func()) {
	return silence.Watch(t.options.DeadPeerTimeout, t.options.RoundTripMax, silence.Looks, s.heard.Load, func() {
		t.node.Refuse(link.ErrSilent, s.RemoteAddr().String())
		_ = s.Close()
	})
}

// greeted ends the bounds of the greeting. From then on the kernel gives up on what nobody acknowledges for as long as
// a peer may be silent.
func (t *Transport) greeted(conn net.Conn, raw *socket) error {
	if err := setUserTimeout(raw.raw, t.options.DeadPeerTimeout); err != nil {
		return fmt.Errorf("set TCP_USER_TIMEOUT: %w", err)
	}
	return conn.SetDeadline(time.Time{})
}

func (s *socket) Read(p []byte) (int, error) {
	n, err := s.Conn.Read(p)
	s.heard.Add(uint64(n))
	s.all.receives.Add(1)
	s.all.receiveBytes.Add(uint64(n))
	return n, err
}

// hungUp reports whether the peer has closed the connection, and nothing that it sent is left to be read.
func (s *socket) hungUp() bool {
	raw, err := s.raw.SyscallConn()
	if err != nil {
		return true
	}
	var b [1]byte
	n, failed := 0, error(nil)
	if err := raw.Control(func(fd uintptr) {
		n, _, failed = unix.Recvfrom(int(fd), b[:], unix.MSG_PEEK|unix.MSG_DONTWAIT)
	}); err != nil {
		return true
	}
	if failed != nil {
		return !errors.Is(failed, unix.EAGAIN)
	}
	return n == 0
}

func (s *socket) Write(p []byte) (int, error) {
	n, err := s.Conn.Write(p)
	s.all.sends.Add(1)
	s.all.sendBytes.Add(uint64(n))
	return n, err
}

// writeBuffers writes all of b, with one writev where nothing stands between.
func (s *socket) writeBuffers(b *net.Buffers) (int64, error) {
	n, err := faults.WriteBuffers(s.Conn, b)
	s.all.sends.Add(1)
	s.all.sendBytes.Add(uint64(n))
	return n, err
}

// abort closes the connection of an attempt that was given up, and has the kernel forget what it has not delivered: a
// greeting that it repeats, when the network is whole again, would take the place of the connection made since.
func (s *socket) abort() error {
	_ = s.raw.SetLinger(0) // fails when it is closed
	return s.Close()
}

// Close implements net.Conn. What the kernel counted is kept.
func (s *socket) Close() error {
	s.once.Do(func() {
		last := segmentsOf(s.raw)
		s.all.mu.Lock()
		defer s.all.mu.Unlock()
		delete(s.all.open, s)
		s.all.closed.add(last)
	})
	return s.Conn.Close()
}
