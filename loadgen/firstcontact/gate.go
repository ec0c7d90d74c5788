package firstcontact

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"syscall"
	"time"
)

const (
	// The pauses allow three connections in ten minutes. By default, fail2ban bans an address at five.
	pauseMin    = 2 * time.Second
	pauseGrowth = 20
	pauseMax    = 15 * time.Minute

	// bannerWithin is the time after which a silent server counts as slow. Services such as sshd send a banner at once.
	bannerWithin = time.Second
)

// Protocol lists the bytes with which a server's first message can begin.
type Protocol string

// The protocols of the clients. With TLS, the protocol inside does not matter.
const (
	RESP  Protocol = "+-:$*_"
	HTTP  Protocol = "H"
	HTTP2 Protocol = "\x00"     // the length of a SETTINGS frame
	TLS   Protocol = "\x15\x16" // an alert or a handshake record
)

// ErrOtherProtocol means that a [Gate] has not connected, because it is pausing.
var ErrOtherProtocol = errors.New("the port speaks another protocol")

// Gate opens TCP connections. The zero value is ready for use, also by several goroutines.
type Gate struct {
	mu      sync.Mutex
	servers map[string]*server // by address
}

// server is the state of one address.
type server struct {
	cleared  bool   // connections need no trial
	trial    *trial // nil unless one is in progress
	pause    time.Duration
	resumeAt time.Time
	refusal  error // applies until resumeAt
}

// Control prepares a socket before it connects; see [net.Dialer].
type Control = func(network, address string, socket syscall.RawConn) error

// Dial connects to address. It waits while another connection is on trial. The result implements [syscall.Conn].
func (g *Gate) Dial(ctx context.Context, dialer *net.Dialer, address string, p Protocol) (net.Conn, error) {
	t, err := g.admit(ctx, address)
	if err != nil {
		return nil, err
	}

	conn, err := dialer.DialContext(ctx, "tcp", address)
	switch {
	case t == nil:
		return conn, err
	case err != nil && ctx.Err() != nil: // says nothing about the server
		t.finish(func() {})
		return nil, err
	case err != nil:
		t.finish(func() { t.dialErr = err })
		return nil, err
	}

	t.TCPConn = conn.(*net.TCPConn)
	t.protocol = p
	time.AfterFunc(bannerWithin, func() { t.finish(func() { t.server.cleared = true }) })
	return t, nil
}

// admit waits until the caller may connect. It returns the caller's trial, or nil if the server needs none.
func (g *Gate) admit(ctx context.Context, address string) (*trial, error) {
	for {
		t, own, err := g.currentTrial(address)
		if t == nil || own {
			return t, err
		}

		select {
		case <-ctx.Done():
			return nil, &net.OpError{Op: "dial", Net: "tcp", Err: ctx.Err()}
		case <-t.done:
		}
		if t.dialErr != nil { // otherwise, the callers would time out on an unreachable host one after another
			return nil, t.dialErr
		}
	}
}

// currentTrial returns the trial of an address, and whether this call has begun it.
func (g *Gate) currentTrial(address string) (t *trial, own bool, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()

	if g.servers == nil {
		g.servers = map[string]*server{}
	}
	s := g.servers[address]
	if s == nil {
		s = new(server)
		g.servers[address] = s
	}

	switch {
	case s.cleared:
		return nil, false, nil
	case time.Now().Before(s.resumeAt):
		return nil, false, s.refusal
	case s.trial != nil:
		return s.trial, false, nil
	}
	s.trial = &trial{mu: &g.mu, server: s, done: make(chan struct{})}
	return s.trial, true, nil
}

// trial is a connection whose first byte decides whether others may follow.
type trial struct {
	*net.TCPConn
	protocol  Protocol
	firstRead sync.Once

	mu      *sync.Mutex // the gate's
	server  *server
	done    chan struct{}
	dialErr error // set before done is closed
}

// finish records the outcome and wakes the waiting callers, unless the trial has finished already.
func (t *trial) finish(record func()) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.server.trial == t {
		record()
		t.server.trial = nil
		close(t.done)
	}
}

// Read implements [net.Conn].
func (t *trial) Read(b []byte) (int, error) {
	n, err := t.TCPConn.Read(b)
	if n > 0 {
		t.firstRead.Do(func() { t.judge(b[:n]) })
	}
	return n, err
}

// judge clears or pauses the server. A banner that arrives after bannerWithin still pauses it.
func (t *trial) judge(first []byte) {
	s := t.server
	t.mu.Lock()
	s.cleared = strings.IndexByte(string(t.protocol), first[0]) >= 0
	if !s.cleared {
		s.pause = min(max(pauseGrowth*s.pause, pauseMin), pauseMax)
		s.resumeAt = time.Now().Add(s.pause)
		s.refusal = &net.OpError{Op: "dial", Net: "tcp", Addr: t.RemoteAddr(), Err: fmt.Errorf(
			"%w (it sent %.24q): check its number, and whether it uses TLS", ErrOtherProtocol, first)}
	}
	t.mu.Unlock()

	t.finish(func() {})
}

// Close implements [net.Conn].
func (t *trial) Close() error {
	t.finish(func() {})
	return t.TCPConn.Close()
}
