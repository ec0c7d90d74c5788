package ab

import (
	"flag"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/internal/stats"
)

var seeds = flag.Int("seeds", 10, "simulated comparisons per build")

const ms = time.Millisecond

// injectedRegression describes the regression of a simulated new build. With the zero value, the build is identical to
// the base.
type injectedRegression struct {
	entriesPerStall int           // stall for 400 ms each time this many entries have been written
	stallPeriod     time.Duration // stall for 400 ms once per period
	lateFraction    float64       // fraction of the open loop's operations that are 60 ms late
	delayPerEntry   time.Duration // delay of each batch, per entry written so far
	leakPerEntry    float64       // leaked MiB per entry
}

// simulatedHost simulates a noisy host in virtual time. A noisy neighbor is busy half of the time, and the host pauses
// for 100 to 400 ms about every 10 s. A quarter of the pauses go unrecorded, as if package hostwatch had missed them.
type simulatedHost struct {
	*rand.Rand
	injectedRegression
	now                    time.Duration
	neighborLoad           [1024]float64 // the neighbor's load, in periods of 2 s
	pauses, recordedPauses []hostwatch.Span
	speedBias              [arms]float64 // random slowdown factor per arm; the arms are the base, control and new clusters
	entries                [arms]int
	stalledUntil           time.Duration
}

func newSimulatedHost(seed uint64, regression injectedRegression) *simulatedHost {
	host := &simulatedHost{Rand: rand.New(rand.NewPCG(seed, 1)), injectedRegression: regression}
	host.now = time.Duration(host.Int64N(int64(time.Minute)))
	for i := range host.neighborLoad {
		host.neighborLoad[i] = float64(host.IntN(2)) * host.Float64()
	}
	for at := host.now; at < 12*time.Minute; {
		at += time.Duration(host.ExpFloat64() * float64(10*time.Second))
		pause := hostwatch.Span{From: at, To: at + time.Duration(100+host.IntN(300))*ms}
		host.pauses = append(host.pauses, pause)
		at = pause.To
		if host.IntN(4) > 0 {
			host.recordedPauses = append(host.recordedPauses, pause)
		}
	}
	return host
}

// serve simulates a batch of entries that arrives at the given time, and returns it as one operation.
func (host *simulatedHost) serve(arm Arm, at, serviceTime time.Duration, entries int) operation {
	start := at
	entriesBefore := host.entries[arm]
	host.entries[arm] += entries
	if arm == New {
		if host.entriesPerStall > 0 && entriesBefore/host.entriesPerStall != host.entries[arm]/host.entriesPerStall {
			host.stalledUntil = at + 400*ms
		} else if host.stallPeriod > 0 && at%host.stallPeriod < 400*ms {
			host.stalledUntil = at.Truncate(host.stallPeriod) + 400*ms
		}
		start, serviceTime = max(at, host.stalledUntil), serviceTime+host.delayPerEntry*time.Duration(entriesBefore)
	}

	slowdown := host.speedBias[arm] * (1 + host.neighborLoad[at/(2*time.Second)]*host.ExpFloat64()) *
		math.Exp(0.2*host.NormFloat64())
	end := start + time.Duration(float64(serviceTime)*slowdown)
	for _, p := range host.pauses {
		if p.From < end && p.To > start {
			end += p.To - max(start, p.From)
		}
	}
	return operation{From: at, To: end}
}

// simulateClosedLoop simulates a closed loop in which one operation represents a batch of entries.
func (host *simulatedHost) simulateClosedLoop(serviceTime time.Duration, operations, entries int) (p Phase) {
	for range DefaultRounds {
		var r Round
		for _, arm := range host.Perm(int(arms)) {
			var turnOps []operation
			began := host.now
			for len(turnOps) < operations && host.now-began < turnStretchMax*time.Duration(operations)*serviceTime {
				op := host.serve(Arm(arm), host.now, serviceTime, entries)
				turnOps = append(turnOps, op)
				host.now = op.To
			}
			r.Turns[arm] = Turn{
				OK:      len(turnOps),
				Seconds: (host.now - began).Seconds(),
				P50Us:   stats.Median(latencies(turnOps, nil)),
			}
			p.measured[arm], p.Totals[arm].Values = append(p.measured[arm], turnOps...), map[string]float64{}
		}
		p.Rounds = append(p.Rounds, r)
	}
	return p
}

// simulateBlock simulates one block of a comparison: newly started clusters under serial, concurrent and open-loop
// load.
func (host *simulatedHost) simulateBlock() (b Block) {
	host.entries = [arms]int{}
	host.now = host.now + 2*time.Second
	for arm := range host.speedBias {
		host.speedBias[arm] = math.Exp(0.025 * host.NormFloat64())
	}

	b.Serial, b.Concurrent = host.simulateClosedLoop(ms, 50, 1), host.simulateClosedLoop(3*ms, 20, 48)
	b.Rate = 200
	b.Open.Rounds = make([]Round, 1)
	for arm := range arms {
		for at := host.now; at < host.now+DefaultOpen; at += time.Duration(host.ExpFloat64() * float64(5*ms)) {
			op := host.serve(arm, at, ms, 1)
			if arm == New && host.Float64() < host.lateFraction {
				op.To += 60 * ms
			}
			b.Open.measured[arm] = append(b.Open.measured[arm], op)
		}
		b.Open.Rounds[0].Turns[arm] = Turn{OK: len(b.Open.measured[arm]), Seconds: DefaultOpen.Seconds()}
		b.Open.Totals[arm].Values = map[string]float64{metric.Memory: 200 * math.Exp(0.02*host.NormFloat64())}
	}

	b.Open.Totals[New].Values[metric.Memory] += host.leakPerEntry * float64(host.entries[New])
	host.now += DefaultOpen
	b.reduce(host.recordedPauses)
	return b
}

func TestSimulatedComparisons(t *testing.T) {
	race.SkipSequential(t)
	need.FullSuite(t)
	const blocksMax = 25
	for name, regression := range map[string]injectedRegression{
		"identical":            {},
		"stall per entries":    {entriesPerStall: 10_000},
		"frequent stalls":      {stallPeriod: 2500 * ms},
		"rare stalls":          {stallPeriod: 15 * time.Second},
		"tail only":            {lateFraction: 0.03},
		"grows with the state": {delayPerEntry: 20},
		"memory leak":          {leakPerEntry: 3.0 / 1024},
	} {
		outcomes := map[Outcome]int{}
		totalBlocks := 0
		for seed := range *seeds {
			host := newSimulatedHost(uint64(seed), regression)
			blocks := []Block{}
			v := Verdict{}
			for !v.Final() {
				blocks = append(blocks, host.simulateBlock())
				v = decide(blocks, Limits{All: DefaultLimit}, len(blocks) == blocksMax)
			}
			outcomes[v.Outcome]++
			totalBlocks += len(blocks)
		}

		t.Logf("%s: %v, after %.1f blocks on average", name, outcomes, float64(totalBlocks)/float64(*seeds))
		wrongOutcomes := outcomes[Pass]
		wrongOutcomesMax := *seeds / 20
		if regression == (injectedRegression{}) {
			wrongOutcomes, wrongOutcomesMax = *seeds-outcomes[Pass], *seeds/10
		}
		if wrongOutcomes > wrongOutcomesMax || (regression == (injectedRegression{}) && outcomes[Regression] > *seeds/100) {
			t.Errorf("%s: got outcome counts %v, want at most %d wrong outcomes", name, outcomes, wrongOutcomesMax)
		}
	}
}

func TestStallIsExcludedOnlyDuringRecordedPause(t *testing.T) {
	pause := hostwatch.Span{From: 100 * ms, To: 500 * ms}
	for _, recordedPauses := range [][]hostwatch.Span{nil, {{From: 200 * ms, To: 500 * ms}, pause}} {
		host := newSimulatedHost(1, injectedRegression{})
		host.now = 0
		host.pauses = []hostwatch.Span{pause}
		host.speedBias = [arms]float64{1, 1, 1}
		b := Block{
			Concurrent: host.simulateClosedLoop(3*ms, 20, 1),
			Serial:     host.simulateClosedLoop(ms, 5, 1),
			Open:       host.simulateClosedLoop(ms, 5, 1),
		}
		b.reduce(recordedPauses)
		stalls := 0.0
		for _, totals := range b.Open.Totals {
			stalls += totals.Values[metric.Stalls]
		}
		if (stalls > 0) != (recordedPauses == nil) || b.PausedSeconds != 0.2*float64(len(recordedPauses)) {
			t.Errorf("with recorded pauses %v: got %v%% stalled time and %v s of paused time, "+
				"want stalls only if no pause was recorded", recordedPauses, stalls, b.PausedSeconds)
		}
	}
}

func TestHostPauseCountsOnlyWhileNoOperationCompletes(t *testing.T) {
	var operations []operation
	for at := time.Duration(0); at < 700*ms; at += ms {
		operations = append(operations, operation{From: at, To: at + ms})
	}
	got := halted([]hostwatch.Span{{From: 100 * ms, To: 500 * ms}, {From: 600 * ms, To: 900 * ms}}, operations)
	if want := (hostwatch.Span{From: 700 * ms, To: 900 * ms}); len(got) != 1 || got[0] != want {
		t.Errorf("got periods without completed operations %v, want only %v", got, want)
	}
}

func TestBuildThatIsSlowOnlyDuringPausesNeitherPassesNorFails(t *testing.T) {
	host := newSimulatedHost(1, injectedRegression{})
	host.pauses = nil
	host.recordedPauses = nil
	var blocks []Block
	for range 15 {
		blocks = append(blocks, host.simulateBlock())
	}
	before := Conclude(blocks, Limits{All: 0.5}).Outcome

	for i := range blocks {
		totals := &blocks[i].Concurrent.Totals[New]
		totals.Whole = map[string]float64{metric.TotalThroughput: totals.Values[metric.TotalThroughput] / 3}
	}
	if after := Conclude(blocks, Limits{All: 0.5}).Outcome; before != Pass || after != Inconclusive {
		t.Errorf("got %s without pauses and %s with them, want pass and inconclusive", before, after)
	}
}
