package faults

import (
	"math"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/stat"
)

// Overlay plots throughput and response time around the faults of one kind. It returns nil if no operations were
// recorded.
func (s *Trials) Overlay(kind string) page.Block {
	few := false
	offered := 0.0
	var aligned []*model.Arm
	for _, a := range s.Arms {
		e := s.aligned[a][kind]
		if e == nil || e.empty() {
			continue
		}
		aligned = append(aligned, a)
		few = few || len(e.windows) < stats.MinSample(.9)
		if a.Steady != nil && !a.RateChanges() {
			offered = max(offered, a.Rate())
		}
	}

	if len(aligned) == 0 {
		return nil
	}

	var arms []plot.OverlayArm
	for _, a := range aligned {
		arms = append(arms, s.overlayArm(a, kind, few))
	}

	bandName := "p10 to p90"
	if few {
		bandName = "minimum to maximum"
	}

	binMs := float64(s.aligned[aligned[0]][kind].bin) / 1e3
	return page.Figure{
		Figure: plot.FaultOverlay(plot.OverlayOptions{
			Name:         "overlay-" + format.Slug(kind),
			Kind:         kind,
			Alt:          "Throughput and response time around the fault.",
			BinMs:        binMs,
			OfferedPS:    offered,
			RateBand:     bandName,
			ResponseBand: "p10 to p90",
		}, arms),
		Caption: "All trials, with the fault at 0. Top: throughput, as the median over trials; an overshoot is the backlog " +
			"draining. Bottom: response time of the operations due in each bin. Operations without a response count as " +
			"slowest, and a bin with fewer than 36 operations shows their full range.",
	}
}

// band returns the p10 and p90 of a sample, or its minimum and maximum if the sample is small (few is true).
func band(sample stat.Sample, few bool) (low, high float64) {
	if few {
		return sample[0], sample[len(sample)-1]
	}
	return sample.OrderStatistic(.1), sample.OrderStatistic(.9)
}

// resumedUs returns the first acknowledgement after a trial's fault, or -1 if the fault did not interrupt the service.
func resumedUs(t *result.Trial) int64 {
	if !t.Interrupted() {
		return -1
	}
	return t.FirstAckUs
}

// overlayArm aggregates an arm's trials for the chart.
func (s *Trials) overlayArm(a *model.Arm, kind string, few bool) plot.OverlayArm {
	e := s.aligned[a][kind]
	since := func(of func(*result.Trial) int64) float64 {
		took := a.Sample(kind, func(t *result.Trial) (float64, bool) {
			return float64(of(t)-t.InjectUs) / 1e3, of(t) >= 0 && t.InjectUs >= 0
		})
		if len(took) == 0 {
			return math.NaN()
		}
		return took.OrderStatistic(.5)
	}

	o := plot.OverlayArm{
		Label:    a.Label,
		N:        len(e.windows),
		Detect:   since(func(t *result.Trial) int64 { return t.DetectUs }),
		Elect:    since(func(t *result.Trial) int64 { return t.ElectUs }),
		Commit:   since(func(t *result.Trial) int64 { return t.CommitUs }),
		FirstAck: since(resumedUs),
		Heal:     math.NaN(),
	}

	if kindOf(kind).Lasts() || kindOf(kind).All {
		o.Heal = since(func(t *result.Trial) int64 { return t.HealUs })
	}

	perSecond := 1e6 / float64(e.bin)
	for i := range e.bins {
		b := plot.OverlayBin{
			StartMs:       float64(int64(i)*e.bin-beforeFault) / 1e3,
			ResponseLowUs: math.NaN(),
			ResponseMidUs: math.NaN(),
			ResponseHiUs:  math.NaN(),
		}

		var rates []float64
		for trial := range e.acked {
			rates = append(rates, e.acked[trial][i]*perSecond)
		}

		if rates := stat.Sorted(rates); len(rates) > 0 {
			b.GoodputMid = rates.OrderStatistic(.5)
			b.GoodputLow, b.GoodputHigh = band(rates, few)
		}
		if responses := stat.Sorted(e.responses[i]); len(responses) > 0 {
			b.ResponseMidUs = max(1, responses.OrderStatistic(.5))
			b.ResponseLowUs, b.ResponseHiUs = band(responses, len(responses) < stats.MinSample(.9))
			b.ResponseLowUs = max(1, b.ResponseLowUs)
			b.ResponseHiUs = max(1, b.ResponseHiUs)
		}

		o.Bins = append(o.Bins, b)
	}

	return o
}
