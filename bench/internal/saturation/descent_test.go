package saturation

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	second         = time.Second
	queueTimeout   = 10 * second
	simulatedStart = second
)

// queue is a simulated system that serves one operation at a time, in order.
type queue struct {
	capacity func(at time.Duration, served int) float64 // per second; 0 in a stall
	latency  time.Duration                              // added to each operation
	slowOne  func(rate float64) float64                 // the share of operations that take a second longer; may be nil
	busy     hostwatch.Spans                            // the time that the host reports as disturbed
}

func constant(perS float64) func(time.Duration, int) float64 {
	return func(time.Duration, int) float64 { return perS }
}

// except returns a constant capacity that is reduced to a share of it in the spans.
func except(perS, share float64, spans ...hostwatch.Span) func(time.Duration, int) float64 {
	return func(at time.Duration, _ int) float64 {
		if hostwatch.Spans(spans).Contain(at) {
			return share * perS
		}
		return perS
	}
}

// simulation runs descents against a queue, with Poisson arrivals and in simulated time.
type simulation struct {
	queue
	t      *testing.T
	o      *scenario.Saturation
	random *rand.Rand

	now, free time.Duration // free is when the queue has served all operations
	served    int
	loads     int
}

// searchOptions returns the search of the overview, from a lower first rate.
func searchOptions() *scenario.Saturation {
	return &scenario.Saturation{
		SLOP99:  scenario.Duration(50 * ms),
		From:    100,
		To:      100_000,
		Growth:  2,
		Refine:  4,
		Confirm: scenario.Duration(30 * second),
		TimeMax: scenario.Duration(75 * second),
	}
}

// serve returns an operation that is due now, with its completion.
func (s *simulation) serve(rate float64) loadgen.Entry {
	e := loadgen.Entry{Intended: s.now, Dispatched: s.now, Sent: s.now, Outcome: loadgen.OK}
	e.Deadline = s.now + queueTimeout
	at := max(s.now, s.free)
	for at < e.Deadline && s.capacity(at, s.served) == 0 {
		at += 10 * ms
	}
	if at >= e.Deadline {
		s.free = at
		e.Done = e.Deadline
		e.Outcome = loadgen.Unknown
		return e
	}

	s.served++
	s.free = at + time.Duration(float64(second)/s.capacity(at, s.served))
	e.Done = s.free + s.latency
	if s.slowOne != nil && s.random.Float64() < s.slowOne(rate) {
		e.Done += second
	}
	return e
}

// load runs one descent to its end, and returns its operations. The host's samples are 200 ms long.
func (s *simulation) load(d *descent) (entries []loadgen.Entry) {
	d.begin(s.now)
	var inflight []loadgen.Entry
	for over := false; !over; {
		end := s.now + 2*steerEvery
		for {
			s.now += time.Duration(s.random.ExpFloat64() / d.rate() * float64(second))
			if s.now >= end {
				break
			}
			entries = append(entries, s.serve(d.rate()))
			inflight = append(inflight, entries[len(entries)-1])
		}

		s.now = end

		left := inflight[:0]
		for _, e := range inflight {
			if e.Done > end {
				left = append(left, e)
				continue
			}
			d.record(&loadgen.Op{Intended: e.Intended, Dispatched: e.Dispatched, Done: e.Done, Outcome: e.Outcome})
		}

		inflight = left

		watched := end.Truncate(200 * ms)
		over = d.observe(observation{
			now:      end,
			inflight: int64(len(inflight)),
			omitted:  s.busy.Within(0, watched),
			watched:  watched,
			overdue:  s.overdue(),
		})
		if s.now > time.Hour {
			s.t.Fatal("the search did not end within a simulated hour")
		}
	}

	s.now = max(s.now, s.free) + scenario.SaturationPause
	return entries
}

func (s *simulation) overdue() time.Duration {
	if s.o.TimeMax == 0 {
		return 0
	}
	return max(0, s.now-time.Duration(s.o.TimeMax))
}

// judge applies the rules of a real search to a period.
func (s *simulation) judge(ops observe.Ops, x step) *heldPoint {
	p := &heldPoint{confirm: true, from: x.From, to: x.To, ops: ops}
	p.stats = statsWithout(p.ops, x.From, x.To, x.omitted)
	p.judge(time.Duration(s.o.SLOP99), 0, nil)
	return p
}

// found is the result of a simulated search.
type found struct {
	perS    float64 // 0 if no rate lasted
	bounded bool    // a miss is close above it
	took    time.Duration
	loads   int
}

// simulate searches after short attempts that found the given throughput. It checks each window that a descent accepts.
func simulate(t *testing.T, o *scenario.Saturation, q queue, overloadPerS float64, seed uint64) found {
	t.Helper()
	s := &simulation{queue: q, t: t, o: o, random: rand.New(rand.NewPCG(seed, 1)), now: simulatedStart}
	l := newLasting(o, max(0, indexAbove(o, overloadPerS/2)-1), overloadPerS, false)
	for ; l.more() && (l.knee < 0 || s.overdue() == 0); s.loads++ {
		d := l.descent()
		ops := observe.OpsOf(s.load(d))
		l.resume(d)
		for _, x := range d.misses {
			if s.judge(ops, x.step).outcome != result.OutcomeHeld {
				l.miss(x.index, "")
			}
		}
		if d.held == nil {
			continue
		}

		p := s.judge(scheduledFrom(ops, d.held.From), *d.held)
		rate := rateOf(o, d.held.index)
		if p.outcome != result.OutcomeHeld || p.stats.DurationS < time.Duration(o.Confirm).Seconds() ||
			p.stats.AchievedPerS > p.stats.OfferedPerS || p.stats.AchievedPerS < 0.96*rate { // arrivals are random
			t.Fatalf("seed %d: the descent accepted %g/s, which is %s (%s): %v", seed, rate, p.outcome,
				observe.Messages(p.why), p.stats)
		}
		l.hold(d.held.index)
	}

	f := found{took: s.now - simulatedStart, loads: s.loads}
	if l.knee >= 0 {
		high, _ := l.above()
		f.perS = rateOf(o, l.knee)
		f.bounded = high <= topOf(o) && l.close(high)
	}
	return f
}

func TestDescentFindsTheKnownRate(t *testing.T) {
	span := func(from, length time.Duration) hostwatch.Span { return hostwatch.Span{From: from, To: from + length} }
	var shortStalls []hostwatch.Span // they take 2.5% of the capacity
	for at := 3 * second; at < 300*second; at += 4 * second {
		shortStalls = append(shortStalls, span(at, 100*ms))
	}

	neighbor := span(8*second, 3*second)

	for name, c := range map[string]struct {
		queue
		limit     time.Duration // 0 for 50 ms
		overload  float64       // the throughput of the short attempts
		low, high float64
		tookMax   time.Duration
	}{
		"constant capacity": {
			queue:    queue{capacity: constant(3000)},
			overload: 3000,
			low:      2750,
			high:     3000,
			tookMax:  100 * second,
		},
		"bursts are faster": {
			queue:    queue{capacity: constant(3000)},
			overload: 4500,
			low:      2700,
			high:     3000,
			tookMax:  60 * second,
		},
		"bursts were slowed down": {
			queue:    queue{capacity: constant(3000)},
			overload: 2500,
			low:      2650,
			high:     3000,
			tookMax:  130 * second,
		},
		"one long stall": {
			queue:    queue{capacity: except(3000, 0, span(10*second, second))},
			overload: 4500,
			low:      2550,
			high:     3000,
			tookMax:  75 * second,
		},
		"frequent stalls within a raised limit": {
			queue:    queue{capacity: except(3000, 0, shortStalls...)},
			limit:    150 * ms,
			overload: 4500,
			low:      2550,
			high:     2950,
			tookMax:  70 * second,
		},
		// The capacity is 3000/s after 100,000 operations, and 2700/s after 200,000.
		"capacity falls as the state grows": {
			queue:    queue{capacity: func(_ time.Duration, n int) float64 { return 3300 - 0.003*float64(n) }},
			overload: 4500,
			low:      2450,
			high:     3060,
			tookMax:  100 * second,
		},
		// The tail reaches 1% at 2000/s, without a backlog.
		"tail grows with the rate": {
			queue:    queue{capacity: constant(50_000), slowOne: func(r float64) float64 { return 0.01 * math.Pow(r/2000, 8) }},
			overload: 3000,
			low:      1750,
			high:     2050,
			tookMax:  100 * second,
		},
		// Random arrivals queue for 50 ms from about 90% of this capacity on.
		"low rate": {
			queue:    queue{capacity: constant(450)},
			overload: 600,
			low:      340,
			high:     430,
			tookMax:  100 * second,
		},
		"slow disk": {
			queue:    queue{capacity: constant(3000), latency: 300 * ms},
			limit:    500 * ms,
			overload: 4500,
			low:      2650,
			high:     3020,
			tookMax:  75 * second,
		},
		"disturbed host": {
			queue: queue{
				capacity: except(3000, 0.5, neighbor),
				busy:     hostwatch.Spans{span(neighbor.From-50*ms, 2*neighbor.Length())},
			},
			overload: 4500,
			low:      2700,
			high:     3000,
			tookMax:  75 * second,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := searchOptions()
			o.SLOP99 = max(o.SLOP99, scenario.Duration(c.limit))
			for seed := range uint64(race.Pick(3, 1)) {
				f := simulate(t, o, c.queue, c.overload, seed)
				if f.perS < c.low || f.perS > c.high || f.took > c.tookMax {
					t.Errorf("seed %d: got %+v, want %g/s to %g/s within %v", seed, f, c.low, c.high, c.tookMax)
				}
			}
		})
	}
}

func TestDescentWithoutTimeLimitBracketsTheKnee(t *testing.T) {
	o := searchOptions()
	o.TimeMax = 0
	o.Confirm = scenario.Duration(10 * second)
	for _, overloadPerS := range []float64{300, 2000, 30_000} {
		f := simulate(t, o, queue{capacity: constant(2000)}, overloadPerS, 1)
		if !f.bounded || f.perS < 1800 || f.perS > 2000 {
			t.Errorf("after bursts of %g/s: got %+v, want 1800/s to 2000/s, and a miss at the next rate", overloadPerS, f)
		}
	}
}

func TestDescentEndsIfTheServerStopsAnswering(t *testing.T) {
	dead := queue{capacity: except(3000, 0, hostwatch.Span{From: 5 * second, To: loadgen.Forever})}
	if f := simulate(t, searchOptions(), dead, 3000, 1); f.perS > 0 || f.loads > 10 {
		t.Errorf("got %+v, want no rate after at most 10 loads", f)
	}
}

func TestDescentTakesLongerStepsAfterItsTimeLimit(t *testing.T) {
	slowAbove := queue{
		capacity: constant(50_000),
		slowOne:  func(rate float64) float64 { return map[bool]float64{true: 0.02}[rate > 500] },
	}
	o := searchOptions()
	o.TimeMax = scenario.Duration(10 * second)
	if f := simulate(t, o, slowAbove, 4000, 1); f.perS < 250 || f.perS > 500 || f.took > 100*second {
		t.Errorf("got %+v, want 250/s to 500/s within 100 s", f)
	}
}

// The few operations that take a second raise the mean latency above the limit, but not p99.
func TestDescentEndsIfOnlyTheMeanLatencyExceedsTheLimit(t *testing.T) {
	o := searchOptions()
	o.SLOP99 = scenario.Duration(5 * ms)
	q := queue{capacity: constant(20_000), latency: ms, slowOne: func(float64) float64 { return 0.007 }}
	o.To = 3200

	if f := simulate(t, o, q, 0, 1); f.perS == 0 || f.took > 200*second {
		t.Errorf("got %+v, want a rate within 200 s", f)
	}
}

func TestRejectedWindowLowersTheRateFasterAfterTheTimeLimit(t *testing.T) {
	o := searchOptions()
	for overdue, want := range map[time.Duration]int{0: 63, second: 62, 20 * second: 60} {
		l := newLasting(o, 64, 0, false)
		l.reject(l.descent(), result.CauseGenerator, overdue)
		if l.next != want {
			t.Errorf("%v after the limit: got the next index %d, want %d", overdue, l.next, want)
		}
	}
}

func TestFirstRateOfADescent(t *testing.T) {
	o := searchOptions()
	const passed = 64 // 1600/s
	for _, c := range []struct {
		overloadPerS float64
		strained     bool
		want         float64
	}{{3000, false, 2580}, {3000, true, 1820}, {1500, false, 1670}, {1500, true, 911}, {0, false, 1600}} {
		if got := rateOf(o, newLasting(o, passed, c.overloadPerS, c.strained).next); got != c.want {
			t.Errorf("%+v: got %g/s", c, got)
		}
	}
}

func TestWindowRules(t *testing.T) {
	const slowMax = 300 // 1000 operations per second for 30 s
	for name, c := range map[string]struct {
		modify func(i int, b *bin)
		want   int // usable bins
	}{
		"nothing slow":    {func(int, *bin) {}, windowBins},
		"one short stall": {func(i int, b *bin) { b.slow = map[bool]int{true: 50}[i >= 400 && i < 405] }, windowBins},
		"one long stall":  {func(i int, b *bin) { b.slow = map[bool]int{true: 50}[i >= 100 && i < 140] }, 466},
		"one failure":     {func(i int, b *bin) { b.failed = map[bool]int{true: 1}[i == 9] }, 590},
		"a slow end":      {func(i int, b *bin) { b.slow = map[bool]int{true: 1}[i >= 350] }, 190},
	} {
		y := tally{width: 50 * ms}
		for i := range windowBins {
			c.modify(i, y.binAt(time.Duration(i)*y.width))
		}
		if got := len(y.last(0, 30*second, nil).usable(slowMax)); got != c.want {
			t.Errorf("%s: got %d usable bins, want %d", name, got, c.want)
		}
	}
}
