package result

import (
	"testing"

	"github.com/raftmark/raftmark/internal/finding"
)

func TestWholeNumbersAreDerivedForAnEarlierRelease(t *testing.T) {
	attempt := func(perS float64, windowUs int64) SaturationRow {
		row := SaturationRow{Phase: SaturationSearch, Outcome: OutcomeHeld, RatePerS: perS, OfferedPerS: perS, ToUs: windowUs}
		row.N = int64(perS) // of one second
		return row
	}
	r := &Result{
		Stages:     []StageRow{{Phase: "steady", AnsweredUs: 1}, {Phase: "disturbed", AnsweredUs: 100}},
		Saturation: []SaturationRow{attempt(1000, 1e6), attempt(2000, 2e6)},
	}
	r.Summary.Findings = []Finding{{Code: finding.MeasuredAgain, Values: finding.Values{"replaced_s": 1.0}}}
	r.Summary.Arms = []Arm{{
		Steady:     &Steady{DurationS: 10, DisturbedS: 5, ServiceUs: Quantiles{N: 5}},
		Saturation: &Saturation{MaxPerS: 2000, Runs: []SaturationRun{{KneePerS: new(2000.0)}}},
	}}

	r.deriveWhole()
	whole := r.Summary.Arms[0].Whole()
	if s := whole.Steady; s.CommitUs.N != 2 || s.ServiceUs.N != 0 {
		t.Errorf("got %+v, want both commits, and no service times", s)
	}
	if s := whole.Saturation; s.MaxPerS != 1000 || !s.LowerBound {
		t.Errorf("got %+v, want a knee of at least 1000/s", s)
	}
}

func TestCIFilesIncludeDisturbedRuns(t *testing.T) {
	w := &Writer{}
	arm := Arm{Exchange: &Exchange{Cells: []ExchangeCell{{Disturbed: 1, PerS: Median{N: 1, Median: new(900.0)}}}}}
	arm.ClosedRuns = [][]ClosedPoint{{{PerS: 900}}, {{PerS: 100, Disturbed: true}}}
	arm.Closed = ClosedMedians(arm.ClosedRuns)
	w.exchange = []ExchangeRow{{PerS: 900}, {PerS: 100, Foreign: 1}}

	rates := w.ciEntriesOf(Summary{Arms: []Arm{arm}}).bigger
	if len(rates) != 2 || rates[0].Value != 500 || rates[1].Value != 500 {
		t.Errorf("got %+v, want 500/s for the closed loop and the transport", rates)
	}
}
