package loadgen

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/invariant"
)

// OriginsMax is the maximum number of targets of a [Split].
const OriginsMax = 10

// Splitter is a [Target] that sends from several origins, and sets Op.Origin.
type Splitter interface {
	// OriginOf returns the origin of an open loop's operation. The generator needs it for an operation that it sheds.
	OriginOf(seq uint64) uint8
}

// Split divides a load between targets that reach the same system from different origins, such as regions. In an open
// loop, each origin gets its share of the operations. In a closed loop, it gets its share of the clients, so an origin
// with a lower latency completes more operations.
type Split struct {
	targets  []Target
	batchers []Batcher // the targets that send in batches
	shares   []float64 // they add up to 1

	mu   sync.Mutex
	busy []int // the clients of a closed loop that have an operation in flight, by origin
}

var _ interface {
	Batcher
	Preparer
	Splitter
} = (*Split)(nil)

// NewSplit returns a Split with a positive share for each target. The shares must add up to 1.
func NewSplit(targets []Target, shares []float64) *Split {
	invariant.Check(len(targets) > 0 && len(targets) <= OriginsMax, "%d targets", len(targets))
	invariant.Check(len(shares) == len(targets), "%d shares for %d targets", len(shares), len(targets))

	s := &Split{targets: targets, shares: shares, busy: make([]int, len(targets))}
	for _, target := range targets {
		if batcher, ok := target.(Batcher); ok {
			s.batchers = append(s.batchers, batcher)
		}
	}
	return s
}

// OriginOf implements [Splitter]. The multiples of the golden ratio are evenly spread, so any run of operations has
// nearly exact shares. Unlike with a fixed cycle, so does a sample of every nth operation.
func (s *Split) OriginOf(seq uint64) uint8 {
	const goldenRatio = 0x9e3779b97f4a7c15 // its fractional part, times 2^64
	position := float64(seq*goldenRatio) / (1 << 64)
	for origin, share := range s.shares {
		position -= share
		if position < 0 {
			return uint8(origin)
		}
	}
	return uint8(len(s.shares) - 1) // the sum of the shares was rounded down
}

// Submit implements [Target].
func (s *Split) Submit(op *Op, done func(*Op)) {
	if !op.Closed {
		op.Origin = s.OriginOf(op.Seq)
		s.targets[op.Origin].Submit(op, done)
		return
	}

	op.Origin = s.acquireClient()
	s.targets[op.Origin].Submit(op, func(op *Op) {
		s.releaseClient(op.Origin)
		done(op)
	})
}

// acquireClient returns the origin that is next in line for a client, by the Sainte-Laguë method. While the number of
// clients is constant, that is the origin whose operation has just completed.
func (s *Split) acquireClient() uint8 {
	s.mu.Lock()
	defer s.mu.Unlock()

	claim := func(origin int) float64 { return s.shares[origin] / float64(2*s.busy[origin]+1) }
	next := 0
	for origin := range s.shares {
		if claim(origin) > claim(next) {
			next = origin
		}
	}
	s.busy[next]++
	return uint8(next)
}

func (s *Split) releaseClient(origin uint8) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.busy[origin]--
}

// Hold implements [Batcher].
func (s *Split) Hold() {
	for _, batcher := range s.batchers {
		batcher.Hold()
	}
}

// Flush implements [Batcher].
func (s *Split) Flush() {
	for _, batcher := range s.batchers {
		batcher.Flush()
	}
}

// Reentrant implements [Batcher].
func (s *Split) Reentrant(outer Target) bool {
	return outer == s && len(s.batchers) == len(s.targets) &&
		!slices.ContainsFunc(s.batchers, func(b Batcher) bool { return !b.Reentrant(b) })
}

// SubmitLead implements [Preparer]. It returns the minimum over the targets.
func (s *Split) SubmitLead() time.Duration {
	lead := Forever
	for _, target := range s.targets {
		preparer, ok := target.(Preparer)
		if !ok {
			return 0
		}
		lead = min(lead, preparer.SubmitLead())
	}
	return lead
}

// Close implements [Target].
func (s *Split) Close() error {
	var errs []error
	for _, target := range s.targets {
		errs = append(errs, target.Close())
	}
	return errors.Join(errs...)
}
