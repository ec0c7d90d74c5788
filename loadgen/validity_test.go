package loadgen

import (
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/finding"
)

// serverModel describes a remote server that executes operations serially.
type serverModel struct {
	rtt         time.Duration // round-trip time
	jitter      time.Duration // maximum extra round-trip time
	serviceTime time.Duration // execution time per operation; 0 means no queueing
}

// queueingTarget simulates the server that its serverModel describes.
type queueingTarget struct {
	serverModel
	clock clock.Clock

	mu     sync.Mutex
	random *rand.Rand
	freeAt time.Duration
}

func (q *queueingTarget) Submit(op *Op, done func(*Op)) {
	q.mu.Lock()
	op.Sent = q.clock.Now()
	op.Attempts = 1
	q.freeAt = max(q.freeAt, op.Sent) + q.serviceTime
	latency := q.freeAt - op.Sent + q.rtt + time.Duration(float64(q.jitter)*q.random.Float64())
	q.mu.Unlock()
	time.AfterFunc(latency, func() {
		op.Done = q.clock.Now()
		op.Outcome = OK
		done(op)
	})
}

func (*queueingTarget) Close() error { return nil }

// A rate is sustained if replies arrive as fast as operations are due, regardless of the round-trip time and the length
// of the run. A server that is 3% too slow does not sustain the rate.
func TestValidityRequiresSustainedRate(t *testing.T) {
	distantServer := serverModel{rtt: 60 * time.Millisecond, jitter: 30 * time.Millisecond}
	slowServer := serverModel{rtt: 60 * time.Millisecond, serviceTime: 1030 * time.Microsecond}
	oneSecond := Options{Rate: 1000, Duration: time.Second}
	ramp := Options{Schedule: ScheduleRamp, Rate: 10, RampTo: 2000, Duration: time.Second}
	steps := Options{Schedule: ScheduleStep, Steps: []Step{{100, time.Second}, {1000, time.Second}, {300, time.Second}}}

	for name, c := range map[string]struct {
		opts        Options
		serverModel serverModel
		sustained   bool
	}{
		"one second, high RTT":     {oneSecond, distantServer, true},
		"few operations, high RTT": {Options{Rate: 50, Duration: time.Second}, distantServer, true},
		"steps, high RTT":          {steps, distantServer, true},
		"ramp, high RTT":           {ramp, distantServer, true},
		"one second, 3 % too slow": {oneSecond, slowServer, false},
		"ten seconds, too slow":    {Options{Rate: 1000, Duration: 10 * time.Second}, slowServer, false},
		"with warm-up, too slow":   {Options{Rate: 1000, Warmup: time.Second, Duration: time.Second}, slowServer, false},
		"one step above capacity":  {steps, slowServer, false},
	} {
		t.Run(name, func(t *testing.T) {
			reasons := invalidReasons(t, c.opts, c.serverModel)
			if sustained := len(reasons) == 0; sustained != c.sustained || (!sustained &&
				!strings.Contains(reasons[0], "below 99%")) {
				t.Errorf("got invalidity reasons %q, want rate sustained = %v", reasons, c.sustained)
			}
		})
	}
}

// invalidReasons runs opts and returns the invalidity reasons of the whole run and of each step.
func invalidReasons(t *testing.T, opts Options, srv serverModel) (reasons []string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		opts.Clock = clock.New()
		target := &queueingTarget{serverModel: srv, clock: opts.Clock, random: rand.New(rand.NewPCG(1, 2))}
		runStats := NewHistograms()
		steps := NewStepStats(opts.Steps)
		g, err := New(opts, target, Tee(runStats, steps))
		if err != nil {
			t.Fatal(err)
		}
		g.sleeper = func(clk clock.Clock) (func(time.Duration), func()) {
			return func(at time.Duration) { time.Sleep(at - clk.Now()) }, func() {}
		}
		if err := g.Run(t.Context()); err != nil {
			t.Fatal(err)
		}
		reasons = runStats.Stats().Invalid()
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
	op.Sent = r.clock.Now()
	op.Attempts = 1
	time.AfterFunc(time.Millisecond, func() {
		op.Done = r.clock.Now()
		op.Outcome = OK
		if op.Seq%r.nth == r.nth-1 {
			op.Outcome = Failed
		}
		done(op)
	})
}

func (failEveryNthTarget) Close() error { return nil }

// In both open and closed loops, a single unsuccessful operation invalidates the result.
func TestErrorsInvalidateOpenAndClosedLoops(t *testing.T) {
	for _, closedLoop := range []bool{false, true} {
		opts := Options{Rate: 1000, Duration: time.Second}
		if closedLoop {
			opts = Options{Closed: true, Clients: 1, Duration: time.Second}
		}
		for nth, want := range map[uint64]string{5000: "", 900: "1 of 1000 operations were not acknowledged: 1 failed"} {
			stats, _ := runInVirtualTime(t, opts, func(clk clock.Clock) Target {
				return failEveryNthTarget{
					clock: clk,
					nth:   nth,
				}
			})
			got := strings.Join(stats.Invalid(), "\n")
			if stats.Closed != closedLoop || !strings.Contains(got, want) || (want == "") != (got == "") {
				t.Errorf("closed loop = %v, every %dth operation fails: got %q, want %q", closedLoop, nth, got, want)
			}
		}
	}
}

func TestClosedLoopThatIsShorterThanOneReplyIsInvalid(t *testing.T) {
	opts := Options{Closed: true, Clients: 4, Duration: 500 * time.Millisecond}
	s, _ := runOnModel(t, opts, fifoServer(1000).withRoundTrip(time.Second))

	if got := s.Violations(); len(got) != 1 || got[0].Code != finding.ClosedLoopStalled {
		t.Errorf("got the violations %v for %.0f ops/s, want %s", got, s.AchievedPerS, finding.ClosedLoopStalled)
	}
}
