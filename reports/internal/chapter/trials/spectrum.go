package trials

import (
	"maps"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/internal/faults"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// spectrum collects the latencies of each arm in the steady state and around faults.
type spectrum struct {
	*model.Study
	seen map[*model.Arm]*armSpectrum
}

// armSpectrum holds the latencies of one arm.
type armSpectrum struct {
	faultFree    model.Latencies // operations scheduled in a steady phase
	aroundFault  model.Latencies // operations in flight between a fault and the end of its trial
	faultWindows []model.Window
}

func newSpectrum(s *model.Study) *spectrum {
	x := &spectrum{Study: s, seen: map[*model.Arm]*armSpectrum{}}
	for _, a := range s.Arms {
		x.seen[a] = &armSpectrum{faultWindows: faults.Struck(a)}
	}
	return x
}

func (x *spectrum) take(a *model.Arm, op *result.OpRow, response float64) {
	of := x.seen[a]
	if _, ok := model.Find(a.Calm, op.IntendedUs); ok {
		of.faultFree.Add(op, response)
	}
	_, due := model.Find(of.faultWindows, op.IntendedUs)
	if _, ended := model.Find(of.faultWindows, op.DoneUs); due || ended {
		of.aroundFault.Add(op, response)
	}
}

// panels returns one panel for the steady state and one for the faults, omitting a panel with too few operations.
func (x *spectrum) panels() []plot.SpectrumPanel {
	panels := []plot.SpectrumPanel{{Label: "Steady state"}, {Label: "Around a fault"}}
	for _, a := range x.Arms {
		for i, line := range []plot.SpectrumArm{x.steadyLine(a), sampledLine(a, &x.seen[a].aroundFault)} {
			if line.N >= stats.MinSample(.5) {
				panels[i].Arms = append(panels[i].Arms, line)
			}
		}
	}
	return slices.DeleteFunc(panels, func(p plot.SpectrumPanel) bool { return len(p.Arms) == 0 })
}

func sampledLine(a *model.Arm, l *model.Latencies) plot.SpectrumArm {
	return plot.SpectrumArm{
		Label:    a.Label,
		N:        l.Response.Len(),
		Response: model.Percentiles(&l.Response),
		Service:  model.Percentiles(&l.Service),
	}
}

// steadyLine returns the distribution over all of the measured time, on which the result's table rests too. The
// recorded operations stand in for it if the result lacks it.
func (x *spectrum) steadyLine(a *model.Arm) plot.SpectrumArm {
	line := sampledLine(a, &x.seen[a].faultFree)
	whole := a.Whole()
	st := whole.Steady
	if st == nil {
		return line
	}

	line.Runs = runBand(whole.SteadyRuns)
	response, complete := x.Curve(a, "response", st.ResponseUs)
	if !complete && line.N > 0 {
		return line
	}

	answered := 1 - float64(st.Failed+st.Unknown+st.Shed)/float64(max(1, st.ResponseUs.N))
	line.N = st.ResponseUs.N
	line.Response = slices.DeleteFunc(response, func(p plot.Percentile) bool { return p.Q > answered })
	line.Service, _ = x.Curve(a, "service", st.ServiceUs)
	line.Runs = slices.DeleteFunc(line.Runs, func(r plot.PercentileRange) bool { return r.Q > answered })
	return line
}

// runBand returns the minimum and maximum over runs at each percentile from p50 that every run has. It returns nil
// if there is only one run.
func runBand(runs []result.SteadyRun) (band []plot.PercentileRange) {
	if len(runs) < 2 {
		return nil
	}

	byQuantile := map[float64][]float64{}
	for _, run := range runs {
		for _, p := range model.StoredPercentiles(run.ResponseUs) {
			byQuantile[p.Q] = append(byQuantile[p.Q], p.Us)
		}
	}

	for _, q := range slices.Sorted(maps.Keys(byQuantile)) {
		if us := byQuantile[q]; len(us) == len(runs) && q >= .5 {
			band = append(band, plot.PercentileRange{Q: q, LowUs: slices.Min(us), HighUs: slices.Max(us)})
		}
	}
	return band
}

// fromIntervals replaces the sampled response times of the steady state with those of all operations, if the
// result has interval histograms.
func (x *spectrum) fromIntervals() error {
	x.IntervalsRead = true
	byName := map[string]*model.Arm{}
	for _, a := range x.Arms {
		byName[a.Name] = a
	}

	counted := map[*model.Arm]*stats.Weighted{}
	for i, err := range x.Intervals() {
		if err != nil {
			return err
		}

		a := byName[i.Arm]
		run, ok := model.Find(a.Calm, i.From.Microseconds())
		if !ok || i.To.Microseconds() > a.Calm[run].To {
			continue
		}
		if counted[a] == nil {
			counted[a] = &stats.Weighted{}
		}

		for ns, count := range i.Histogram.ForEachBucket {
			us := float64(ns) / 1e3
			if i.Outcome != "ok" {
				us = math.Inf(1) // the file records a failed operation at its deadline
			}
			counted[a].AddN(us, 1, int(count))
		}
	}

	for a, all := range counted {
		x.seen[a].faultFree.Response = *all
	}
	return nil
}

func (x *spectrum) figure() page.Block {
	return page.Figure{
		Figure: plot.Spectrum("percentiles", x.panels()),
		Caption: "Response time by percentile. A line pools the operations of all runs, so it can differ from their " +
			"geometric mean, and the band is their range. A line ends where its sample is too small, or where it reaches " +
			"the operations without a response. Each panel has its own scale.",
	}
}
