package driver

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/loadgen/firstcontact"
)

const (
	// connectTimeout limits one TCP connection attempt, so that a request to an unreachable host is retried, possibly on
	// another node. It does not cover TLS or authentication.
	connectTimeout = time.Second
	// handshakeMin is the minimum timeout for TLS and authentication; see handshakeContext.
	handshakeMin = 10 * time.Second

	// headerBytesMax limits the size of a reply's headers.
	headerBytesMax = 1 << 20
	// replyBytesMax limits the size of a reply. It is large enough for the largest workload value after encoding.
	replyBytesMax = 64 << 20
	// repliesBytesMax limits the total size of the replies that the clients of a Usage are reading. Replies up to
	// smallReplyBytes count, but are never rejected.
	repliesBytesMax, smallReplyBytes = 256 << 20, 16 << 10

	// descriptorsReserved is the maximum number of file descriptors that the load leaves for results, fault commands and
	// the first essentialConns connections of each client.
	descriptorsReserved, essentialConns = 256, 4
)

var (
	errReplyTooLarge   = fmt.Errorf("the reply is longer than the maximum of %d MiB", replyBytesMax>>20)
	errRepliesTooLarge = fmt.Errorf("the replies in flight exceed %d MiB: %w", repliesBytesMax>>20, syscall.ENOMEM)
)

// Usage counts the sockets and the reply memory of the clients that share it, and limits their first connections.
type Usage struct {
	sockets, replies atomic.Int64
	ballast          atomic.Pointer[heapBallast] // nil without a gRPC client
	spacing          spacing                     // of the HTTP requests
	gate             firstcontact.Gate
}

// replySize accounts for the memory of one reply while it is being read.
type replySize struct {
	usage *Usage
	bytes atomic.Int64
}

// add counts n more bytes, and returns an error if the reply exceeds a limit.
func (r *replySize) add(n int) error {
	n = min(n, replyBytesMax+1) // a declared length must not overflow the counters
	switch own, all := r.bytes.Add(int64(n)), r.usage.replies.Add(int64(n)); {
	case own > replyBytesMax:
		return errReplyTooLarge
	case own > smallReplyBytes && all > repliesBytesMax:
		return errRepliesTooLarge
	}
	return nil
}

func (r *replySize) release() { r.usage.replies.Add(-r.bytes.Swap(0)) }

// handshakeContext returns the context for opening a connection for a request. It has the request's deadline, or
// handshakeMin if that is later. A short query, such as the poll of a node's role, thus leaves a connection for the
// next query, even if the handshake outlasts it.
func handshakeContext(open context.Context, deadline time.Time) (context.Context, context.CancelFunc) {
	if !deadline.IsZero() {
		return context.WithTimeout(open, max(time.Until(deadline), handshakeMin))
	}
	return context.WithCancel(open)
}

// socket is a TCP connection that counts against the process's descriptor limit.
type socket struct {
	net.Conn
	usage  *Usage
	raw    syscall.RawConn
	closed atomic.Bool
}

// dial connects to the server of o. rank is the number of other connections that the client is using.
func (o Options) dial(ctx context.Context, protocol firstcontact.Protocol, rank int) (*socket, error) {
	if o.TLS != nil {
		protocol = firstcontact.TLS
	}

	u := o.Usage
	var limit syscall.Rlimit
	if rank >= essentialConns && syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) == nil &&
		uint64(u.sockets.Load()) >= limit.Cur-min(limit.Cur/4, descriptorsReserved) {
		return nil, fmt.Errorf("connect to %s: %w (ulimit -n is %d)", o.Address, syscall.EMFILE, limit.Cur)
	}
	u.sockets.Add(1)
	conn, err := u.gate.Dial(ctx, &net.Dialer{Timeout: connectTimeout, Control: o.Control}, o.Address, protocol)
	if err != nil {
		u.sockets.Add(-1)
		return nil, err
	}
	raw, _ := conn.(syscall.Conn).SyscallConn() // fails only for a nil connection
	return &socket{Conn: conn, usage: u, raw: raw}, nil
}

// idle reports whether the socket is open and has nothing to read. It asks the kernel, because after a stall of this
// process, the connection's reader may not have noticed yet that the server closed it.
func (s *socket) idle() (idle bool) {
	_ = s.raw.Control(func(fd uintptr) { // fails if the socket is closed
		_, _, err := syscall.Recvfrom(int(fd), make([]byte, 1), syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
		idle = errors.Is(err, syscall.EAGAIN)
	})
	return idle
}

// tryWrite returns the number of bytes that the socket accepts without waiting. A later Write meets any error again.
func (s *socket) tryWrite(data []byte) (n int) {
	_ = s.raw.Control(func(fd uintptr) { n, _ = syscall.Write(int(fd), data) })
	return max(0, n)
}

func (s *socket) Close() error {
	if !s.closed.Swap(true) {
		defer s.usage.sockets.Add(-1)
	}
	return s.Conn.Close()
}
