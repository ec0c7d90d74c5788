package quic

import (
	"context"
	"net"
	"sync"
	"time"

	quicgo "github.com/quic-go/quic-go"

	"github.com/raftmark/raftmark/transport/link"
)

const (
	// unprovenMax is how many handshakes may be under way with addresses that may be forged: beyond, who dials has to
	// show first that packets reach it (Retry), which costs it a round trip and this node no memory. Forged addresses
	// can hold no more places at the door than that.
	unvalidatedMax = 12
	// unprovenPerSecond and unprovenBurst bound how fast such handshakes begin.
	unvalidatedPerSecond, unvalidatedBurst = 64, 32
)

// gauge says when to ask for the proof of an address.
type retryLimiter struct {
	mu          sync.Mutex
	tokens      float64
	at          time.Time
	unvalidated int // handshakes under way
	retries     uint64
}

// doubtful reports whether the next handshake must prove its address.
func (g *retryLimiter) needsRetry(now time.Time) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.at.IsZero() {
		g.tokens = unvalidatedBurst
	} else {
		g.tokens = min(unvalidatedBurst, g.tokens+now.Sub(g.at).Seconds()*unvalidatedPerSecond)
	}
	g.at = now
	if g.tokens < 1 || g.unvalidated >= unvalidatedMax {
		g.retries++
		return true
	}
	g.tokens--
	return false
}

func (g *retryLimiter) change(unvalidated int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.unvalidated += unvalidated
}

// Retries returns how many handshakes were asked for the proof of their address.
func (t *Transport) Retries() uint64 {
	t.retryLimiter.mu.Lock()
	defer t.retryLimiter.mu.Unlock()
	return t.retryLimiter.retries
}

// verifySource is asked by quic-go about each Initial packet without a token.
func (t *Transport) verifySource(net.Addr) bool { return t.retryLimiter.needsRetry(time.Now()) }

// guest is a connection's place at the door, from its first packet to its end.
type connSlot struct {
	retryLimiter *retryLimiter

	mu          sync.Mutex
	visit       *link.Visit
	unvalidated bool // and not greeted
}

func (g *connSlot) greeted() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.visit.Greeted()
	g.validated()
}

func (g *connSlot) leave() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.visit.Leave()
	g.validated()
}

// proven says that the address is not in doubt any more. g.mu is held.
func (g *connSlot) validated() {
	if g.unvalidated {
		g.unvalidated = false
		g.retryLimiter.change(-1)
	}
}

type connSlotKey struct{}

// enter is asked by quic-go about each new connection, before anything is kept for it: ctx ends when it does.
func (t *Transport) enter(ctx context.Context, info *quicgo.ClientInfo) (context.Context, error) {
	visit, err := t.node.Enter(info.RemoteAddr)
	if err != nil {
		t.node.Refuse(err, info.RemoteAddr.String())
		return nil, err
	}
	g := &connSlot{retryLimiter: &t.retryLimiter, visit: visit, unvalidated: !info.AddrVerified}
	if g.unvalidated {
		t.retryLimiter.change(1)
	}
	context.AfterFunc(ctx, g.leave)
	return context.WithValue(ctx, connSlotKey{}, g), nil
}

// guestOf returns the guest of a connection that was accepted.
func connSlotOf(conn *quicgo.Conn) *connSlot {
	g, _ := conn.Context().Value(connSlotKey{}).(*connSlot)
	return g
}
