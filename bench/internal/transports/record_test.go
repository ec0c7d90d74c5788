package transports

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/exchange"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

const ms = time.Millisecond

// Each arm is measured first and last equally often, because its position in the order may affect the measurement.
func TestArmOrderIsBalanced(t *testing.T) {
	const arms, runs, points = 3, 6, 36
	timesFirst := map[int]int{}
	timesLast := map[int]int{}
	for run := range runs {
		for point := range points {
			var order []int
			for position := range arms {
				order = append(order, turn(position, arms, run, point))
			}
			timesFirst[order[0]]++
			timesLast[order[arms-1]]++
			slices.Sort(order)
			if !slices.Equal(order, []int{0, 1, 2}) {
				t.Fatalf("run %d, point %d: got %v, want each arm once", run, point, order)
			}
		}
	}

	for arm := range arms {
		if want := runs * points / arms; timesFirst[arm] != want || timesLast[arm] != want {
			t.Errorf("arm %d was first %d times and last %d times, want %d each", arm, timesFirst[arm], timesLast[arm], want)
		}
	}
}

// newExchangeRecord returns the record of a transport benchmark, with one row (measurement) in echo mode and one in
// stream mode per run. During each measurement, other processes used the fraction otherCPU of the CPU.
func newExchangeRecord(runs int, otherCPU float64, roundTrips int64) *record {
	s := scenario.Default()
	s.Exchange = &scenario.Exchange{Sizes: []scenario.Size{64}, InFlight: []int{1}}
	s.Runs = runs
	armRecord := &record{arm: experiment.NewArm(scenario.Arm{Name: "transport=tcp", Scenario: s})}
	for run := range runs {
		for _, mode := range []string{result.ModeEcho, result.ModeStream} {
			row := newRow("transport=tcp", run+1)
			row.Mode = mode
			row.SizeBytes = 64
			row.InFlight = 1
			row.N = roundTrips
			row.Foreign = otherCPU
			if mode == result.ModeStream {
				row.InFlight = exchange.StreamWindow(64)
			}
			row.P50Us = float64(10 + run)
			armRecord.Rows = append(armRecord.Rows, *row)
		}
	}
	return armRecord
}

// failing returns the findings that invalidate a result.
func failing(findings []result.Finding) []result.Finding {
	return slices.DeleteFunc(slices.Clone(findings), func(f result.Finding) bool { return !f.Severity.Fails() })
}

// A budget summarizes after each round, and a note about its first rounds must not stay in the result.
func TestSummaryLeavesTheArmUnchanged(t *testing.T) {
	armRecord := newExchangeRecord(2, -1, 1000)
	_, findings := armRecord.summary()
	if benchtest.Count(findings, result.SeverityNote) == 0 || len(armRecord.arm.Findings) > 0 {
		t.Errorf("got %q, and %q in the arm, want notes only in the summary", findings, armRecord.arm.Findings)
	}
}

// A closed loop slows down without errors on a busy host. So a measurement is valid only if other processes used little
// CPU.
func TestExchangeValidityConditions(t *testing.T) {
	for _, c := range []struct {
		name       string
		otherCPU   float64
		roundTrips int64
		want       string // expected substring of the findings
	}{
		{"idle host", 0.01, 1000, ""},
		{"other processes just below the CPU limit", 0.19, 1000, ""},
		{"busy host", 0.4, 1000, "12 of 12 rows are disturbed, because other processes used more than 20%"},
		{"too few round trips", 0.01, 5, "only 5 round trips"},
	} {
		armRecord := newExchangeRecord(6, c.otherCPU, c.roundTrips)
		_, findings := armRecord.summary()
		if got := benchtest.Text(failing(findings)); (c.want == "") != (got == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
		hasWarning := benchtest.Count(findings, result.SeverityWarning) > 0
		if hasWarning {
			t.Errorf("%s: got warnings %q, want none", c.name, findings)
		}
	}

	if _, findings := newExchangeRecord(0, 0, 0).summary(); len(findings) == 0 {
		t.Error("got no finding although nothing was measured")
	}
}

// A row is disturbed if other processes used too much CPU. Disturbed rows are excluded from the medians. Up to 10% of
// them cause a warning, and more make the result invalid.
func TestDisturbedRowsAreLeftOut(t *testing.T) {
	for _, c := range []struct {
		disturbedRuns int // number of disturbed runs in echo mode
		wantInvalid   bool
	}{{0, false}, {1, false}, {2, true}, {3, true}} { // 2 of 12 rows are more than a tenth
		armRecord := newExchangeRecord(6, 0.01, 1000)
		for i := range c.disturbedRuns {
			armRecord.Rows[2*i].Foreign, armRecord.Rows[2*i].P50Us = 0.21, 1e6
		}
		s, findings := armRecord.summary()
		echoCell := s.Cells[0]
		if echoCell.Disturbed != c.disturbedRuns || echoCell.P50Us.N != 6-c.disturbedRuns || *echoCell.P50Us.Median > 15 ||
			s.Cells[1].Disturbed != 0 {
			t.Errorf("%d disturbed rows: got %+v, want those rows counted and excluded from the median", c.disturbedRuns,
				echoCell)
		}
		hasWarning := strings.Contains(benchtest.Text(findings), "warning: 1 of 12 rows")
		if (len(failing(findings)) > 0) != c.wantInvalid || hasWarning != (c.disturbedRuns == 1) {
			t.Errorf("%d disturbed rows: got findings %q, want a warning for 1 row and an invalid result for more",
				c.disturbedRuns, findings)
		}
	}
}

func TestSocketSummaryCoversAllSockets(t *testing.T) {
	socketSummary := ledgerOf(exchange.Facts{
		TLS: "TLS 1.3",
		Sockets: []exchange.Socket{
			{Network: "tcp", Congestion: "cubic", SendBufferBytes: 5, ReceiveBufferBytes: 7, SegmentBytes: 1448},
			{Network: "tcp", Congestion: "cubic", SendBufferBytes: 3, ReceiveBufferBytes: 9, SegmentBytes: 1400},
		},
	})
	if socketSummary.SendBufferBytes != [2]int{3, 5} || socketSummary.ReceiveBufferBytes != [2]int{7, 9} ||
		socketSummary.SegmentBytes != 1448 ||
		socketSummary.Congestion != "cubic (kernel)" || socketSummary.Connections != 2 {
		t.Errorf("got %+v, want both sockets counted, with their buffer size ranges and maximum segment size", socketSummary)
	}
}

// The slowest heartbeat of all runs is compared with the limit HeartbeatMax. A lost heartbeat exceeds any limit.
func TestSlowestHeartbeatIsCheckedAgainstLimit(t *testing.T) {
	for _, c := range []struct {
		name           string
		slowestLatency time.Duration
		lostCount      int
		want           bool
	}{{"below the limit", 49 * ms, 0, true}, {"above the limit", 51 * ms, 0, false},
		{"lost heartbeat", 2 * ms, 1, false}} {
		armRecord := newExchangeRecord(1, 0.01, 1000)
		armRecord.arm.Scenario.Exchange.HeartbeatMax = scenario.Duration(50 * ms)
		for _, background := range []exchange.Background{exchange.Append, exchange.OneLane} {
			latencies := hdrhistogram.New(100, int64(time.Minute), 3)
			sendLags := hdrhistogram.New(100, int64(time.Minute), 3)
			for range 500 {
				_ = latencies.RecordValue(int64(ms))
				_ = sendLags.RecordValue(int64(ms / 100))
			}
			_ = latencies.RecordValue(int64(c.slowestLatency))
			o := exchange.Beat{Background: background, Every: ms, Duration: 500 * ms}
			b := exchange.Beats{Sent: 501 + c.lostCount, Lost: c.lostCount, Times: sendLags, Lag: sendLags, FromDue: latencies}
			armRecord.addBeats(newRow("transport=tcp", 1), &o, b)
		}

		s, findings := armRecord.summary()
		for _, h := range s.Heartbeats {
			switch h.Beside {
			case result.BesideAppend:
				if h.Held == nil || *h.Held != c.want || h.BoundUs != 50_000 {
					t.Errorf("%s: got %+v, want Held (limit met) = %v", c.name, h, c.want)
				}
			default:
				if h.Held != nil {
					t.Errorf("%s, background traffic %s: got Held (limit met) = %v, want nil, because no limit applies", c.name,
						h.Beside, *h.Held)
				}
			}
		}

		if len(failing(findings)) > 0 {
			t.Errorf("%s: got findings %q, want a valid result even if the heartbeat limit is exceeded", c.name, findings)
		}
	}
}

// If heartbeats are sent late, they may miss the periods in which the transport is slow. The heartbeat latency limit
// then cannot be checked.
func TestLateHeartbeatsInvalidateResult(t *testing.T) {
	armRecord := newExchangeRecord(1, 0.01, 1000)
	armRecord.arm.Scenario.Exchange.HeartbeatMax = scenario.Duration(50 * ms)
	latencies := hdrhistogram.New(100, int64(time.Minute), 3)
	sendLags := hdrhistogram.New(100, int64(time.Minute), 3)
	for range 500 {
		_ = latencies.RecordValue(int64(ms))
		_ = sendLags.RecordValue(int64(30 * ms))
	}
	o := exchange.Beat{Background: exchange.Append, Every: ms, Duration: 500 * ms}
	armRecord.addBeats(newRow("transport=tcp", 1), &o,
		exchange.Beats{Sent: 500, Times: latencies, Lag: sendLags, FromDue: sendLags})
	if _, findings := armRecord.summary(); len(failing(findings)) != 1 ||
		!strings.Contains(failing(findings)[0].String(), "sent 30.0 ms late") {
		t.Errorf("got findings %q, want one about heartbeats sent 30 ms late", findings)
	}
}

// Metrics that were not measured are null, and fewer than six runs give no confidence interval.
func TestMediansOverRuns(t *testing.T) {
	s, _ := newExchangeRecord(6, 0, 1000).summary()
	cell := s.Cells[0]
	if m := cell.P50Us; *m.Median != 12.5 || *m.Low != 10 || *m.High != 15 {
		t.Errorf("got median %v with confidence interval [%v, %v], want 12.5 and [10, 15]", *m.Median, *m.Low, *m.High)
	}
	if cell.BytesPerMessage.Median != nil || cell.CPUUsPerMessage.Median != nil {
		t.Errorf("got %+v, want null for metrics that were not measured", cell)
	}
	s, _ = newExchangeRecord(5, 0, 1000).summary()
	if m := s.Cells[0].P50Us; m.Median == nil || m.Low != nil {
		t.Errorf("5 runs: got %+v, want a median without a confidence interval", m)
	}
}
