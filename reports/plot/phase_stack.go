package plot

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"gonum.org/v1/plot"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// PhaseArm holds the phases of each trial of one arm.
type PhaseArm struct {
	Label  string
	Trials []PhaseTrial
}

// PhaseTrial breaks one trial's outage down into phases, in milliseconds.
type PhaseTrial struct {
	Trial                             int
	First, Elect, FirstCommit, Client float64
}

func (t PhaseTrial) total() float64 { return t.First + t.Elect + t.FirstCommit + t.Client }

// PhaseOptions describes the bars of a [PhaseStack].
type PhaseOptions struct {
	Name, Kind string
	First      string // name of the first phase, such as "detect"
	Share      string // the first phase as a noun, such as "detection"
	From       string // start of the first phase, such as "the fault"
}

// PhaseStack draws one stacked bar of failover phases per trial, ending at the first acknowledged write.
func PhaseStack(o PhaseOptions, arms []PhaseArm) Figure {
	d := drawing.NewData("Stacked bars, one for each trial. ",
		"arm", "rank", "trial", o.First+"_ms", "elect_ms", "first_commit_ms", "client_ms")
	l := drawing.Lines{Y: drawing.Axis{Unit: drawing.Plain}, Height: 165}
	most := 1
	for i := range arms {
		arm := &arms[i]
		arm.Trials = slices.SortedFunc(slices.Values(arm.Trials), func(a, b PhaseTrial) int {
			return cmp.Or(cmp.Compare(a.total(), b.total()), cmp.Compare(a.Trial, b.Trial))
		})
		phases := []drawing.Series{
			{Label: o.First, Tint: drawing.Sky, Box: true},
			{Label: "elect", Tint: drawing.Orange, Box: true},
			{Label: "first commit", Tint: drawing.Green, Box: true},
			{Label: "client redirect", Tint: drawing.Purple, Box: true},
		}

		sum := 0.0
		first := 0.0
		for rank, t := range arm.Trials {
			d.Row(arm.Label, rank+1, t.Trial, t.First, t.Elect, t.FirstCommit, t.Client)
			sum += t.total()
			first += t.First
			bar := drawing.Box{Left: float64(rank+1) - .42, Right: float64(rank+1) + .42}
			for k, ms := range []float64{t.First, t.Elect, t.FirstCommit, t.Client} {
				if ms > 0 {
					bar.Bottom = bar.Top
					bar.Top += ms
					phases[k].Boxes = append(phases[k].Boxes, bar)
				}
			}
		}

		most = max(most, len(arm.Trials))
		if sum > 0 {
			d.Sayf("%s: %s is %.0f %% of the total time. ", arm.Label, o.Share, 100*first/sum)
		}

		title := fmt.Sprintf("%s (%s)", arm.Label, format.Plural(len(arm.Trials), "trial"))
		l.Panels = append(l.Panels, drawing.Panel{Title: title, Series: phases})
	}

	l.X = drawing.Axis{
		Label:  "trials, from the shortest to the longest",
		Min:    .5,
		Max:    float64(most) + .5,
		Ticks:  trialTicks(most),
		NoGrid: true,
	}

	return d.Figure(o.Name, fmt.Sprintf(
		"Phases of %s, from %s to the first acknowledged write (ms; one bar per trial, sorted)", o.Kind, o.From), l.Draw)
}

func trialTicks(most int) plot.ConstantTicks {
	ticks, step := plot.ConstantTicks{{Value: 1, Label: "1"}}, max(1, int(drawing.NiceStep(float64(most)/12)))
	for i := max(2, step); i <= most; i += step {
		ticks = append(ticks, plot.Tick{Value: float64(i), Label: strconv.Itoa(i)})
	}
	return ticks
}
