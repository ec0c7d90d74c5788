package link

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// Dial makes one attempt to connect a lane to peer, including the handshake. It must honor ctx, Options.DialTimeout and
// Options.HandshakeTimeout.
type Dial func(ctx context.Context, peer *Peer, lane transport.Lane) (Outgoing, error)

// Outgoing is an established outbound connection for one lane. Write is called from a single goroutine; the other
// methods are safe for concurrent use.
type Outgoing interface {
	// Write sends one or more messages in order and returns the frame size. The connection is closed after an error.
	Write(messages []raft.Message) (bytes int, err error)
	// Done is closed when the connection broke or was closed.
	Done() <-chan struct{}
	// Incarnation returns the peer's incarnation.
	Incarnation() uint64
	// Close closes the connection and interrupts a pending Write. It blocks only briefly, and is idempotent.
	Close() error
}

// Prober is an Outgoing that needs keep-alives. It must be written to at least twice per Options.DeadPeerTimeout, so
// that the peer knows that this node is alive.
type Prober interface {
	// Probe writes a keep-alive. It is called by the goroutine that calls Write.
	Probe() error
}

// IntervalProber is a Prober that selects a shorter interval between its keep-alives.
type IntervalProber interface {
	Prober
	ProbeInterval() time.Duration
}

// Node holds the transport-independent state of the local node.
type Node struct {
	options transport.Options // immutable after Start; the current peers are in the members field
	dial    Dial
	reach   func(address string) error

	ctx    context.Context
	cancel context.CancelFunc
	work   sync.WaitGroup

	// Set by Start, then immutable.
	started atomic.Bool
	deliver func(raft.Message)
	hint    func(id raft.NodeID, up bool)

	members members
	limiter connLimiter

	mu     sync.Mutex // guards closed and calls to work.Go; last in the lock order
	closed bool

	// instance is a random number that identifies this process's transport.
	instance uint64

	counters     counters
	refusalLog   [transport.RefusalCount]logTimes
	refusedByLog [transport.RefusalCount]logTimes
	duplicateLog logTimes

	// lastRejected is the last time that any peer refused this node because of its disk ID or incarnation.
	lastRejected atomic.Pointer[time.Time]
}

// NewNode validates the options and returns a node that connects with dial. The reach callback is called with the
// address that an unconfigured peer advertises, and must return an error if the transport cannot dial that address.
func NewNode(options transport.Options, dial Dial, reach func(address string) error) (*Node, error) {
	options = options.WithDefaults()
	if options.Incarnation == 0 {
		options.Incarnation = uint64(time.Now().UnixNano())
	}
	if err := options.Validate(); err != nil {
		return nil, fmt.Errorf("transport options: %w", err)
	}
	n := &Node{options: options, dial: dial, reach: reach, instance: rand.Uint64()}
	n.members.addresses = options.Peers
	n.limiter.expect(options.Peers)
	n.options.Peers = nil
	n.ctx, n.cancel = context.WithCancel(context.Background())
	return n, nil
}

// Listens sets the listen address, which is the default for Options.Advertise. Call it before Start.
func (n *Node) Listens(address string) {
	if n.options.Advertise == "" {
		n.options.Advertise = address
	}
}

// Options returns the effective options.
func (n *Node) Options() transport.Options {
	n.members.mu.Lock()
	defer n.members.mu.Unlock()
	options := n.options
	options.Peers = maps.Clone(n.members.addresses)
	return options
}

// Context returns a context that is canceled at shutdown.
func (n *Node) Context() context.Context { return n.ctx }

// Start creates the peers and starts dialing them.
func (n *Node) Start(deliver func(raft.Message), hint func(id raft.NodeID, up bool)) error {
	n.members.mu.Lock()
	defer n.members.mu.Unlock()

	switch {
	case n.ctx.Err() != nil:
		return fmt.Errorf("start transport: %w", raft.ErrClosed)
	case n.started.Load():
		return fmt.Errorf("start transport: %w", transport.ErrStarted)
	case deliver == nil || hint == nil:
		return errors.New("start transport: deliver and peer must not be nil")
	}

	n.deliver = deliver
	n.hint = hint
	n.started.Store(true)
	n.updatePeerTable()
	return nil
}

// Go runs f in a goroutine that Wait waits for. After shutdown, it returns false without running f.
func (n *Node) Go(f func()) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closed {
		return false
	}
	n.work.Go(f)
	return true
}

// Send queues m for m.To.
func (n *Node) Send(m raft.Message) bool {
	if !n.started.Load() {
		return n.Dropped(transport.DropClosed, 1)
	}

	peer := n.Peer(m.To)
	if peer == nil {
		return n.Dropped(transport.DropUnknownPeer, 1)
	}

	size := wire.SizeBound(&m)
	if size > n.options.FrameBytesMax-wire.HeaderBytes {
		return n.Dropped(transport.DropTooLarge, 1)
	}
	if reason, ok := peer.senders[transport.LaneOf(m.Kind)].queue.Put(&m, size); !ok {
		if reason == transport.DropClosed {
			reason = n.dropWhenGone()
		}
		return n.Dropped(reason, 1)
	}

	return true
}

// dropWhenGone returns the drop reason for a stopped peer: the node was shut down, or the peer was removed.
func (n *Node) dropWhenGone() transport.Drop {
	if n.ctx.Err() != nil {
		return transport.DropClosed
	}
	return transport.DropUnknownPeer
}

// Dropped counts messages that were not sent. It always returns false, for use as the result of Send.
func (n *Node) Dropped(reason transport.Drop, messages int) bool {
	n.counters.drops[reason].Add(uint64(messages))
	return false
}

// Shutdown stops the node without waiting for its goroutines. It reports whether this was the first call.
func (n *Node) Shutdown() bool {
	n.mu.Lock()
	first := !n.closed
	n.closed = true
	n.mu.Unlock()
	if !first {
		return false
	}
	n.cancel()
	n.members.mu.Lock()
	defer n.members.mu.Unlock()
	for _, p := range n.members.load() {
		p.stop()
	}
	return true
}

// Wait blocks until all goroutines of the node have exited.
func (n *Node) Wait() { n.work.Wait() }

// Refuse counts err if it is a refusal by this node, and logs it with a rate limit. It counts ErrSilent as a dead peer.
func (n *Node) Refuse(err error, remote string) {
	if errors.Is(err, ErrSilent) {
		n.counters.deadPeers.Add(1)
	}
	reason := transport.OwnReasonOf(err)
	if reason == transport.RefusedNone || reason >= transport.RefusalCount {
		return
	}
	n.counters.refusals[reason].Add(1)
	if n.refusalLog[reason].due() {
		n.options.Logger.Warn("connection refused", "node", n.options.Self, "remote", remote, "err", err)
	}
}

// RefusedBy counts a peer's refusal of this node, logs it with a rate limit, and returns it as an error.
func (n *Node) RefusedBy(peer raft.NodeID, reason transport.Refusal) error {
	err := fmt.Errorf("peer %d: %w", peer, &transport.RefusedError{Reason: reason, Detail: reason.Advice(), ByPeer: true})
	if reason >= transport.RefusalCount {
		reason = transport.RefusedNone // unknown reason, sent by a newer version
	}
	n.rejected(peer, reason) // call this first, so that it is done when TimesRefused changes
	n.counters.refusedBy[reason].Add(1)
	if n.refusedByLog[reason].due() {
		n.options.Logger.Warn("connection refused by peer", "node", n.options.Self, "err", err)
	}
	return err
}

// refusalLogInterval is the minimum time between log lines for one refusal reason.
const refusalLogInterval = 5 * time.Second

// logTimes rate-limits a log message. It holds the Unix time in nanoseconds at which the message was last logged.
type logTimes struct{ last atomic.Int64 }

// due reports whether it is time to log again, and if so records the current time.
func (l *logTimes) due() bool {
	now := time.Now().UnixNano()
	last := l.last.Load()
	return (last == 0 || now-last > int64(refusalLogInterval)) && l.last.CompareAndSwap(last, now)
}

// backoff computes the exponential backoff between dial attempts.
type backoff struct {
	minimum, maximum, next time.Duration
}

// pause returns the next delay, randomly reduced by up to 20% so that nodes do not dial in lockstep.
func (b *backoff) pause() time.Duration {
	nominal := max(b.next, b.minimum)
	b.next = min(2*nominal, b.maximum)
	return nominal - time.Duration(rand.Int64N(int64(nominal)/5+1))
}

func (b *backoff) reset() { b.next = 0 }
