package site

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/tools/stored"
)

// nightsOf returns a site of one latency that is about 1 ms, unless change sets another.
func nightsOf(nights int, change func(night int, f *facts, m *measured)) *pages {
	s := &pages{}
	for night := range nights {
		f := &facts{
			Started:  time.Date(2030, 1, 1+night, 3, 0, 0, 0, time.UTC),
			Scenario: "nightly",
			System:   fmt.Sprint("raftmark c", night),
			Arms: []armFacts{{Name: "a", Measured: []measured{
				{Quantity: quantity{Name: "p50 latency", Unit: "ms"}, Value: number(1 + 0.02*math.Sin(float64(2*night)))},
			}}},
		}
		change(night, f, &f.Arms[0].Measured[0])
		s.entries = slices.Insert(s.entries, 0, &entry{name: fmt.Sprint("night", night), Result: f})
	}
	return s
}

func TestIndexStatesWhatTheTrendsFound(t *testing.T) {
	slower := func(how func(m *measured)) func(int, *facts, *measured) {
		return func(night int, _ *facts, m *measured) {
			if night >= 20 {
				m.Value *= 1.5
				how(m)
			}
		}
	}
	blind := []string{"no lasting change in 25 results; no exact, undisturbed newest value in 1 of 1 lines", "!worse"}

	for name, c := range map[string]struct {
		nights int
		change func(int, *facts, *measured)
		want   []string
	}{
		"step": {25, slower(func(*measured) {}), []string{
			"1 lasting change in 25 results, the latest for the worse on 2030-01-21", "[2030-01-21](night20/report/",
			"worse: +", "| raftmark c20 | raftmark c19 |",
		}},
		"bounds":    {25, slower(func(m *measured) { m.Bound = result.AtMost }), blind},
		"busy host": {25, slower(func(m *measured) { m.Doubtful = true }), blind},
		"gaps":      {25, slower(func(m *measured) { m.Value = number(math.NaN()) }), blind},
		"steady":    {20, slower(nil), []string{"no lasting change in 20 results)"}},
		"young":     {3, slower(nil), []string{"needs 10 exact values", "!no lasting change"}},
		"other host": {21, func(night int, f *facts, _ *measured) { f.Host.Environment.CPUs = 2 + night/20 },
			[]string{"comparable with no earlier one, because it has processors 3, not 2", "!no lasting change"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := nightsOf(c.nights, c.change)
			reporttest.Contains(t, page.Markdown(page.Document{Next: s.trendsState(trendsOf(s.entries))}), c.want...)
		})
	}
}

func TestChartMarksTheFirstResultOfAChange(t *testing.T) {
	s := nightsOf(25, func(night int, _ *facts, m *measured) { m.Value = number(1 + night/20) })
	_, figures := trendsOf(s.entries)[0].section()
	reporttest.Contains(t, string(figures[0].SVG()), ">lasting change<")
	reporttest.Contains(t, string(figures[0].CSV()), "2030-01-21 · raftmark c20,a,2,ms,,,×2.00\n")
}

func TestBusyHostMovesNoLevel(t *testing.T) {
	for undisturbed, want := range map[float64]bool{0: false, 990: false, 500: true} {
		v := result.Value{Value: 1000, Undisturbed: undisturbed, Unit: metric.Micros}
		l := line{points: []*measured{new(measuredOf("p50", false, v))}}
		if got := math.IsNaN(l.evidence(0)); got != want {
			t.Errorf("1000 µs, and %v undisturbed: got ignored = %v", undisturbed, got)
		}
	}
}

func TestTrendKeepsTheWarningAboutABusyHost(t *testing.T) {
	idle := stored.OverviewPart(t, stored.Sixth, "latency")
	idle.Summary.Findings = nil
	busy := *idle
	busy.Summary.Findings = []result.Finding{{Code: "host-busy", Severity: result.SeverityWarning,
		Values: map[string]any{"busy_s": 5.0, "observed_s": 10.0, "process": "cc1"}}}

	section, _ := trendsOf([]*entry{entryOf(&busy), entryOf(idle)})[0].section()
	reporttest.Contains(t, page.Markdown(page.Document{Sections: []page.Section{section}}),
		"The host was busy in 1 of 2 results", "“cc1”, kept the host busy for 50%", "| busy |")
}

func TestEveryThresholdHasATrendWithItsLimit(t *testing.T) {
	r := stored.OverviewPart(t, stored.Sixth, "latency")
	arm := analysis.Tabulate(r).Arms[0]
	p50, _ := arm.Value(metric.ResponseP50, "")
	r.Summary.Gate = &result.Gate{Outcome: result.GateFailed, Checks: []result.Check{
		{Threshold: "response.p50<1ms", Arm: arm.Name, Metric: p50.Metric, Limit: 1000, Unit: p50.Unit, Value: &p50.Value},
		{
			Threshold: "outage.p95<3s", Arm: arm.Name, Metric: "outage.p95", At: "power-loss", Limit: 3e6,
			Unit: metric.Micros, Value: new(4e6), Bound: result.AtLeast,
		},
	}}

	_, figures := trendsOf([]*entry{reloaded(t, r), reloaded(t, r)})[0].section()
	var all string
	for _, f := range figures {
		all += string(f.SVG()) + string(f.CSV())
	}
	reporttest.Contains(t, all, ">limit response.p50&lt;1ms<", ",ms,,response.p50<1ms,", "power-loss outage.p95",
		">limit outage.p95&lt;3s<", ",4000,ms,lower,outage.p95<3s,")
}
