package ab

import (
	"flag"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/harness/hostwatch"
	"github.com/raftmark/raftmark/internal/stats"
)

var seeds = flag.Int("seeds", 10, "simulated comparisons per build")

const ms = time.Millisecond

// injectedRegression describes the regression of a simulated new build. With the zero value, the build is identical to
// the base.
type injectedRegression struct {
	stallEntries int           // stall for 400 ms each time this many entries have been written
	stallPeriod  time.Duration // stall for 400 ms once per period
	lateFraction float64       // fraction of the open loop's operations that are 60 ms late
	perEntry     time.Duration // delay of each batch, per entry written so far
	leak         float64       // leaked MiB per entry
}

// simulatedHost simulates a noisy host in virtual time. A noisy neighbor is busy half of the time, and the host pauses
// for 100 to 400 ms about every 10 s. A quarter of the pauses go unrecorded, as if package hostwatch had missed them.
type simulatedHost struct {
	*rand.Rand
	injectedRegression
	now              time.Duration
	busy             [1024]float64 // the neighbor's load, in periods of 2 s
	pauses, recorded []hostwatch.Span
	bias             [arms]float64
	entries          [arms]int
	stalledUntil     time.Duration
}

func newSimulatedHost(seed uint64, f injectedRegression) *simulatedHost {
	w := &simulatedHost{Rand: rand.New(rand.NewPCG(seed, 1)), injectedRegression: f}
	w.now = time.Duration(w.Int64N(int64(time.Minute)))
	for i := range w.busy {
		w.busy[i] = float64(w.IntN(2)) * w.Float64()
	}
	for at := w.now; at < 12*time.Minute; {
		at += time.Duration(w.ExpFloat64() * float64(10*time.Second))
		pause := hostwatch.Span{From: at, To: at + time.Duration(100+w.IntN(300))*ms}
		if w.pauses, at = append(w.pauses, pause), pause.To; w.IntN(4) > 0 {
			w.recorded = append(w.recorded, pause)
		}
	}
	return w
}

// serve simulates a batch of entries that arrives at the given time, and returns it as one operation.
func (w *simulatedHost) serve(arm Arm, at, work time.Duration, entries int) operation {
	start, before := at, w.entries[arm]
	if w.entries[arm] += entries; arm == New {
		if w.stallEntries > 0 && before/w.stallEntries != w.entries[arm]/w.stallEntries {
			w.stalledUntil = at + 400*ms
		} else if w.stallPeriod > 0 && at%w.stallPeriod < 400*ms {
			w.stalledUntil = at.Truncate(w.stallPeriod) + 400*ms
		}
		start, work = max(at, w.stalledUntil), work+w.perEntry*time.Duration(before)
	}
	slowdown := w.bias[arm] * (1 + w.busy[at/(2*time.Second)]*w.ExpFloat64()) * math.Exp(0.2*w.NormFloat64())
	end := start + time.Duration(float64(work)*slowdown)
	for _, p := range w.pauses {
		if p.From < end && p.To > start {
			end += p.To - max(start, p.From)
		}
	}
	return operation{Span: hostwatch.Span{From: at, To: end}}
}

// closedLoop simulates a closed loop in which one operation represents a batch of entries.
func (w *simulatedHost) closedLoop(work time.Duration, operations, entries int) (p Phase) {
	for range DefaultRounds {
		var r Round
		for _, arm := range w.Perm(int(arms)) {
			var turn []operation
			began := w.now
			for len(turn) < operations && w.now-began < turnStretchMax*time.Duration(operations)*work {
				op := w.serve(Arm(arm), w.now, work, entries)
				turn, w.now = append(turn, op), op.To
			}
			r.Turns[arm] = Turn{OK: len(turn), Seconds: (w.now - began).Seconds(), P50Us: stats.Median(latencies(turn, nil))}
			p.measured[arm], p.Totals[arm].Values = append(p.measured[arm], turn...), map[string]float64{}
		}
		p.Rounds = append(p.Rounds, r)
	}
	return p
}

// block simulates one block of a comparison: new clusters under serial, concurrent and open-loop load.
func (w *simulatedHost) block() (b Block) {
	w.entries, w.now = [arms]int{}, w.now+2*time.Second
	for arm := range w.bias {
		w.bias[arm] = math.Exp(0.025 * w.NormFloat64())
	}
	b.Serial, b.Concurrent = w.closedLoop(ms, 50, 1), w.closedLoop(3*ms, 20, 48)
	b.Rate, b.Open.Rounds = 200, make([]Round, 1)
	for arm := range arms {
		for at := w.now; at < w.now+DefaultOpen; at += time.Duration(w.ExpFloat64() * float64(5*ms)) {
			op := w.serve(arm, at, ms, 1)
			if arm == New && w.Float64() < w.lateFraction {
				op.To += 60 * ms
			}
			b.Open.measured[arm] = append(b.Open.measured[arm], op)
		}
		b.Open.Rounds[0].Turns[arm] = Turn{OK: len(b.Open.measured[arm]), Seconds: DefaultOpen.Seconds()}
		b.Open.Totals[arm].Values = map[string]float64{Memory: 200 * math.Exp(0.02*w.NormFloat64())}
	}
	b.Open.Totals[New].Values[Memory] += w.leak * float64(w.entries[New])
	w.now += DefaultOpen
	b.reduce(w.recorded)
	return b
}

func TestSimulatedComparisons(t *testing.T) {
	const blocksMax = 25
	for name, f := range map[string]injectedRegression{
		"identical": {}, "stall per entries": {stallEntries: 10_000}, "frequent stalls": {stallPeriod: 2500 * ms},
		"rare stalls": {stallPeriod: 15 * time.Second}, "tail only": {lateFraction: 0.03},
		"grows with the state": {perEntry: 20}, "memory leak": {leak: 3.0 / 1024},
	} {
		outcomes, total := map[Outcome]int{}, 0
		for seed := range *seeds {
			w, blocks, v := newSimulatedHost(uint64(seed), f), []Block{}, Verdict{}
			for !v.Final() {
				blocks = append(blocks, w.block())
				v = decide(blocks, Limits{All: DefaultLimit}, len(blocks) == blocksMax)
			}
			outcomes[v.Outcome]++
			total += len(blocks)
		}
		t.Logf("%s: %v, after %.1f blocks on average", name, outcomes, float64(total)/float64(*seeds))
		wrong, allowed := outcomes[Pass], *seeds/20
		if f == (injectedRegression{}) {
			wrong, allowed = *seeds-outcomes[Pass], *seeds/10
		}
		if wrong > allowed || f == (injectedRegression{}) && outcomes[Regression] > *seeds/100 {
			t.Errorf("%s: got outcome counts %v, want at most %d wrong outcomes", name, outcomes, allowed)
		}
	}
}

func TestStallIsExcludedOnlyDuringRecordedPause(t *testing.T) {
	pause := hostwatch.Span{From: 100 * ms, To: 500 * ms}
	for _, paused := range [][]hostwatch.Span{nil, {{From: 200 * ms, To: 500 * ms}, pause}} {
		w := newSimulatedHost(1, injectedRegression{})
		w.now, w.pauses, w.bias = 0, []hostwatch.Span{pause}, [arms]float64{1, 1, 1}
		b := Block{Concurrent: w.closedLoop(3*ms, 20, 1), Serial: w.closedLoop(ms, 5, 1), Open: w.closedLoop(ms, 5, 1)}
		b.reduce(paused)
		stalls := 0.0
		for _, totals := range b.Open.Totals {
			stalls += totals.Values[Stalls]
		}
		if (stalls > 0) != (paused == nil) || b.PausedSeconds != 0.2*float64(len(paused)) {
			t.Errorf("with recorded pauses %v: got %v%% stalled time and %v s of paused time, "+
				"want stalls only if no pause was recorded", paused, stalls, b.PausedSeconds)
		}
	}
}

func TestHostPauseCountsOnlyWhileNoOperationCompletes(t *testing.T) {
	var operations []operation
	for at := time.Duration(0); at < 700*ms; at += ms {
		operations = append(operations, operation{Span: hostwatch.Span{From: at, To: at + ms}})
	}
	got := halted([]hostwatch.Span{{From: 100 * ms, To: 500 * ms}, {From: 600 * ms, To: 900 * ms}}, operations)
	if want := (hostwatch.Span{From: 700 * ms, To: 900 * ms}); len(got) != 1 || got[0] != want {
		t.Errorf("got periods without completed operations %v, want only %v", got, want)
	}
}
