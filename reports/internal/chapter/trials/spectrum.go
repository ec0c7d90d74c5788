package trials

import (
	"math"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/faults"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/stat"
)

// spectrum collects the latencies of each arm in the steady state and around faults.
type spectrum struct {
	*model.Study
	seen map[*model.Arm]*armSpectrum
}

// armSpectrum holds the latencies of one arm.
type armSpectrum struct {
	faultFree    model.Latencies    // operations scheduled in a steady phase
	runs         []*model.Latencies // faultFree split by run
	aroundFault  model.Latencies    // operations in flight between a fault and the end of its trial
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
	if i, ok := model.Find(a.Calm, op.IntendedUs); ok {
		of.faultFree.Add(op, response)
		of.run(i).Add(op, response)
	}
	_, due := model.Find(of.faultWindows, op.IntendedUs)
	if _, ended := model.Find(of.faultWindows, op.DoneUs); due || ended {
		of.aroundFault.Add(op, response)
	}
}

// run returns the latencies of the i-th steady phase, counting from 0.
func (x *armSpectrum) run(i int) *model.Latencies {
	for len(x.runs) <= i {
		x.runs = append(x.runs, &model.Latencies{})
	}
	return x.runs[i]
}

// panels returns one panel for the steady state and one for the faults, omitting a panel with too few operations.
func (x *spectrum) panels() []plot.SpectrumPanel {
	var panels []plot.SpectrumPanel
	for _, w := range []struct {
		label string
		of    func(*armSpectrum) *model.Latencies
	}{
		{"Steady state", func(a *armSpectrum) *model.Latencies { return &a.faultFree }},
		{"Around a fault", func(a *armSpectrum) *model.Latencies { return &a.aroundFault }},
	} {
		panel := plot.SpectrumPanel{Label: w.label}
		for _, a := range x.Arms {
			l := w.of(x.seen[a])
			if l.Response.Len() < stat.MinSample(.5) {
				continue
			}
			arm := plot.SpectrumArm{
				Label:    a.Label,
				N:        l.Response.Len(),
				Response: model.Percentiles(&l.Response),
				Service:  model.Percentiles(&l.Service),
			}
			if l == &x.seen[a].faultFree {
				arm.Runs = runBand(x.seen[a].runs)
			}
			panel.Arms = append(panel.Arms, arm)
		}

		if len(panel.Arms) > 0 {
			panels = append(panels, panel)
		}
	}

	return panels
}

// runBand returns the minimum and maximum over runs at each percentile for which every run has enough samples. It
// returns nil if there is only one run.
func runBand(runs []*model.Latencies) []plot.PercentileRange {
	if len(runs) < 2 {
		return nil
	}

	least := runs[0].Response.Len()
	for _, run := range runs {
		least = min(least, run.Response.Len())
	}

	if least < stat.MinSample(.5) {
		return nil
	}

	qs := plot.SpectrumQuantiles(least)
	band := make([]plot.PercentileRange, len(qs))
	for i, q := range qs {
		band[i] = plot.PercentileRange{Q: q, LowUs: math.Inf(1)}
	}

	for _, run := range runs {
		for i, us := range run.Response.Quantiles(qs) {
			band[i].LowUs, band[i].HighUs = min(band[i].LowUs, us), max(band[i].HighUs, us)
		}
	}

	for i, r := range band {
		if math.IsInf(r.HighUs, 1) {
			return band[:i]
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

	counted := map[*model.Arm]*armSpectrum{}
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
			counted[a] = &armSpectrum{}
		}

		of := counted[a].run(run)
		for ns, count := range i.Histogram.ForEachBucket {
			us := float64(ns) / 1e3
			if i.Outcome != "ok" {
				us = math.Inf(1) // the file records a failed operation at its deadline
			}
			of.Response.AddN(us, 1, int(count))
		}
	}

	for a, all := range counted {
		kept := x.seen[a]
		kept.runs = all.runs
		kept.faultFree.Response = stat.Weighted{}
		for _, run := range all.runs {
			kept.faultFree.Response.Merge(&run.Response)
		}
	}
	return nil
}

func (x *spectrum) figure() page.Block {
	return page.Figure{
		Figure: plot.Spectrum("percentiles", x.panels()),
		Caption: "Response time by percentile, all runs pooled; each panel has its own scale. With several runs, the band " +
			"is their range. A line ends where its sample is too small, or where it reaches the operations without a response.",
	}
}
