package trials

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/faults"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// spectrum draws the latencies of each arm in the steady state and around faults.
type spectrum struct {
	*model.Study
	faults map[*model.Arm]*aroundFaults
}

// aroundFaults holds the operations that were in flight between a fault and the end of its trial.
type aroundFaults struct {
	model.Latencies
	windows []model.Window
}

func newSpectrum(s *model.Study) *spectrum {
	x := &spectrum{Study: s, faults: map[*model.Arm]*aroundFaults{}}
	for _, a := range s.Arms {
		x.faults[a] = &aroundFaults{windows: faults.Struck(a)}
	}
	return x
}

func (x *spectrum) take(a *model.Arm, op *result.OpRow, response float64) {
	around := x.faults[a]
	_, due := model.Find(around.windows, op.IntendedUs)
	if _, ended := model.Find(around.windows, op.DoneUs); due || ended {
		around.Add(op, response)
	}
}

// panels returns one panel for the steady state and one for the faults, omitting a panel with too few operations.
func (x *spectrum) panels() []plot.SpectrumPanel {
	panels := []plot.SpectrumPanel{{Label: "Steady state"}, {Label: "Around a fault"}}
	for _, a := range x.Arms {
		for i, line := range []plot.SpectrumArm{steady.Percentiles(x.Study, a), x.faults[a].Line(a.Label)} {
			if len(line.Response)+len(line.Values) > 0 {
				panels[i].Arms = append(panels[i].Arms, line)
			}
		}
	}
	return slices.DeleteFunc(panels, func(p plot.SpectrumPanel) bool { return len(p.Arms) == 0 })
}

func (x *spectrum) figure() page.Block {
	return page.Figure{
		Figure: plot.Spectrum("percentiles", x.panels()),
		Caption: "Response time by percentile. " + steady.PercentilesLegend(x.Study, "operations") + " A line ends where " +
			"its sample is too small, or where it reaches the operations without a response. Each panel has its own scale.",
	}
}
