package faults

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// Links injects faults into one node's links. A nil *Links injects none. It is safe for concurrent use.
type Links struct {
	level Level
	seed  uint64

	// inForce holds the active rules. It is nil if there are none.
	inForce atomic.Pointer[rules]

	mu       sync.Mutex
	closed   bool
	added    uint64 // total number of rules added
	removals uint64
	parked   map[*Conn]struct{}
	flaps    sync.WaitGroup
}

// rules is an immutable, ordered set of active rules.
type rules struct {
	list []*active
	// changed is closed when this set is replaced, or when a flapping cut in it changes state.
	changed chan struct{}
	// removals counts rule removals. Data that was buffered before the latest removal is no longer delayed.
	removals uint64
}

// ErrClosed is returned by Add after Close.
var ErrClosed = errors.New("link faults closed")

// New returns a Links without rules. All randomness derives from seed.
func New(level Level, seed uint64) *Links {
	return &Links{level: level, seed: seed, parked: map[*Conn]struct{}{}}
}

// Level returns the level at which the rules apply.
func (l *Links) Level() Level { return l.level }

// Validate applies the level's defaults to rules and returns all validation errors, each with its rule's index.
func Validate(level Level, rules []Rule) error {
	var errs []error
	if len(rules) > RulesMax {
		errs = append(errs, fmt.Errorf("rules: %d, want at most %d", len(rules), RulesMax))
	}
	for i, r := range rules {
		if err := r.WithDefaults(level).Validate(level); err != nil {
			errs = append(errs, fmt.Errorf("rules[%d].%w", i, err))
		}
	}
	return errors.Join(errs...)
}

// Add atomically appends rules to the active ones. On error, it adds none.
func (l *Links) Add(added ...Rule) error {
	if err := Validate(l.level, added); err != nil {
		return err
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	if l.closed {
		return ErrClosed
	}

	now := l.list()
	if n := len(now) + len(added); n > RulesMax {
		return fmt.Errorf("rules: %d including the active ones, want at most %d", n, RulesMax)
	}

	next := slices.Clone(now)
	for _, r := range added {
		l.added++
		a := newActive(r.WithDefaults(l.level), l.seed, l.added)
		next = append(next, a)
		if r.FlapMax > 0 {
			l.flaps.Go(func() { l.flap(a) })
		}
	}

	l.replace(next)
	return nil
}

// Clear removes the rules with the given name, or all rules if name is empty, and returns the number removed. Delayed
// data is released unless another rule cuts its link.
func (l *Links) Clear(name string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.clear(name)
}

func (l *Links) clear(name string) int {
	now := l.list()
	next := slices.DeleteFunc(slices.Clone(now), func(a *active) bool { return name == "" || a.Name == name })
	for _, a := range now {
		if !slices.Contains(next, a) {
			close(a.removed)
		}
	}
	if len(next) != len(now) {
		l.removals++
		l.replace(next)
	}
	return len(now) - len(next)
}

// Close removes all rules, rejects new ones, and waits for the flapping goroutines to exit.
func (l *Links) Close() error {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	l.closed = true
	l.clear("")
	l.mu.Unlock()
	l.flaps.Wait()
	return nil
}

// Rules returns the active rules and their state, in order.
func (l *Links) Rules() []RuleState {
	states := []RuleState{}
	if l == nil {
		return states
	}
	if now := l.inForce.Load(); now != nil {
		for _, a := range now.list {
			states = append(states, RuleState{Rule: a.Rule, Level: l.level, Hits: a.hits.Load(), Healed: a.healed.Load()})
		}
	}
	return states
}

func (l *Links) list() []*active {
	if now := l.inForce.Load(); now != nil {
		return now.list
	}
	return nil
}

// replace installs next as the active rules and wakes all waiters. l.mu must be held.
func (l *Links) replace(next []*active) {
	before := l.inForce.Load()
	if len(next) == 0 {
		l.inForce.Store(nil)
	} else {
		l.inForce.Store(&rules{list: next, changed: make(chan struct{}), removals: l.removals})
	}
	if before != nil {
		close(before.changed)
	}

	for c := range l.parked {
		if !l.isCut(c.link(Out)) {
			delete(l.parked, c)
			go func() { _ = c.end() }()
		}
	}
}

// park defers closing c while its outbound link is cut. It returns false if the caller must close c now.
func (l *Links) park(c *Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed || len(l.parked) >= parkedMax || !l.isCut(c.link(Out)) {
		return false
	}
	l.parked[c] = struct{}{}
	return true
}

// parkedMax limits the number of connections whose close is deferred.
const parkedMax = 1024

// Active reports whether there are rules.
func (l *Links) Active() bool { return l != nil && l.inForce.Load() != nil }

// Datagram applies the rules to a datagram to or from peer, which is raft.None if unknown. The caller must drop the
// datagram if pass is false, and otherwise delay it by the returned duration.
func (l *Links) Datagram(peer raft.NodeID, outgoing bool, size int) (hold time.Duration, pass bool) {
	rs := l.inForce.Load()
	if rs == nil {
		return 0, true
	}
	at := link{peer: peer, direction: In}
	if outgoing {
		at.direction = Out
	}
	return rs.scheduleDatagram(at, size, time.Now())
}

// isCut reports whether a link is cut now.
func (l *Links) isCut(at link) bool {
	now := l.inForce.Load()
	return now != nil && now.cut(at)
}

// flap alternately heals and cuts the link until the rule is removed.
func (l *Links) flap(a *active) {
	random := rand.New(rand.NewPCG(a.seed, 0))
	span := int64(a.FlapMax-a.FlapMin) + 1
	timer := time.NewTimer(0)
	defer timer.Stop()

	for {
		timer.Reset(time.Duration(int64(a.FlapMin) + random.Int64N(span)))
		select {
		case <-a.removed:
			return
		case <-timer.C:
		}
		l.mu.Lock()
		if now := l.list(); slices.Contains(now, a) {
			a.healed.Store(!a.healed.Load())
			l.replace(now)
		}
		l.mu.Unlock()
	}
}
