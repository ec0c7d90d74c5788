package result

import (
	"reflect"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
)

// For an even number of samples, earlier releases stored the lower of the two middle values as the median.
// correctMedians replaces such a median with the mean of the two, and leaves other stored values unchanged.
func TestStoredMediansAreCorrected(t *testing.T) {
	quantiles := func(n int, p50 float64) Quantiles { return Quantiles{N: n, P50: &p50} }
	r := &Result{}
	for i, ms := range []float64{400, 100, 300, 200, 600, 500} {
		r.Trials = append(r.Trials, Trial{Arm: "a", Kind: faultkind.LeaderKill, OutageMs: ms, LeaderlessMs: -1,
			LatencyDebtOpS: ms})
		r.Exchange = append(r.Exchange, ExchangeRow{Arm: "a", Run: i + 1, Mode: ModeEcho, P50Us: ms})
	}

	lowerMiddle := 300.0
	r.Summary.Arms = []Arm{{
		Name: "a",
		Faults: []FaultSummary{{
			Kind:           faultkind.LeaderKill,
			OutageMs:       quantiles(6, 300),
			LatencyDebtOpS: quantiles(6, 310),
			LeaderlessMs:   quantiles(5, 300),
		}},
		Exchange: &Exchange{Cells: []ExchangeCell{{Mode: ModeEcho, P50Us: Median{N: 6, Median: &lowerMiddle}}}},
	}}

	r.correctMedians()
	f := r.Summary.Arms[0].Faults[0]
	if *f.OutageMs.P50 != 350 || *f.LatencyDebtOpS.P50 != 310 || *f.LeaderlessMs.P50 != 300 {
		t.Errorf("got medians of %v (outage), %v (latency debt) and %v (leaderless time); want 350, 310 and 300",
			*f.OutageMs.P50, *f.LatencyDebtOpS.P50, *f.LeaderlessMs.P50)
	}
	if got := *r.Summary.Arms[0].Exchange.Cells[0].P50Us.Median; got != 350 {
		t.Errorf("median across runs: got %v, want 350", got)
	}
}

// correctMedians also corrects the medians across runs of the heartbeat, connection and saturation measurements.
func TestStoredMediansOverRunsAreCorrected(t *testing.T) {
	r := &Result{}
	storedMedian := func() Median { lowerMiddle := 2.0; return Median{N: 4, Median: &lowerMiddle} }
	for run, v := range []float64{4, 1, 8, 2} {
		r.Exchange = append(r.Exchange,
			ExchangeRow{Arm: "a", Mode: ModeHeartbeat, Beside: BesideAppend, P99Us: v, BytesPerS: v, SnapshotUs: -1},
			ExchangeRow{Arm: "a", Mode: ModeConnect, Beside: ConnectFresh, CPUUs: v, SocketBytes: v})
		r.Saturation = append(r.Saturation,
			SaturationRow{Arm: "a", Phase: SaturationSearch, RatePerS: 500, AchievedPerS: v, P50Us: v, P99Us: v},
			SaturationRow{Arm: "a", Run: run + 1, Phase: SaturationShare, Share: .6, P99Us: 99}, // superseded by the next row
			SaturationRow{Arm: "a", Run: run + 1, Phase: SaturationShare, Share: .6, P99Us: v, P999Us: -1})
	}

	exchange := &Exchange{
		Heartbeats:  []LaneDelay{{Beside: BesideAppend, P99Us: storedMedian(), BesideBytesPerS: storedMedian()}},
		Connections: []ConnectCost{{How: ConnectFresh, CPUUs: storedMedian(), SocketBytes: storedMedian()}},
	}
	s := &Saturation{
		Points: []SaturationPoint{{
			OfferedPerS:  500,
			AchievedPerS: 2,
			P50Us:        2,
			P99Us:        2,
			P50OverUs:    storedMedian(),
			P99OverUs:    storedMedian(),
		}, {OfferedPerS: 600, Invalid: 4}},
		Shares: []SaturationShares{{Share: .6, P99Us: storedMedian()}},
	}

	r.Summary.Arms = []Arm{{Name: "a", Exchange: exchange, Saturation: s}}
	r.correctMedians()
	heartbeat := exchange.Heartbeats[0]
	connect := exchange.Connections[0]
	point := s.Points[0]
	for name, got := range map[string]float64{
		"heartbeat":                         *heartbeat.P99Us.Median,
		"background traffic":                *heartbeat.BesideBytesPerS.Median,
		"connection CPU time":               *connect.CPUUs.Median,
		"socket bytes":                      *connect.SocketBytes.Median,
		"achieved rate":                     point.AchievedPerS,
		"p50":                               point.P50Us,
		"p99":                               point.P99Us,
		"p99 with confidence interval":      *point.P99OverUs.Median,
		"p99 at 0.6 times the maximum rate": *s.Shares[0].P99Us.Median,
	} {
		if got != 3 {
			t.Errorf("%s: got median %v, want 3, the mean of the middle values 2 and 4", name, got)
		}
	}

	if heartbeat.SnapshotUs.Median != nil || s.Shares[0].P999Us.Median != nil {
		t.Error("got a median for a metric that was not measured, want none")
	}
}

// For closed-loop results with two runs, earlier releases stored both runs but reported the slower one as the median.
func TestStoredMediansOfClosedLoopsAreCorrected(t *testing.T) {
	r := &Result{}
	slowRun := ClosedPoint{PerS: 100, N: 10, P50Us: 8}
	fastRun := ClosedPoint{PerS: 300, N: 30, P50Us: 2}
	r.Summary.Arms = []Arm{{Name: "a", Closed: []ClosedPoint{slowRun}, ClosedRuns: [][]ClosedPoint{{fastRun}, {slowRun}}}}
	r.correctMedians()
	if got := r.Summary.Arms[0].Closed[0]; !reflect.DeepEqual(got, ClosedPoint{PerS: 200, N: 20, P50Us: 5}) {
		t.Errorf("got %+v, want the mean of the two runs", got)
	}
}
