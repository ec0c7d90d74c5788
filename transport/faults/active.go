package faults

import (
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/internal/jitter"
	"github.com/raftmark/raftmark/raft"
)

// packetBytes is the assumed payload of a TCP packet, used to model packet loss.
const packetBytes = 1448

// QueueDelayMax is the maximum time that a datagram queues under a bandwidth limit. Beyond it, the datagram is dropped.
const QueueDelayMax = 100 * time.Millisecond

// burst is the maximum idle time for which a bandwidth-limited link accumulates credit, as in a token bucket.
const burst = 5 * time.Millisecond

// lossesMax limits the consecutive losses of one packet.
const lossesMax = 6

// link identifies one directed link of this node, and its lane if known.
type link struct {
	peer      raft.NodeID // raft.None if unknown
	direction Direction   // Out or In
	lane      string
}

// stream selects the link's random numbers.
func (l link) stream() uint64 {
	way := uint64(1)
	if l.direction == In {
		way = 2
	}
	for _, b := range []byte(l.lane) {
		way = way<<8 ^ way>>56 ^ uint64(b)
	}
	return uint64(l.peer)<<3 ^ way
}

// active is an installed rule and its state.
type active struct {
	Rule
	seed    uint64
	added   time.Time
	removed chan struct{} // closed when the rule is removed

	hits   atomic.Int64
	healed atomic.Bool

	mu   sync.Mutex
	rngs map[link]*rand.Rand
	free map[link]time.Time // time at which each link finishes transmitting; shared by all lanes
}

func newActive(r Rule, seed, number uint64) *active {
	a := &active{Rule: r, seed: r.Seed, added: time.Now(), removed: make(chan struct{})}
	if a.seed == 0 {
		a.seed = rand.NewPCG(seed, number).Uint64()
	}
	if r.Action != Cut {
		a.rngs = map[link]*rand.Rand{}
		a.free = map[link]time.Time{}
	}
	return a
}

func (a *active) covers(at link) bool {
	return (a.Peer == raft.None || a.Peer == at.peer) && (a.Direction == Both || a.Direction == at.direction) &&
		(a.Lane == "" || a.Lane == at.lane)
}

// rng returns the link's random number generator. a.mu must be held.
func (a *active) rng(at link) *rand.Rand {
	r := a.rngs[at]
	if r == nil {
		r = rand.New(rand.NewPCG(a.seed, at.stream()))
		a.rngs[at] = r
	}
	return r
}

// delayed returns when data that leaves at the given time has passed the delays of all rules.
func (rs *rules) delayed(at link, left time.Time) time.Time {
	for _, a := range rs.list {
		if a.Action == Delay && a.covers(at) {
			path := link{peer: at.peer, direction: at.direction} // all lanes take the same path
			offset := jitter.Offset(a.seed^path.stream(), left.Sub(a.added), time.Duration(a.Jitter))
			left = left.Add(time.Duration(a.Delay) + offset)
		}
	}
	return left
}

// lost reports whether a datagram is lost.
func (a *active) lost(at link) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.rng(at).Float64() < a.Probability
}

// lostOf simulates packet loss for a write of n bytes. It returns whether any packet before the last one is lost, and
// the number of times that the last packet is lost.
func (a *active) lostOf(at link, n int) (some bool, last int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	rng := a.rng(at)
	if followed := (n - 1) / packetBytes; followed > 0 {
		some = rng.Float64() < -math.Expm1(float64(followed)*math.Log1p(-a.Probability))
	}
	for last < lossesMax && rng.Float64() < a.Probability {
		last++
	}
	return some, last
}

// queued reserves bandwidth for n bytes and returns the time at which the last byte is transmitted. If that is later
// than now+limit, it reserves nothing and returns false.
func (a *active) queued(at link, n int, now time.Time, limit time.Duration) (through time.Time, ok bool) {
	at.lane = ""
	a.mu.Lock()
	defer a.mu.Unlock()

	free := a.free[at]
	if idle := now.Add(-burst); free.Before(idle) {
		free = idle
	}
	free = free.Add(time.Duration(float64(n) / float64(a.Bandwidth) * float64(time.Second)))
	if free.Sub(now) > limit {
		return free, false
	}
	a.free[at] = free

	if free.Before(now) {
		return now, true
	}
	return free, true
}

// fit reports whether any rule matches the link.
func (rs *rules) fit(at link) bool {
	return slices.ContainsFunc(rs.list, func(a *active) bool { return a.covers(at) })
}

// cut reports whether the link is cut now.
func (rs *rules) cut(at link) bool {
	return slices.ContainsFunc(rs.list, func(a *active) bool {
		return a.Action == Cut && !a.healed.Load() && a.covers(at)
	})
}

// delivery describes when data on a connection arrives, provided that the link is not cut.
type delivery struct {
	due time.Time
	// lost is set if the last packet was lost, in which case the due time includes the retransmission timeout. The field
	// again is set if the retransmission was lost too. If it was not, a later packet triggers a fast retransmit, which
	// moves the due time to one round trip after that packet's arrival.
	lost, again bool
	roundTrip   time.Duration
	removals    uint64 // value of rules.removals when the delivery was scheduled
}

// schedule applies the rules to n bytes sent on a connection at time now, and returns when they will be delivered.
func (rs *rules) schedule(at link, n int, now time.Time) delivery {
	p := delivery{due: now, removals: rs.removals}
	late := time.Duration(0)
	some := false
	for _, a := range rs.list {
		if !a.covers(at) {
			continue
		}

		switch a.Action {
		case Cut:
			if a.healed.Load() {
				continue
			}
		case Delay:
			p.roundTrip += 2 * time.Duration(a.Delay)
		case Drop:
			followed, last := a.lostOf(at, n)
			if !followed && last == 0 {
				continue
			}
			some = some || followed
			p.lost = p.lost || last > 0
			p.again = p.again || last > 1
			late += time.Duration(a.Retransmit) * (1<<last - 1)
		case Bandwidth:
			if through, _ := a.queued(at, n, now, math.MaxInt64); through.After(p.due) {
				p.due = through
			}
		}

		a.hits.Add(1)
	}

	if some {
		late += p.roundTrip
	}

	p.due = rs.delayed(at, p.due).Add(late)
	return p
}

// scheduleDatagram applies the rules to a datagram of n bytes sent at now. It returns the delay, or false for a drop.
func (rs *rules) scheduleDatagram(at link, n int, now time.Time) (hold time.Duration, pass bool) {
	queued := time.Duration(0)
	for _, a := range rs.list {
		if !a.covers(at) {
			continue
		}

		lost := false
		switch a.Action {
		case Cut:
			if a.healed.Load() {
				continue
			}
			lost = true
		case Delay: // follows all queues
		case Drop:
			if !a.lost(at) {
				continue
			}
			lost = true
		case Bandwidth:
			through, ok := a.queued(at, n, now, QueueDelayMax)
			lost = !ok
			queued = max(queued, through.Sub(now))
		}

		a.hits.Add(1)
		if lost {
			return 0, false
		}
	}

	return rs.delayed(at, now.Add(queued)).Sub(now), true
}
