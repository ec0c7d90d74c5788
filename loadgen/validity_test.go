package loadgen

import (
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
)

// server describes a remote server that executes operations serially.
type server struct {
	rtt    time.Duration // round-trip time
	jitter time.Duration // maximum extra round-trip time
	perOp  time.Duration // execution time per operation; 0 means no queueing
}

// queueingTarget simulates a server.
type queueingTarget struct {
	server
	clock clock.Clock

	mu     sync.Mutex
	random *rand.Rand
	freeAt time.Duration
}

func (q *queueingTarget) Submit(op *Op, done func(*Op)) {
	q.mu.Lock()
	op.Sent, op.Attempts = q.clock.Now(), 1
	q.freeAt = max(q.freeAt, op.Sent) + q.perOp
	wait := q.freeAt - op.Sent + q.rtt + time.Duration(float64(q.jitter)*q.random.Float64())
	q.mu.Unlock()
	time.AfterFunc(wait, func() {
		op.Done, op.Outcome = q.clock.Now(), OK
		done(op)
	})
}

func (*queueingTarget) Close() error { return nil }

// A rate is sustained if replies arrive as fast as operations are due, regardless of the round-trip time and the length
// of the phase. A server that is 3 % too slow does not sustain it.
func TestValidityRequiresSustainedRate(t *testing.T) {
	distant := server{rtt: 60 * time.Millisecond, jitter: 30 * time.Millisecond}
	slow := server{rtt: 60 * time.Millisecond, perOp: 1030 * time.Microsecond}
	oneSecond := Options{Rate: 1000, Duration: time.Second}
	ramp := Options{Schedule: ScheduleRamp, Rate: 10, RampTo: 2000, Duration: time.Second}
	steps := Options{Schedule: ScheduleStep, Steps: []Step{{100, time.Second}, {1000, time.Second}, {300, time.Second}}}
	for name, c := range map[string]struct {
		opts      Options
		server    server
		sustained bool
	}{
		"one second, high RTT":     {oneSecond, distant, true},
		"few operations, high RTT": {Options{Rate: 50, Duration: time.Second}, distant, true},
		"steps, high RTT":          {steps, distant, true},
		"ramp, high RTT":           {ramp, distant, true},
		"one second, 3 % too slow": {oneSecond, slow, false},
		"ten seconds, too slow":    {Options{Rate: 1000, Duration: 10 * time.Second}, slow, false},
		"with warm-up, too slow":   {Options{Rate: 1000, Warmup: time.Second, Duration: time.Second}, slow, false},
		"one step above capacity":  {steps, slow, false},
	} {
		t.Run(name, func(t *testing.T) {
			all := invalidReasons(t, c.opts, c.server)
			if sustained := len(all) == 0; sustained != c.sustained || !sustained && !strings.Contains(all[0], "below 99%") {
				t.Errorf("got %q, want sustained = %v", all, c.sustained)
			}
		})
	}
}

// invalidReasons runs opts and returns the invalidity reasons of the whole run and of each step.
func invalidReasons(t *testing.T, opts Options, srv server) (reasons []string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		opts.Clock = clock.New()
		target := &queueingTarget{server: srv, clock: opts.Clock, random: rand.New(rand.NewPCG(1, 2))}
		total, steps := NewHistograms(), NewStepStats(opts.Steps)
		g, err := New(opts, target, Tee(total, steps))
		if err != nil {
			t.Fatal(err)
		}
		g.sleeper = func(clk clock.Clock) (func(time.Duration), func()) {
			return func(at time.Duration) { time.Sleep(at - clk.Now()) }, func() {}
		}
		if err := g.Run(t.Context()); err != nil {
			t.Fatal(err)
		}
		reasons = total.Stats().Invalid()
		for _, s := range steps.Stats() {
			reasons = append(reasons, s.Invalid()...)
		}
	})
	return reasons
}

// failEveryNthTarget fails every nth operation. All operations take 1 ms.
type failEveryNthTarget struct {
	clock clock.Clock
	nth   uint64
}

func (r failEveryNthTarget) Submit(op *Op, done func(*Op)) {
	op.Sent, op.Attempts = r.clock.Now(), 1
	time.AfterFunc(time.Millisecond, func() {
		op.Done, op.Outcome = r.clock.Now(), OK
		if op.Seq%r.nth == r.nth-1 {
			op.Outcome = Failed
		}
		done(op)
	})
}

func (failEveryNthTarget) Close() error { return nil }

// In both open and closed loops, a single unsuccessful operation invalidates the phase.
func TestErrorsInvalidateOpenAndClosedLoops(t *testing.T) {
	for _, closed := range []bool{false, true} {
		opts := Options{Rate: 1000, Duration: time.Second}
		if closed {
			opts = Options{Closed: true, Clients: 1, Duration: time.Second}
		}
		for nth, want := range map[uint64]string{5000: "", 900: "1 of 1000 operations were not acknowledged: 1 failed"} {
			stats, _ := runInVirtualTime(t, opts, func(clk clock.Clock) Target {
				return failEveryNthTarget{clock: clk,
					nth: nth}
			})
			got := strings.Join(stats.Invalid(), "\n")
			if stats.Closed != closed || !strings.Contains(got, want) || (want == "") != (got == "") {
				t.Errorf("closed loop = %v, every %dth operation fails: got %q, want %q", closed, nth, got, want)
			}
		}
	}
}
