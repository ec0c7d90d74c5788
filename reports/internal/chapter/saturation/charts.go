package saturation

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// curves draws latency against offered load.
func curves(s *model.Study, all []search) page.Block {
	o := plot.SaturationOptions{
		Name:  "saturation",
		Title: "Latency against offered load",
		SLOUs: all[0].Saturation.SLOP99Us,
	}

	if len(all[0].Saturation.Runs) > 1 {
		o.IntervalOfKnees = "geometric mean and range of the runs"
	}
	if all[0].Saturation.ConfirmS > 0 {
		o.Short, o.Long = seconds(s, "hold"), seconds(s, "confirm")
	}

	var arms []plot.SaturationArm
	for _, x := range all {
		if x.FloorUs != nil && (o.FloorUs == 0 || *x.FloorUs < o.FloorUs) {
			o.FloorUs = *x.FloorUs
		}

		arm := plot.SaturationArm{Label: x.Label, Knee: x.knee}
		for i := range s.Saturation {
			r := &s.Saturation[i]
			if r.Arm == x.Name && r.Phase == result.SaturationSearch && r.Outcome != result.OutcomeInvalid && r.P50Us > 0 {
				p := plot.SaturationPoint{
					OfferedPS: r.RatePerS,
					P50:       answered(r, .5, r.P50Us),
					P99:       answered(r, .99, r.P99Us),
					Held:      r.Outcome == result.OutcomeHeld,
					Long:      r.ConfirmS > 0,
				}
				if p.P99 < 0 {
					p.P99 = math.NaN()
				}
				arm.Points = append(arm.Points, p)
			}
		}

		for _, p := range x.Saturation.Points {
			if p.Held+p.Missed > 0 {
				p50, p99 := x.medians(s, p)
				arm.Medians = append(arm.Medians, plot.SaturationMedian{OfferedPS: p.OfferedPerS, P50: p50, P99: p99})
			}
		}
		arms = append(arms, arm)
	}

	falling := ""
	if all[0].Saturation.Method == result.MethodDescent {
		falling = " A step of the falling load can include the backlog of the step before it."
	}

	return page.Figure{
		Figure: plot.Saturation(o, arms),
		Caption: "A mark is one attempt at a rate, and the lines join the medians of the short ones. A vertical line is a " +
			"knee. Invalid attempts are omitted, and a mark at the top edge is off the scale or had no reply. " +
			"Beyond the knee the queue grows, so latency there depends on how long the rate is offered." + falling,
	}
}

// answered returns us, the stored q-quantile of one attempt at an offered rate. It returns +Inf if the operation at
// that quantile did not succeed, because the stored value is then the client's timeout and not a measured time.
func answered(r *result.SaturationRow, q, us float64) float64 {
	if lost := r.Failed + r.Unknown + r.Shed; us >= 0 && float64(lost) > (1-q)*float64(r.N) {
		return math.Inf(1)
	}
	return us
}

// medians returns the median p50 and p99 at an offered rate. A quantile is +Inf if, in any attempt at that rate, the
// operation at that quantile did not succeed.
func (x search) medians(s *model.Study, p result.SaturationPoint) (p50, p99 float64) {
	p50 = p.P50Us
	p99 = p.P99Us
	for i := range s.Saturation {
		if r := &s.Saturation[i]; r.Arm == x.Name && r.RatePerS == p.OfferedPerS && r.Phase == result.SaturationSearch &&
			r.ConfirmS == 0 && r.Outcome != result.OutcomeInvalid {
			p50, p99 = answered(r, .5, p50), answered(r, .99, p99)
		}
	}
	return p50, p99
}

// attempts draws the p99 of every attempt, including those made after the saturation search found the knee.
func attempts(s *model.Study, all []search) page.Block {
	var panels []plot.LoadPanel
	for _, x := range all {
		panel := plot.LoadPanel{Label: x.Label, HeldPS: x.held}
		for i := range s.Saturation {
			if r := &s.Saturation[i]; r.Arm == x.Name && r.Outcome != result.OutcomeInvalid && r.P99Us > 0 {
				panel.Dots = append(panel.Dots, plot.LoadDot{
					PerS: r.RatePerS,
					Us:   answered(r, .99, r.P99Us),
					Held: r.Outcome == result.OutcomeHeld,
				})
			}
		}
		panels = append(panels, panel)
	}

	caption := "A filled dot is an attempt that was sustained, and a red ring one that was missed."
	if slices.ContainsFunc(all, func(x search) bool { return len(x.Saturation.WholeShares) > 0 }) {
		caption += " An attempt omits the time in which the host was busy."
	}

	return page.Figure{
		Figure:  plot.LoadDots("load", "p99 latency of every attempt", all[0].Saturation.SLOP99Us, panels),
		Caption: caption,
	}
}
