package connpool

import (
	"slices"
	"time"
)

// SpreadRateMax is the rate of an open loop, in requests per second, up to which a pool grows to avoid pipelining. It
// lies between the rates that benchmarks commonly use, so that a load does not alternate between the two modes.
const SpreadRateMax = 4500

const (
	// The schedule is fast while it is more than burstMax requests ahead of SpreadRateMax. A pause counts for at most
	// pauseMax requests, so that a load that takes turns with others keeps its mode.
	burstMax, pauseMax = 64, 16
	// In a fast schedule, batchRequests consecutive requests use the same connection, so that few system calls carry
	// them and their replies.
	batchRequests = 32
	// activeRequests is the number of requests for which a connection stays reserved for a class that is not used.
	activeRequests = 1 << 14
	// candidatesMax bounds the search for a short pipeline.
	candidatesMax = 8
	// A growing pool keeps a quarter of its connections idle or opening, within these bounds.
	sparesMin, sparesMax = 2, 32
	// growthPause follows a connection that could not be opened, for example at the server's connection limit.
	growthPause = time.Second
)

// class separates the requests that must not wait for each other.
type class uint8

const (
	reads class = iota
	writes
)

func classOf(r Request) class {
	if r.Writes {
		return writes
	}
	return reads
}

func (c class) other() class { return 1 - c }

// Request describes what a connection is needed for.
type Request struct {
	Writes bool
	// Probe is set if the request is not part of the load, and so reserves no connection for its class.
	Probe bool
	// Scheduled is set in an open loop. Due is then the request's intended start.
	Scheduled bool
	Due       time.Duration
}

// Slot is a usable connection in a pool.
type Slot[C any] struct {
	Conn C
	// Unwritten is set by the caller while the connection has requests that the next write to its socket will carry.
	Unwritten bool

	depth int
	class class // valid if depth > 0
	index int   // in the busy list of that class
}

// Depth returns the number of requests in flight on the connection.
func (s *Slot[C]) Depth() int { return s.depth }

// group holds the connections that have requests of one class in flight.
type group[C any] struct {
	busy        []*Slot[C]
	latest      *Slot[C] // took the latest request; nil unless it is in busy
	run         int      // consecutive requests that latest has taken
	next        int      // where the search for a short pipeline continues
	activeUntil uint64   // compared with Pool.requests
}

// mode selects the connections that a request may use.
type mode uint8

const (
	spread   mode = iota // all, and the pool may grow
	balanced             // Size.Min, with pipelines of equal depth
	batched              // Size.Min, which take turns
)

// Pool assigns requests to connections.
type Pool[C any] struct {
	size   Size
	idle   []*Slot[C] // the most recently used is last
	groups [2]group[C]

	conns    int // usable, opening or reconnecting
	inflight int
	requests uint64
	mode     mode          // of the latest request
	due      time.Duration // the maximum of Request.Due
	ahead    time.Duration // how far the schedule is ahead of SpreadRateMax
	growAt   time.Duration // when the pool may grow again
}

// New returns an empty pool. All fields of size must be positive. The caller opens the first size.Min connections.
func New[C any](size Size) *Pool[C] { return &Pool[C]{size: size, conns: size.Min} }

// Add makes a connection usable.
func (p *Pool[C]) Add(conn C) *Slot[C] {
	s := &Slot[C]{Conn: conn}
	p.idle = append(p.idle, s)
	return s
}

// Remove takes a connection and its requests out of the pool.
func (p *Pool[C]) Remove(s *Slot[C]) {
	if s.depth == 0 {
		p.idle = slices.DeleteFunc(p.idle, func(idle *Slot[C]) bool { return idle == s })
		return
	}
	p.inflight -= s.depth
	p.leaveGroup(s)
}

// Busy returns the number of connections with requests in flight.
func (p *Pool[C]) Busy() int { return len(p.groups[reads].busy) + len(p.groups[writes].busy) }

// Usable returns the number of connections that were added and not removed.
func (p *Pool[C]) Usable() int { return p.Busy() + len(p.idle) }

// Grow reports whether the caller should open another connection. If that connection fails, or is closed for good,
// the caller must call Shrink.
func (p *Pool[C]) Grow(now time.Duration) bool {
	spares := min(max(p.conns/4, sparesMin), sparesMax)
	if p.mode != spread || p.conns >= p.size.Max || p.conns-p.Busy() >= spares || now < p.growAt {
		return false
	}
	p.conns++
	return true
}

// Shrink undoes Grow. If the connection was never usable, the pool does not grow for a while.
func (p *Pool[C]) Shrink(now time.Duration, wasUsable bool) {
	p.conns--
	if !wasUsable {
		p.growAt = now + growthPause
	}
}

// Acquire counts a request on a connection, and returns that connection. It returns nil if the pool is full. With
// pipelining, growth does not raise the number of requests that the pool holds.
func (p *Pool[C]) Acquire(r Request) *Slot[C] {
	if p.inflight >= max(p.size.Min*p.size.DepthMax, p.size.Max) {
		return nil
	}

	class := classOf(r)
	p.mode = p.modeOf(r)
	s := p.choose(class)
	if s == nil {
		return nil
	}

	if s.depth == 0 {
		p.idle = p.idle[:len(p.idle)-1]
		p.joinGroup(s, class)
	} else if s.class != class {
		p.leaveGroup(s)
		p.joinGroup(s, class)
	}

	s.depth++
	p.inflight++
	p.requests++

	g := &p.groups[class]
	if g.latest != s {
		g.latest = s
		g.run = 0
	}
	g.run++
	if !r.Probe {
		g.activeUntil = p.requests + activeRequests
	}
	return s
}

// Release ends one request of a connection.
func (p *Pool[C]) Release(s *Slot[C]) {
	s.depth--
	p.inflight--
	if s.depth == 0 {
		p.leaveGroup(s)
		p.idle = append(p.idle, s)
	}
}

// choose returns the last idle connection, a busy one that is not full, or nil.
func (p *Pool[C]) choose(class class) *Slot[C] {
	var idle *Slot[C]
	if len(p.idle) > 0 {
		idle = p.idle[len(p.idle)-1]
	}
	if p.size.DepthMax == 1 {
		return idle
	}

	own := &p.groups[class]
	latestFits := own.latest != nil && own.latest.depth < p.size.DepthMax
	if latestFits && p.mode == batched && own.run < batchRequests {
		return own.latest
	}

	connsMax := p.size.Min
	if p.mode == spread {
		connsMax = p.conns
	}
	if idle != nil && p.Busy() < connsMax && !p.reservedFor(class.other()) {
		return idle
	}

	if latestFits && own.latest.Unwritten && own.latest.depth < p.inflight/p.Busy() {
		return own.latest // this saves a system call
	}
	if s := own.shortest(connsMax, p.size.DepthMax); s != nil {
		return s
	}
	if idle != nil {
		return idle
	}
	return p.groups[class.other()].shortest(p.conns, p.size.DepthMax)
}

// reservedFor reports whether the class needs the only idle connection for its next request.
func (p *Pool[C]) reservedFor(class class) bool {
	g := &p.groups[class]
	return len(p.idle) == 1 && len(g.busy) == 0 && p.requests < g.activeUntil
}

// modeOf adds a request to the estimate of the rate, and returns its mode. The mode depends only on the schedule, and
// never on the replies, so that all servers in a comparison get the same.
func (p *Pool[C]) modeOf(r Request) mode {
	const interval = time.Second / SpreadRateMax

	if p.size.DepthMax == 1 {
		return spread
	}
	if !r.Scheduled || p.size.Max <= p.size.Min {
		return balanced
	}

	if r.Due > p.due { // otherwise it is a retry, or it was overtaken
		p.ahead += interval - min(r.Due-p.due, pauseMax*interval)
		p.ahead = min(max(p.ahead, 0), 4*burstMax*interval)
		p.due = r.Due
	}
	if p.ahead > burstMax*interval {
		return batched
	}
	return spread
}

// shortest returns the shortest of the next few pipelines among the first connsMax, or nil if all of those are full.
func (g *group[C]) shortest(connsMax, depthMax int) (best *Slot[C]) {
	conns := min(len(g.busy), connsMax)
	for i := range conns {
		if i >= candidatesMax && best != nil {
			break
		}
		g.next++
		if g.next >= conns {
			g.next = 0
		}
		if s := g.busy[g.next]; s.depth < depthMax {
			best = s
			depthMax = s.depth
		}
	}

	return best
}

func (p *Pool[C]) joinGroup(s *Slot[C], class class) {
	g := &p.groups[class]
	s.class = class
	s.index = len(g.busy)
	g.busy = append(g.busy, s)
}

func (p *Pool[C]) leaveGroup(s *Slot[C]) {
	g := &p.groups[s.class]
	last := g.busy[len(g.busy)-1]
	last.index = s.index
	g.busy[s.index] = last
	g.busy = g.busy[:len(g.busy)-1]

	if g.latest == s {
		g.latest = nil
	}
}
