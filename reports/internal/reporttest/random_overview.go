package reporttest

import (
	"errors"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// RandomOverview is a generated overview, of which each part is a [Random].
type RandomOverview struct {
	Parts map[string]*Random
	index overview.Index
}

// NewRandomOverview generates an overview of three transports, or for an odd seed, of a deployment in three regions.
func NewRandomOverview(seed uint64) *RandomOverview {
	o := &RandomOverview{Parts: map[string]*Random{}}
	o.index = overview.Index{Parts: map[string]string{}, Omitted: map[string]string{}}
	random := rand.New(rand.NewPCG(seed, 1))
	add := func(part, load string, extend func(*Random, RandomArm, *result.Arm), names ...string) {
		g := &Random{Load: load, random: random, fault: faultkind.LeaderKill, extend: extend}
		if part == overview.RegionLoss {
			g.fault = faultkind.RegionLoss
		}
		g.generate(names)
		o.Parts[part] = g
		o.index.Parts[part] = "a-" + part
	}

	if seed%2 == 1 {
		o.index.Compared = "transport"
		o.index.Deployment = &overview.Deployment{}
		add(overview.Latency, OpenLoop, inRegions, "transport=tls", "transport=quic")
		add(overview.Standard, FaultTrials, trialsInRegions, "transport=tls")
		add(overview.Regions, OpenLoop, inRegions, "leader=east", "leader=central", "leader=west")
		add(overview.RegionLoss, FaultTrials, trialsInRegions,
			"lost_region=east", "lost_region=central", "lost_region=west")
		return o
	}

	transports := []string{"transport=tcp", "transport=tls", "transport=quic"}
	add(overview.Latency, OpenLoop, (*Random).trace, transports...)
	add(overview.Standard, FaultTrials, (*Random).openLoop, transports...)
	add(overview.Capacity, ClosedLoop, (*Random).throughClientPort, transports...)
	add(overview.Batching, ClosedLoop, (*Random).openRates, "batching=off,pipelining=off", "batching=off,pipelining=on",
		"batching=on,pipelining=off", "batching=on,pipelining=on")
	o.index.Omitted[overview.Sustained] = "It was not run."
	o.index.Omitted[overview.Loaded] = "It was not run."
	return o
}

// Write writes the overview to dir, and its parts to sibling directories.
func (o *RandomOverview) Write(dir string) error {
	var errs []error
	for part, g := range o.Parts {
		errs = append(errs, g.Write(filepath.Join(dir, "..", o.index.Parts[part])))
	}
	return errors.Join(append(errs, o.index.Write(dir))...)
}

// trialsInRegions adds the steady phase before the trials of a deployment.
func trialsInRegions(g *Random, truth RandomArm, arm *result.Arm) {
	g.openLoop(truth, arm)
	inRegions(g, truth, arm)
}

// inRegions puts a node into each of three regions, and splits the steady phase into reads and writes.
func inRegions(_ *Random, truth RandomArm, arm *result.Arm) {
	arm.Topology = &result.Topology{Clients: "east", Places: []result.Place{
		{Name: "east", Nodes: []uint64{1}, RoundTripsUs: []float64{1e3, 9e3, 70e3}},
		{Name: "central", Nodes: []uint64{2}, RoundTripsUs: []float64{9e3, 0, 60e3}},
		{Name: "west", Nodes: []uint64{3}, RoundTripsUs: []float64{70e3, 60e3, 0}},
	}}
	arm.Config["regions"] = map[string]any{"east": 1, "central": 1, "west": 1}
	arm.Config["system"] = "raftmark"
	arm.Config["leader"] = "east"
	axis, value, _ := strings.Cut(arm.Name, "=")
	arm.Config[axis] = value

	split := func(all result.Quantiles) (read, write result.Quantiles) {
		return latencies(*all.P50*0.6, *all.P99*0.7), latencies(*all.P50*1.3, *all.P99*1.2)
	}
	for i := range arm.SteadyRuns {
		run := &arm.SteadyRuns[i]
		run.ReadResponseUs, run.WriteResponseUs = split(run.ResponseUs)
		if whole := run.Whole; whole != nil {
			whole.ReadResponseUs, whole.WriteResponseUs = split(whole.ResponseUs)
		}
	}
	arm.Steady.ReadResponseUs, arm.Steady.WriteResponseUs = split(arm.Steady.ResponseUs)
	arm.Steady.Disturbed = truth.Disturbed && truth.rounds == 1
}

// trace adds the traced writes of a steady phase. In a disturbed run, a busy host slows a fifth of them tenfold.
func (g *Random) trace(truth RandomArm, arm *result.Arm) {
	const writes = 400 // per run, which is enough for a p99

	quantiles := func(us []float64) result.Quantiles { return result.Quantiles(stats.OrderOf(slices.Clone(us))) }
	var allWhole, allQuiet []float64
	for i := range arm.SteadyRuns {
		run := &arm.SteadyRuns[i]
		var whole, quiet []float64
		for n := range writes {
			row := result.StageRow{Arm: arm.Name, Run: run.Run, Index: uint64(n + 1), Phase: "steady"}
			row.AnsweredUs = int64(*run.ResponseUs.P50 * 0.7 * math.Exp(0.3*g.random.NormFloat64()))
			if run.Whole != nil && n%5 == 0 {
				row.Phase = "disturbed"
				row.AnsweredUs *= 10
			} else {
				quiet = append(quiet, float64(row.AnsweredUs))
			}
			whole = append(whole, float64(row.AnsweredUs))
			g.result.Stages = append(g.result.Stages, row)
		}

		run.CommitUs = quantiles(quiet)
		if run.Whole != nil {
			run.Whole.CommitUs = quantiles(whole)
		}
		truth.record(metric.CommitP50, "", *quantiles(whole).P50)
		truth.record(metric.CommitP99, "", *quantiles(whole).P99)
		allWhole, allQuiet = append(allWhole, whole...), append(allQuiet, quiet...)
	}

	s := arm.Steady
	s.CommitUs = quantiles(allQuiet)
	if len(allQuiet) < len(allWhole) {
		s.Whole = &result.RunLatencies{ResponseUs: arm.Whole().Steady.ResponseUs, CommitUs: quantiles(allWhole)}
	}
	s.Disturbed = truth.Disturbed && truth.rounds == 1
}

// throughClientPort makes a closed loop that of the part capacity.
func (g *Random) throughClientPort(truth RandomArm, arm *result.Arm) {
	arm.Config["capacity"] = map[string]any{"clients": []any{1.0, 64.0}}
	arm.Config["steady"] = "2s"
	g.openRates(truth, arm)
}

// openRates adds an open loop at two rates after a closed loop.
func (g *Random) openRates(truth RandomArm, arm *result.Arm) {
	arm.Config["open"] = map[string]any{"duration": "400ms"}
	for round := range truth.rounds {
		var points []result.OpenPoint
		for _, perS := range []float64{1000, 4000} {
			slowdown, busy := g.slowdown(truth, round)
			p := result.OpenPoint{OfferedPerS: perS, AchievedPerS: perS, N: 1000, Runs: 1, Held: 1, Disturbed: busy > 1}
			p.P50Us = slowdown * (500 + perS/10)
			p.P99Us = 4 * p.P50Us
			points = append(points, p)
		}
		arm.OpenRuns = append(arm.OpenRuns, points)
	}
	arm.Open = result.OpenMedians(arm.OpenRuns)
}
