package telemetry

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	stageMarksMax = 1 << 15 // ring buffer size per commit stage and follower (1 MiB)
	otherMarksMax = 1 << 12 // ring buffer size of the other series (100 s of samples)
	seriesMax     = 72      // enough for 15 nodes; the marks of further series are dropped
	// idleAfter is how long a recorder stays active after its journal was read.
	idleAfter = time.Minute
	// overlap is how long before the requested time a journal starts. It is needed because a mark is added shortly after
	// its timestamp is taken. The reader drops the duplicates.
	overlap = 100 * time.Millisecond
)

// Recorder keeps the recent measurements ([Mark]) of one process. Its methods are safe for concurrent use.
type Recorder struct {
	node    uint64
	origin  time.Time
	base    time.Duration // the host's clock at origin
	network Network

	active atomic.Bool
	mu     sync.Mutex // guards the rings and since
	rings  []*ring
	since  time.Duration // when the recorder became active

	control  sync.Mutex // guards the fields below
	lastRead time.Duration
	measured []Kind
	closed   bool
	stop     chan struct{}
	sampling sync.WaitGroup
}

type ring struct {
	kind  Kind
	peer  uint64
	marks []Mark // the length is a power of two
	added int
}

// Network provides the cumulative values of a transport's counters.
type Network interface {
	Retransmits() uint64
	Congested() map[uint64]time.Duration // by peer; a value may restart at 0
}

// NewRecorder returns an idle recorder. now is the current time on the host's monotonic clock. network may be nil.
func NewRecorder(node uint64, now time.Duration, network Network) *Recorder {
	return &Recorder{node: node, origin: time.Now(), base: now, network: network, stop: make(chan struct{})}
}

// Active reports whether the recorder is recording marks.
func (r *Recorder) Active() bool { return r != nil && r.active.Load() }

// At converts t to the host's clock.
func (r *Recorder) At(t time.Time) time.Duration {
	if r == nil {
		return 0
	}
	return r.base + t.Sub(r.origin)
}

func (r *Recorder) now() time.Duration { return r.base + time.Since(r.origin) }

// Add records a mark. peer is 0 unless the kind is per follower.
func (r *Recorder) Add(kind Kind, peer uint64, m Mark) {
	if !r.Active() {
		return
	}
	if kind == Wrote && m.Until-m.At >= slowWrite {
		r.Add(SlowWrite, 0, m)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if g := r.ring(kind, peer); g != nil {
		g.marks[g.added&(len(g.marks)-1)] = m
		g.added++
	}
}

// Finished records an activity that began at the given time and ends now.
func (r *Recorder) Finished(kind Kind, began time.Time) {
	if r.Active() {
		r.Add(kind, 0, Mark{At: r.At(began), Until: r.now()})
	}
}

// Flushed records a flush that began at the given time and ends now.
func (r *Recorder) Flushed(began time.Time) {
	if r.Active() {
		r.Add(Compaction, 0, Mark{Term: IsFlush, At: r.At(began), Until: r.now()})
	}
}

func (r *Recorder) ring(kind Kind, peer uint64) *ring {
	for _, g := range r.rings {
		if g.peer == peer && g.kind == kind {
			return g
		}
	}
	if len(r.rings) == seriesMax {
		return nil
	}
	size := otherMarksMax
	if kind.PerBatch() {
		size = stageMarksMax
	}
	r.rings = append(r.rings, &ring{kind: kind, peer: peer, marks: make([]Mark, size)})
	return r.rings[len(r.rings)-1]
}

// IsStage reports whether the kind is a stage of a commit.
func (k Kind) IsStage() bool {
	return slices.Contains([]Kind{Proposed, Held, Sent, Received, Wrote, Acked, Committed, Applied}, k)
}

// PerBatch reports whether the kind has a mark for every batch of writes or reads.
func (k Kind) PerBatch() bool {
	return k.IsStage() || k == Appended || k == ReadConfirmed || k == ReadServed
}

// Journal returns the marks that ended after the given time, and keeps the recorder active for another minute.
func (r *Recorder) Journal(after time.Duration) Journal {
	return r.journal(after, func(k Kind) bool { return k != SlowWrite })
}

// Activities is like [Recorder.Journal], but has only the background activities, pauses and garbage collections. It is
// much cheaper.
func (r *Recorder) Activities(after time.Duration) Journal {
	return r.journal(after, func(k Kind) bool {
		return slices.Contains([]Kind{Compaction, WriteStall, Snapshot, Truncation, View, Pause, SlowWrite, GC}, k)
	})
}

func (r *Recorder) journal(after time.Duration, wanted func(Kind) bool) Journal {
	j := Journal{Node: r.node, Measured: r.activate()}
	r.mu.Lock()
	j.Now = r.now()
	j.From = max(after, r.since)
	rings := slices.Clone(r.rings)
	r.mu.Unlock()

	var proposed, applied []Mark
	for _, g := range rings {
		if !wanted(g.kind) {
			continue
		}

		marks, overwritten := r.copyAfter(g, after-overlap)
		if overwritten && len(marks) > 0 && g.kind.IsStage() {
			j.From = max(j.From, marks[0].Until)
		}
		j.Fill = max(j.Fill, float64(len(marks))/float64(len(g.marks)))
		j.Series = append(j.Series, Series{Kind: g.kind, Peer: g.peer, Marks: marks})

		switch g.kind {
		case Proposed:
			proposed = marks
		case Applied:
			applied = marks
		default:
		}
	}

	slices.SortFunc(j.Series, func(a, b Series) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Peer, b.Peer))
	})
	j.Slowest = slowest(proposed, applied)
	return j
}

// copyAfter returns the marks of g that ended after the given time, and whether some of them were overwritten. It
// copies in chunks, newest first, so that the goroutines that add marks never wait long for the lock.
func (r *Recorder) copyAfter(g *ring, after time.Duration) (marks []Mark, overwritten bool) {
	r.mu.Lock()
	next := g.added - 1
	r.mu.Unlock()

	var chunk [512]Mark
	for n := len(chunk); n == len(chunk); {
		r.mu.Lock()
		for n = 0; n < len(chunk) && next >= max(0, g.added-len(g.marks)); n, next = n+1, next-1 {
			chunk[n] = g.marks[next&(len(g.marks)-1)]
			if chunk[n].Until < after {
				break
			}
		}
		overwritten = next >= 0 && next < g.added-len(g.marks)
		r.mu.Unlock()
		marks = append(marks, chunk[:n]...)
	}

	slices.Reverse(marks)
	return marks, overwritten
}

// activate starts the sampler unless it is running, and returns the counters that it measures.
func (r *Recorder) activate() []Kind {
	r.control.Lock()
	defer r.control.Unlock()
	r.lastRead = r.now()
	if r.closed || r.active.Load() {
		return r.measured
	}
	s := newSampler(r)
	r.measured = s.kinds()
	r.mu.Lock()
	r.since = r.now()
	r.mu.Unlock()
	r.active.Store(true)
	r.sampling.Go(s.run)
	return r.measured
}

// expire makes the recorder idle if its journal has not been read for idleAfter, and reports whether it did.
func (r *Recorder) expire(now time.Duration) bool {
	r.control.Lock()
	defer r.control.Unlock()
	if now-r.lastRead < idleAfter {
		return false
	}
	r.active.Store(false)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rings = nil
	return true
}

// Close stops the recorder and waits for its sampler.
func (r *Recorder) Close() {
	if r == nil {
		return
	}
	r.control.Lock()
	if !r.closed {
		r.closed = true
		r.active.Store(false)
		close(r.stop)
	}
	r.control.Unlock()
	r.sampling.Wait()
}
