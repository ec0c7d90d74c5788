package quic

import (
	"context"
	"net"
	"sync"
	"time"

	quicgo "github.com/quic-go/quic-go"

	"github.com/raftmark/raftmark/transport/internal/link"
)

const (
	// unvalidatedMax limits the pending handshakes from unvalidated addresses, and thus the slots that spoofed addresses
	// can occupy. Above the limit, a dialer must first answer a QUIC Retry. This adds a round trip for the dialer, but
	// needs no memory on this node.
	unvalidatedMax = 12
	// unvalidatedPerSecond and unvalidatedBurst rate-limit new handshakes from unvalidated addresses.
	unvalidatedPerSecond, unvalidatedBurst = 64, 32
)

// retryLimiter is a token bucket that decides when to require address validation.
type retryLimiter struct {
	mu          sync.Mutex
	tokens      float64
	at          time.Time
	unvalidated int // pending handshakes from unvalidated addresses
	retries     uint64
}

// needsRetry reports whether the next handshake must validate its address.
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

// Retries returns the number of handshakes that required address validation.
func (t *Transport) Retries() uint64 {
	t.retryLimiter.mu.Lock()
	defer t.retryLimiter.mu.Unlock()
	return t.retryLimiter.retries
}

// verifySource is called by quic-go for each Initial packet without a token.
func (t *Transport) verifySource(net.Addr) bool { return t.retryLimiter.needsRetry(time.Now()) }

// connSlot counts a connection against the limits, from its first packet until it closes.
type connSlot struct {
	retryLimiter *retryLimiter

	mu          sync.Mutex
	visit       *link.Visit
	unvalidated bool // set while a handshake from an unvalidated address is pending
}

func (g *connSlot) handshakeDone() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.visit.HandshakeDone()
	g.validated()
}

func (g *connSlot) leave() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.visit.Leave()
	g.validated()
}

// validated stops counting the connection as unvalidated. g.mu must be held.
func (g *connSlot) validated() {
	if g.unvalidated {
		g.unvalidated = false
		g.retryLimiter.change(-1)
	}
}

type connSlotKey struct{}

// enter is called by quic-go before it allocates state for a new connection. ctx is done when the connection closes.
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

// connSlotOf returns the slot of an inbound connection.
func connSlotOf(conn *quicgo.Conn) *connSlot {
	g, _ := conn.Context().Value(connSlotKey{}).(*connSlot)
	return g
}
