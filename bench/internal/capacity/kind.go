package capacity

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/turns"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// Kind implements the experiment.
type Kind struct {
	*run.Clusters
	arms   map[*experiment.Arm]*armRuns
	growth growth
	speeds speeds
}

// armRuns holds the levels and the rates of each run of an arm.
type armRuns struct {
	Points  [][]result.ClosedPoint
	Rates   [][]result.OpenPoint
	Fastest time.Duration // the minimum service time
}

// New returns the Kind for an experiment.
func New(e *experiment.Experiment) *Kind {
	k := &Kind{arms: experiment.TrackEach[armRuns](e)}
	for _, runs := range k.arms {
		runs.Fastest = loadgen.Forever
	}
	experiment.Track(e, &k.growth.decided)
	k.Clusters = run.NewClusters(e, func(r *run.Run) run.Procedure { return &levels{Run: r, kind: k} })
	return k
}

// levels is the state of one run.
type levels struct {
	*run.Run
	kind     *Kind
	points   []result.ClosedPoint
	finished bool // all levels are measured
	rates    []openRate
	windows  []observe.Window // the slices of the levels, and the rates
}

// Do measures each number of clients, and then each rate of an open loop.
func (r *levels) Do(ctx context.Context) error {
	var work *background
	if r.Cluster.CPUClock(ctx) != nil || scenario.Remote(r.Scenario) {
		work = &background{
			clock: func() turns.CPUClock { return r.Cluster.CPUClock(ctx) },
			read:  func() reading { return reading{r.Clock.Now(), r.Cluster.NodesCPU(ctx)} },
			limit: restLimit(time.Duration(r.Scenario.Steady)),
		}
		if err := work.calibrate(ctx); err != nil { // before a preload, whose compactions would count as idle time
			return err
		}
	}

	err := r.UnderClosedLoop(ctx, func(load *loadgen.Generator, trace *loadgen.Trace) error {
		for i, clients := range scenario.Levels(r.Scenario.Capacity) {
			if i >= len(r.Scenario.Capacity.Clients) && !r.kind.growth.includes(i) {
				break
			}

			l := &level{Run: r.Run, load: load, clients: clients, work: work, speeds: &r.kind.speeds}
			l.done = func(perS float64) { r.kind.growth.observe(i, throughput{clients, perS}) }
			if complete, err := l.measure(ctx); !complete {
				return err
			}
			r.points = append(r.points, l.point(trace))
			r.addWindows(observe.PhaseSteady, len(r.points), l.slices...)
		}

		r.finished = true
		return nil
	})
	if err != nil || !r.finished || !r.Scenario.Open.InRun(r.Number) {
		return err
	}
	return r.measureRates(ctx, work)
}

// addWindows notes the measured time of a level or a rate.
func (r *levels) addWindows(phase string, step int, spans ...hostwatch.Span) {
	for _, s := range spans {
		r.windows = append(r.windows, observe.Window{Span: s, Phase: phase, Step: step})
	}
}

// KeepsAllOps returns false: there are millions of operations, so only a sample is stored.
func (r *levels) KeepsAllOps(time.Duration) bool { return false }

// Record adds the levels of the run to its arm. It omits an unfinished run, unless it is the first.
func (r *levels) Record(m *run.Measurement, arm *experiment.Arm) run.Notes {
	runs := r.kind.arms[arm]
	if len(r.points) == 0 || (!r.finished && len(runs.Points) > 0) {
		return run.Notes{}
	}

	host := m.Host.Between(m.Closed.From, m.Closed.To)
	for i := range r.points {
		r.points[i].Disturbed = r.points[i].Disturbed || len(host.Foreign()) > 0
	}

	runs.Points = append(runs.Points, r.points)
	runs.Fastest = min(runs.Fastest, r.fastest(m))
	r.kind.AddMeasured(host)
	for _, p := range r.points {
		if r.kind.Pairs == nil {
			r.kind.Note(arm, "%s: %.0f/s  p50 %s", clientCount(p.Proposers), p.PerS,
				experiment.ShortUs(int64(p.P50Us)))
		}
	}

	if len(r.rates) > 0 {
		runs.Rates = append(runs.Rates, r.recordRates(m.Host, arm))
	}
	return run.Notes{Windows: r.windows}
}

// fastest returns the minimum service time of the more common class of operations, reads or writes. It includes the
// first requests of each turn, which meet no queue.
func (r *levels) fastest(m *run.Measurement) time.Duration {
	fastest := loadgen.Forever
	writes := r.Scenario.Load.ReadShare <= 0.5
	for e := range m.Ops.Due(m.From, m.Closed.To) {
		if e.Outcome == loadgen.OK && e.Kind.Writes() == writes {
			fastest = min(fastest, e.Done-e.Intended)
		}
	}
	return fastest
}

// Summarise adds the levels to the common cluster summary.
func (k *Kind) Summarise(arm *experiment.Arm, sum *result.Arm) []result.Finding {
	findings := k.SummariseClusters(arm, sum)
	sum.ClosedRuns = k.arms[arm].Points
	sum.Closed = result.ClosedMedians(sum.ClosedRuns)
	sum.OpenRuns = k.arms[arm].Rates
	sum.Open = result.OpenMedians(sum.OpenRuns)
	for _, p := range sum.Closed {
		sum.Connections.Add(p.Connections)
	}
	if len(sum.Closed) == 0 {
		findings = append(findings, result.NewFinding(finding.NothingMeasured, 0, nil))
	}
	findings = append(findings, concurrencyLimit(sum.Closed, float64(k.arms[arm].Fastest.Microseconds()))...)
	return slices.Concat(findings, generatorLimits(sum.Closed, runtime.GOMAXPROCS(0)))
}

// Write does nothing, because this kind has no files of its own.
func (k *Kind) Write(*result.Writer) error { return nil }

// The load generator may be the limit if it uses this share of its CPUs, or if the clients wait for it for this share
// of their time. Locks and single goroutines saturate long before all CPUs do, and local nodes need the other CPUs.
const generatorShareMax = 1.0 / 3

// generatorLimits returns a warning for each level that the load generator may have limited.
func generatorLimits(points []result.ClosedPoint, cpus int) (findings []result.Finding) {
	busyMax := generatorShareMax * float64(min(cpus, hostwatch.CountedCPUsMax))
	for _, p := range points {
		var why string
		if busy := p.GeneratorCPUUsPerOp * p.PerS / 1e6; busy >= busyMax {
			why = fmt.Sprintf("it kept %.1f of %d CPUs busy", busy, cpus)
		} else if p.Unsent >= generatorShareMax {
			why = fmt.Sprintf("the clients spent %.0f%% of their time waiting to send", 100*p.Unsent)
			if c := p.Connections; c.DepthMax == 1 && c.Max < p.Proposers {
				why += fmt.Sprintf(", and had only %d connections", c.Max)
			} else if limit := c.Max * c.DepthMax; limit > 0 && limit < p.Proposers {
				why += fmt.Sprintf(", and had at most %d requests in flight; raise --conns", limit)
			}
		} else {
			continue
		}
		findings = append(findings, result.NewFinding(finding.GeneratorLimit, 0,
			finding.Values{finding.At: with(p.Proposers), "clients": p.Proposers, finding.Detail: why}))
	}

	return findings
}

func with(clients int) string { return "with " + clientCount(clients) }

func clientCount(n int) string {
	if n == 1 {
		return "1 client"
	}
	return fmt.Sprintf("%d clients", n)
}
