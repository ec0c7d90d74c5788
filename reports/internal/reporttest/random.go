package reporttest

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

// The loads of a random comparison.
const (
	OpenLoop    = "open loop"
	ClosedLoop  = "closed loop"
	FaultTrials = "fault trials"
)

const offeredPerS = 2000

// Random is a generated comparison, with the truth about it.
type Random struct {
	Load      string
	Arms      []RandomArm
	LeftEarly bool // some arm has fewer rounds than another

	result result.Result
	random *rand.Rand
	host   []float64 // the factor by which the host slows each round
	noise  float64   // standard deviation of the logarithm of a run's value
	levels []int     // the numbers of clients of a closed loop
	fault  string    // the kind of the trials
	// extend, if set, adds to each arm what only a part of an overview has.
	extend func(*Random, RandomArm, *result.Arm)
}

// RandomArm is the truth about an arm of a [Random].
type RandomArm struct {
	Name      string
	Status    result.Status
	Disturbed bool
	// Runs has the value of each run or trial, over all of its time. Times are in microseconds.
	Runs map[analysis.Key][]float64

	rounds   int
	slowness float64
}

// NewRandom generates a comparison of two to six arms on one or two axes.
func NewRandom(seed uint64) *Random {
	g := &Random{
		Load:   []string{OpenLoop, ClosedLoop, FaultTrials}[seed%3],
		random: rand.New(rand.NewPCG(seed, 0)),
		fault:  faultkind.LeaderKill,
	}
	g.generate(nil)
	return g
}

// generate measures the named arms, or random ones if names is nil.
func (g *Random) generate(names []string) {
	random := g.random
	g.noise = pick(random, 0.005, 0.03, 0.3)
	g.levels = pick(random, []int{32}, []int{1, 64})
	g.result.Manifest = result.Manifest{
		Name:        "random",
		Started:     time.Date(2026, 2, 3, 4, 5, 6, 0, time.UTC),
		Environment: result.Environment{CPUs: 2, Placement: "inproc"},
	}
	g.result.Summary.Verdict = result.VerdictOK

	rounds := pick(random, 1, 3, 5, 8, 12)
	interleave := pick(random, "runs", "rounds")
	budget := interleave == "rounds" && rounds > stats.BlocksMin && random.IntN(3) > 0
	for range rounds {
		g.host = append(g.host, math.Exp(0.05*random.NormFloat64()))
	}

	var final []string
	scale := pick(random, 0.1, 1, 1, 30)
	if names == nil {
		names = randomNames(random)
	}
	for i, name := range names {
		arm := RandomArm{
			Name:      name,
			Status:    g.randomStatus(),
			Disturbed: random.IntN(5) == 0,
			Runs:      map[analysis.Key][]float64{},
			rounds:    rounds,
			slowness:  scale * pick(random, 1, 1, 1.02, 1.3, 2, 25),
		}
		if budget && i > 1 && random.IntN(2) == 0 {
			arm.rounds = stats.BlocksMin + random.IntN(rounds-stats.BlocksMin)
			g.LeftEarly = true
		} else {
			final = append(final, name)
		}
		g.add(arm, interleave)
	}

	g.result.Summary.FillFindings()
	if budget {
		g.result.Summary.Sequential = &result.Sequential{
			Precision: stats.DefaultPrecision,
			Metrics:   analysis.DecisiveMetrics(),
			Final:     final,
		}
		analysis.Decide(&g.result)
	}
}

// Status returns the status that the whole result must have.
func (g *Random) Status() result.Status {
	for _, status := range []result.Status{result.StatusInvalid, result.StatusOverloaded} {
		if slices.ContainsFunc(g.Arms, func(a RandomArm) bool { return a.Status == status }) {
			return status
		}
	}
	return result.StatusOK
}

// Write writes the result to dir, with its CI files.
func (g *Random) Write(dir string) error {
	w, err := result.Create(dir)
	if err != nil {
		return err
	}
	r := &g.result
	return errors.Join(w.WriteManifest(r.Manifest), w.WriteTrials(r.Trials), w.WriteStages(r.Stages),
		w.WriteSummary(r.Summary), w.WriteCI(r.Summary, analysis.Tabulate(r)), w.Close())
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// randomNames returns the names of the arms. No value of an axis is a word that a report has for another reason.
func randomNames(random *rand.Rand) (names []string) {
	if random.IntN(2) == 0 {
		for _, value := range []string{"ash", "elm", "fir", "oak", "yew", "box"}[:2+random.IntN(5)] {
			names = append(names, "build="+value)
		}
		return names
	}

	second := pick(random, []string{""}, []string{",log=wal", ",log=pebble"}, []string{",rtt=2ms", ",rtt=30ms"})
	for _, transport := range []string{"tcp", "quic", "tls"}[:2+random.IntN(2)] {
		for _, setting := range second {
			names = append(names, "transport="+transport+setting)
		}
	}
	return names
}

func (g *Random) randomStatus() result.Status {
	switch n := g.random.IntN(10); {
	case n == 0:
		return result.StatusInvalid
	case n <= 2 && g.Load == OpenLoop:
		return result.StatusOverloaded
	default:
		return result.StatusOK
	}
}

// add generates the runs of an arm.
func (g *Random) add(truth RandomArm, interleave string) {
	arm := result.Arm{
		Name:       truth.Name,
		Durability: result.DurabilityFsync,
		Config:     map[string]any{"nodes": 3, "machine": "null", "runs": truth.rounds, "interleave": interleave},
	}

	switch g.Load {
	case OpenLoop:
		g.openLoop(truth, &arm)
	case ClosedLoop:
		g.closedLoop(truth, &arm)
	default:
		g.faultTrials(truth, &arm)
	}

	if g.extend != nil {
		g.extend(g, truth, &arm)
	}

	summary := &g.result.Summary
	if truth.Status == result.StatusInvalid {
		drift := result.NewFinding(finding.LatencyDrift, 1, finding.Values{"first_ms": 6, "second_ms": 60})
		arm.Validity = append(arm.Validity, drift.Line())
		drift.Arm = arm.Name
		summary.Findings = append(summary.Findings, drift)
	}
	if truth.Status != result.StatusOK {
		summary.Verdict = result.VerdictInvalid
	}
	summary.Arms = append(summary.Arms, arm)
	g.Arms = append(g.Arms, truth)
}

// slowdown returns the factor by which a run is slower than the nominal one, and the part of it that a busy host
// caused.
func (g *Random) slowdown(truth RandomArm, round int) (whole, busy float64) {
	busy = 1
	if truth.Disturbed && round%3 == 0 {
		busy = 3
	}
	return truth.slowness * g.host[round] * math.Exp(g.noise*g.random.NormFloat64()) * busy, busy
}

// record notes the value of a run, and returns it.
func (a RandomArm) record(name, at string, value float64) float64 {
	key := analysis.Key{Name: name, At: at}
	a.Runs[key] = append(a.Runs[key], value)
	return value
}

func latencies(p50, p99 float64) result.Quantiles {
	return result.Quantiles{N: 20_000, Min: new(p50 / 2), P50: &p50, P99: &p99, Max: new(2 * p99)}
}

// openLoop generates a steady phase. Its summary has the numbers of the last run, which no first screen may show.
func (g *Random) openLoop(truth RandomArm, arm *result.Arm) {
	tail := pick(g.random, 2.0, 2, 9)
	for round := range truth.rounds {
		slowdown, busy := g.slowdown(truth, round)
		run := result.SteadyRun{Run: round + 1, OfferedPerS: offeredPerS, AchievedPerS: offeredPerS}
		if truth.Status == result.StatusOverloaded {
			run.AchievedPerS *= 0.3 + 0.5*g.random.Float64()
			slowdown *= 50
		}

		truth.record(metric.Throughput, "", run.AchievedPerS)
		p50 := truth.record(metric.ResponseP50, "", 800*slowdown)
		p99 := truth.record(metric.ResponseP99, "", tail*p50)
		run.ResponseUs = latencies(p50/busy, p99/busy)
		if busy > 1 {
			run.Whole = &result.RunLatencies{ResponseUs: latencies(p50, p99)}
		}

		arm.SteadyRuns = append(arm.SteadyRuns, run)
		arm.Steady = &result.Steady{
			DurationS:    10,
			OfferedPerS:  offeredPerS,
			AchievedPerS: run.AchievedPerS,
			ResponseUs:   run.ResponseUs,
			Whole:        run.Whole,
		}
	}

	if truth.Status == result.StatusOverloaded {
		arm.Validity = []string{
			fmt.Sprintf("achieved %.1f/s of %d.0/s offered: below 99 %%", arm.Steady.AchievedPerS, offeredPerS),
		}
	}
}

// closedLoop generates the load levels. Their summary has the numbers of the last run, which no first screen may show.
func (g *Random) closedLoop(truth RandomArm, arm *result.Arm) {
	for round := range truth.rounds {
		slowdown, busy := g.slowdown(truth, round)
		arm.Closed = nil
		for _, clients := range g.levels {
			p := result.ClosedPoint{Proposers: clients, PayloadBytes: 128, N: 20_000, Disturbed: busy > 1}
			at := analysis.ClosedPoint(p)
			p.P50Us = truth.record(metric.ServiceP50, at, 400*slowdown*math.Sqrt(float64(clients)))
			p.P99Us = new(truth.record(metric.ServiceP99, at, 3*p.P50Us))
			p.PerS = truth.record(metric.Throughput, at, 1e6*float64(clients)/p.P50Us)
			arm.Closed = append(arm.Closed, p)
		}
		arm.ClosedRuns = append(arm.ClosedRuns, arm.Closed)
	}
}

// faultTrials generates leader kills. Their summary has medians, which no first screen may show.
func (g *Random) faultTrials(truth RandomArm, arm *result.Arm) {
	var all, undisturbed []float64
	for round := range truth.rounds {
		slowdown, busy := g.slowdown(truth, round)
		us := truth.record(metric.Outage, g.fault, math.Round(200e3*slowdown))
		start := int64(round+1) * 1e9
		end := start + int64(us)
		trial := result.Trial{
			Arm: arm.Name, Kind: g.fault, Trial: round + 1, Node: 1, Rounds: 1, Terms: 1,
			CommandUs: start, InjectUs: start, LastAckUs: start, DetectUs: end - 300, ElectUs: end - 200,
			CommitUs: end - 100, FirstAckUs: end, FirstWriteUs: end, RecoverUs: end, HealUs: end + 1e5,
			CaughtUpUs: end + 2e5, EndUs: end + 1e6, OutageMs: us / 1e3, LeaderlessMs: (us - 100) / 1e3,
		}

		all = append(all, trial.OutageMs)
		if busy > 1 {
			trial.DisturbedMs = trial.OutageMs / 2
		} else {
			undisturbed = append(undisturbed, trial.OutageMs)
		}
		g.result.Trials = append(g.result.Trials, trial)
	}

	fault := result.FaultSummary{Kind: g.fault, Trials: len(all), OutageMs: outages(all)}
	if len(undisturbed) == 0 {
		fault.Disturbed = true
	} else if len(undisturbed) < len(all) {
		fault.Undisturbed = &result.UndisturbedTrials{OutageMs: outages(undisturbed)}
	}
	arm.Faults = []result.FaultSummary{fault}
}

func outages(ms []float64) result.Quantiles {
	slices.Sort(ms)
	return result.Quantiles{N: len(ms), Min: &ms[0], P50: &ms[len(ms)/2], Max: &ms[len(ms)-1]}
}
