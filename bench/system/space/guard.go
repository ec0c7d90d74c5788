package space

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	// overrunShare is the share of the allowance that may still be written while the caller stops its load. Without it,
	// the last operations would fail, and distort the measurement.
	overrunShare = 0.125

	// A reading costs the server CPU time, so a server is read only every readEvery, and whenever another
	// 1/readsPerAllowance of its allowance has been written. readGap is the minimum time between two readings.
	readEvery, readGap = 5 * time.Second, 20 * time.Millisecond
	readsPerAllowance  = 16
	// readMemoryEvery replaces readEvery for a server whose buffers can fill it without any write.
	readMemoryEvery = time.Second
)

// Options configure a [Guard].
type Options struct {
	Servers []Server
	Loads   []Load
	// Planned is the duration of all loads. If it is known, the error of a stopped load says how much the loads need.
	Planned time.Duration
	// Patience is how long Start waits for a server that accepts no connection, without MaxData. Default: one second.
	Patience time.Duration
	// MaxData is the space in bytes that the loads may take on each server, whatever is free. Default: see the package.
	MaxData int64
}

// Guard watches the space of servers. A nil Guard allows everything. Its methods are safe for concurrent use.
type Guard struct {
	opts   Options
	writes bool // one of the loads does

	open    context.Context // canceled by Close
	cancel  context.CancelFunc
	reading sync.WaitGroup

	stopped context.Context // its cause is the reason why the loads must stop
	stop    context.CancelCauseFunc

	mu      sync.Mutex // also guards the fields of servers
	servers []*watched
	keys    *keySet
	began   time.Time // of the first write
	sent    amount
}

// Start reads the servers, and returns an error if the loads may not fit. The caller must Close the Guard.
func Start(ctx context.Context, o Options) (*Guard, error) {
	g := &Guard{opts: o, writes: slices.ContainsFunc(o.Loads, Load.writes), keys: newKeySet()}
	g.stopped, g.stop = context.WithCancelCause(context.Background())
	g.open, g.cancel = context.WithCancel(context.WithoutCancel(ctx))

	if o.MaxData > 0 {
		o.Patience = 0
	}
	if err := g.admit(ctx, o.Servers, o.Patience); err != nil {
		g.Close()
		return nil, err
	}
	return g, nil
}

// keepReading reads a server until the guard is closed. A reading may fail for a time, as in a fault.
func (g *Guard) keepReading(s *watched) {
	every := readEvery
	if s.InMemory {
		every = readMemoryEvery
	}

	listed := time.Now()
	for await.Pause(g.open, readGap) == nil {
		select {
		case <-g.open.Done():
			return
		case <-s.wake:
		case <-time.After(every):
		}
		g.read(g.open, s)

		if time.Since(listed) >= readEvery {
			g.admitNewReplicas(s)
			listed = time.Now()
		}
	}
}

// Check reads the servers once more, so that Err covers the time since their last readings. Call it after a load.
func (g *Guard) Check(ctx context.Context) {
	if g == nil {
		return
	}

	g.mu.Lock()
	servers := g.servers
	g.mu.Unlock()

	var all sync.WaitGroup
	for _, s := range servers {
		if s.InMemory { // only these evict keys
			all.Go(func() { g.read(ctx, s) })
		}
	}
	all.Wait()
}

// read takes a reading, which may stop the loads.
func (g *Guard) read(ctx context.Context, s *watched) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	r, err := s.Read(ctx)
	if err != nil {
		return
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case s.unread(): // the user has consented to a server that was down at the start
		s.first = r
	case r.Evicted > s.evicted && s.maxData == 0:
		g.stop(fmt.Errorf("%w on %s: the load was stopped, because the server evicted %d keys; write less, or use "+
			"fewer connections (%s)", ErrLimit, s.Address, r.Evicted-s.evicted, override))
	case r.room() < min(0, s.floor()):
		g.stop(fmt.Errorf("%w on %s: the load was stopped, because the server has only %s; write less (%s)",
			ErrLimit, s.Address, r.free(), override))
	case r.room() < s.floor():
		g.stop(g.stoppedError(s, "logs or other data have used up its half of the free space, and left "+r.free()))
	}
	s.evicted = r.Evicted
}

// count adds a write to the estimate, and reports whether it may be sent.
// capped means that it is part of a small total.
func (g *Guard) count(op *loadgen.Op) (allowed, capped bool) {
	bytes := len(op.Key) + len(op.Value)

	g.mu.Lock()
	defer g.mu.Unlock()
	if g.began.IsZero() {
		g.began = time.Now()
	}
	g.sent.add(amount{written: float64(bytes), versions: stored(bytes), live: stored(bytes) * g.keys.add(op.Key)})

	allowed = true
	for _, s := range g.servers {
		if !s.fits(g.sent) {
			if g.Err() == nil {
				g.stop(g.exhausted(s))
			}
			withinOverrun := s.taken(g.sent) <= (1+overrunShare)*s.allowance() && g.sent.written <= s.writtenMax()
			allowed = allowed && withinOverrun
		}
		capped = capped || s.writtenMax() == smallTotal

		if g.sent.versions >= s.readAt {
			s.readAt = g.sent.versions + s.allowance()/readsPerAllowance
			select {
			case s.wake <- struct{}{}:
			default:
			}
		}
	}
	return allowed, capped
}

// refund takes a write that no server has applied out of the total.
func (g *Guard) refund(bytes int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.sent.written -= float64(bytes)
}

// OnStop calls f in its own goroutine when the loads must stop, unless release is called first.
func (g *Guard) OnStop(f func()) (release func() bool) {
	if g == nil {
		return func() bool { return true }
	}
	return context.AfterFunc(g.stopped, f)
}

// Err returns the reason why the loads must stop, or nil.
func (g *Guard) Err() error {
	if g == nil {
		return nil
	}
	return context.Cause(g.stopped)
}

// Close ends the readings.
func (g *Guard) Close() {
	if g == nil {
		return
	}

	g.mu.Lock() // no server is admitted from now on
	g.cancel()
	g.mu.Unlock()
	g.reading.Wait()
}
