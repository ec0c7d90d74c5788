package space

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/loadgen"
)

// ErrLimit is wrapped by the error of a load that was refused or stopped.
var ErrLimit = errors.New("not enough space")

const (
	// A server's reserve is reserveShare of its limit, and at most reserveMax.
	reserveShare, reserveMax = 0.1, 256 << 20
	// freeShare is the share of the free space beyond the reserve that the loads may take by default.
	freeShare = 0.5
	// overrunShare is the share of the allowance that may still be written while the caller stops its load. Without it,
	// the last operations would fail, and distort the measurement.
	overrunShare = 0.125

	// A reading costs the server CPU time, so a server is read only every readEvery, and whenever another
	// 1/readsPerAllowance of its allowance has been written. readGap is the minimum time between two readings.
	readEvery, readGap = 5 * time.Second, 20 * time.Millisecond
	readsPerAllowance  = 16
	// readMemoryEvery replaces readEvery for a server whose buffers can fill it without any write.
	readMemoryEvery = time.Second
	// A first reading that fails is repeated every retryEvery for retryFor.
	retryEvery, retryFor = 200 * time.Millisecond, time.Second

	// extrapolateAfter excludes the first burst of a closed loop, which says nothing about its rate.
	extrapolateAfter = 50 * time.Millisecond
)

// Options configure a [Guard].
type Options struct {
	Servers []Server
	Loads   []Load
	// Planned is the duration of all loads. If it is known, the error of a stopped load says how much the loads need.
	Planned time.Duration
	// MaxData is the space in bytes that the loads may take on each server, whatever is free. Default: see the package.
	MaxData int64
}

// Guard watches the space of servers. A nil Guard allows everything. Its methods are safe for concurrent use.
type Guard struct {
	opts    Options
	servers []*watched
	cancel  context.CancelFunc
	reading sync.WaitGroup

	stopped context.Context // its cause is the reason why the loads must stop
	stop    context.CancelCauseFunc

	mu      sync.Mutex // also guards the fields of servers
	keys    *keySet
	began   time.Time // of the first write
	written float64   // the estimated space of all writes
	created float64   // the part of written that belongs to new keys
}

// watched is a server and the guard's state for it.
type watched struct {
	Server
	wake    chan struct{} // requests a reading
	buffers float64

	first     Reading // zero until the server has reported its space
	failure   error   // of the latest reading
	evicted   int64   // Reading.Evicted of the latest successful reading
	allowance float64 // the space that the loads may take
	readAt    float64 // the value of Guard.written at which the next reading is due
}

// unlimited reports whether the server has no way to report its space. It is then not asked again.
func (s *watched) unlimited() bool { return s.first == Reading{} && errors.Is(s.failure, ErrNoLimit) }

// unread reports whether the server may have a limit that no reading has returned yet.
func (s *watched) unread() bool { return s.first == Reading{} && !s.unlimited() }

// Start reads the servers, and returns an error if the loads may not fit. The caller must Close the Guard.
func Start(ctx context.Context, o Options) (*Guard, error) {
	g := &Guard{opts: o, keys: newKeySet()}
	g.stopped, g.stop = context.WithCancelCause(context.Background())
	writes := slices.ContainsFunc(o.Loads, Load.writes)
	for _, s := range o.Servers {
		if writes || s.InMemory {
			g.servers = append(g.servers, g.watch(s))
		}
	}

	var first sync.WaitGroup
	for _, s := range g.servers {
		first.Go(func() { g.readFirst(ctx, s) })
	}
	first.Wait()
	if err := cmp.Or(ctx.Err(), g.admit()); err != nil {
		return nil, err
	}

	ctx, g.cancel = context.WithCancel(context.WithoutCancel(ctx))
	for _, s := range g.servers {
		g.reading.Go(func() { g.keepReading(ctx, s) })
	}
	return g, nil
}

func (g *Guard) watch(server Server) *watched {
	s := &watched{Server: server, wake: make(chan struct{}, 1), allowance: math.Inf(1)}
	s.Share = cmp.Or(s.Share, 1)
	if g.opts.MaxData > 0 {
		s.allowance = float64(g.opts.MaxData)
	}

	for _, l := range g.opts.Loads {
		if s.InMemory {
			s.buffers = max(s.buffers, l.buffers())
		}
	}
	return s
}

// room returns the free space beyond the reserve, which is negative if the server uses its reserve.
func (r Reading) room() float64 { return r.Limit - min(reserveShare*r.Limit, reserveMax) - r.Used }

func (r Reading) free() string {
	return fmt.Sprintf("%s of %s free (%s)", formatBytes(max(0, r.Limit-r.Used)), formatBytes(r.Limit), r.Of)
}

// readFirst repeats a server's first reading for a short time if it fails.
func (g *Guard) readFirst(ctx context.Context, s *watched) {
	deadline := time.Now().Add(retryFor)
	g.read(ctx, s)
	for s.unread() && time.Now().Before(deadline) && await.Pause(ctx, retryEvery) == nil {
		g.read(ctx, s)
	}
}

// keepReading reads a server until ctx is done. A reading may fail only for a time, as in a fault.
func (g *Guard) keepReading(ctx context.Context, s *watched) {
	every := readEvery
	if s.InMemory {
		every = readMemoryEvery
	}

	for await.Pause(ctx, readGap) == nil {
		select {
		case <-ctx.Done():
			return
		case <-s.wake:
		case <-time.After(every):
		}
		g.read(ctx, s)
	}
}

// Check reads the servers once more, so that Err covers the time since their last readings. Call it after a load.
func (g *Guard) Check(ctx context.Context) {
	if g == nil {
		return
	}

	var all sync.WaitGroup
	for _, s := range g.servers {
		if s.InMemory { // only these evict keys
			all.Go(func() { g.read(ctx, s) })
		}
	}
	all.Wait()
}

// read takes a reading. A server's first one sets its allowance, and a later one may stop the loads.
func (g *Guard) read(ctx context.Context, s *watched) {
	g.mu.Lock()
	unlimited := s.unlimited()
	g.mu.Unlock()
	if unlimited {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	r, err := s.Read(ctx)

	g.mu.Lock()
	defer g.mu.Unlock()
	s.failure = err
	if err != nil {
		return
	}

	switch {
	case s.first == Reading{}:
		s.first = r
		if g.opts.MaxData == 0 {
			s.allowance = freeShare * max(0, r.room())
		}
		s.readAt = 0
	case r.Evicted > s.evicted && g.opts.MaxData == 0:
		g.stop(fmt.Errorf("%w on %s: the load was stopped, because the server evicted %d keys; write less, or use "+
			"fewer connections (%s)", ErrLimit, s.Address, r.Evicted-s.evicted, override))
	case r.room() < 0 && s.allowance <= s.first.room(): // otherwise, the user has allowed a full server
		g.stop(fmt.Errorf("%w on %s: the load was stopped, because the server has only %s left; write less (%s)",
			ErrLimit, s.Address, r.free(), override))
	}
	s.evicted = r.Evicted
}

// count adds a write to the estimate, and reports whether it may be sent.
func (g *Guard) count(op *loadgen.Op) bool {
	bytes := stored(len(op.Key) + len(op.Value))

	g.mu.Lock()
	defer g.mu.Unlock()
	if g.written == 0 {
		g.began = time.Now()
	}
	g.written += bytes
	g.created += bytes * g.keys.add(op.Key)

	allowed := true
	for _, s := range g.servers {
		taken := s.buffers + s.Share*g.created
		if s.KeepsVersions {
			taken = s.buffers + s.Share*g.written
		}

		if taken > s.allowance && g.Err() == nil {
			g.stop(g.exhausted(s, taken))
		}
		allowed = allowed && taken <= (1+overrunShare)*s.allowance

		if g.written >= s.readAt {
			s.readAt = g.written + s.allowance/readsPerAllowance
			select {
			case s.wake <- struct{}{}:
			default:
			}
		}
	}
	return allowed
}

// exhausted returns the error for a server whose allowance is used up. It extrapolates the need from the rate so far.
func (g *Guard) exhausted(s *watched, taken float64) error {
	elapsed := max(time.Millisecond, time.Since(g.began).Round(time.Millisecond))
	problem := fmt.Sprintf("the load was stopped after %v", elapsed)
	if g.opts.Planned <= elapsed || elapsed < extrapolateAfter {
		return g.limitError(s, problem, taken, false)
	}

	need := s.buffers + (taken-s.buffers)*float64(g.opts.Planned)/float64(elapsed)
	need = max(taken, min(need, g.need(s, func(Load) float64 { return math.MaxInt64 }))) // the keys may be bounded
	return g.limitError(s, problem+", and needs about "+formatBytes(need)+" at this rate", need, true)
}

// Warning returns a text if the server at address has no allowance, because its space could not be read.
func (g *Guard) Warning(address string) string {
	if g == nil {
		return ""
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	for _, s := range g.servers {
		if s.Address == address && math.IsInf(s.allowance, 1) {
			return fmt.Sprintf("cannot read the free space of %s, so only --%s can limit the load's data: %v",
				address, Flag, exit.OneLine(s.failure))
		}
	}
	return ""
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
	if g != nil {
		g.cancel()
		g.reading.Wait()
	}
}
