package steady

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/frame"
	"github.com/raftmark/raftmark/reports/internal/settings"
	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// Condition says what was the matter in the steady phases: normal when nothing was.
func Condition(s *study.Study, normal string) string {
	var shares []float64
	for _, a := range s.Arms {
		share, _ := study.Flatten(a.Config)["slow_follower"].(float64)
		shares = append(shares, 100*share)
	}
	if len(shares) == 0 {
		return normal
	}
	switch least, most := slices.Min(shares), slices.Max(shares); {
	case most == 0:
		return normal
	case least == most:
		return fmt.Sprintf("With one follower stopped for %.0f %% of the time", most)
	default:
		return fmt.Sprintf("With one follower stopped for %.0f to %.0f %% of the time", least, most)
	}
}

// Finding says how fast the clients were answered without faults.
func Finding(s *study.Study) string {
	of := func(pick func(result.Quantiles) *float64) []study.Told {
		return s.ToldOf(func(a *study.Arm) *float64 {
			if a.Steady == nil {
				return nil
			}
			return pick(a.Steady.ResponseUs)
		}, table.Duration)
	}
	mid, tail := of(study.P50), of(study.P99)
	if len(mid) == 0 {
		return ""
	}
	var rates []float64
	for _, a := range s.Arms {
		if a.Steady != nil {
			rates = append(rates, a.Steady.AchievedPerS)
		}
	}
	text := fmt.Sprintf("%s, at %s, the response took %s at the median", Condition(s, "Without faults"),
		show.Over(rates, show.Rate).Text, s.Tell(mid))
	if len(tail) > 0 {
		text += ", and " + s.Tell(tail) + " at p99"
	}
	return text + "."
}

// Contests says in what the steady phases of arms differ: metric by metric for two arms, counted for more.
func Contests(s *study.Study) []string {
	all := comparisons(s)
	if len(all) == 0 {
		return nil
	}
	first := s.Arms[0].Label
	counts := map[string]int{}
	var parts []string
	for _, c := range all {
		counts[c.verdict]++
		parts = append(parts, c.metric+" "+c.verdict)
	}
	if len(s.Arms) == 2 {
		return []string{fmt.Sprintf("%s against %s without faults: %s.", all[0].arm, first, strings.Join(parts, ", "))}
	}
	return []string{fmt.Sprintf("Against %s without faults, of %d comparisons of response times %d are better and %d "+
		"worse; %d inconclusive.", first, len(all), counts[verdictBetter], counts[verdictWorse], counts[cannotResolve])}
}

// Section is the phase without faults; more are figures that stand elsewhere when there is room for them.
func Section(s *study.Study, more ...page.Block) (page.Section, error) {
	section := page.Section{ID: "steady", Title: "Steady state"}
	heat, err := heatFigure(s)
	blocks := append([]page.Block{
		page.Table{Table: latencyTable(s)}, page.Table{Table: countsTable(s)},
		page.Table{Table: scheduleTable(s)}, page.Table{Table: wireTable(s)},
		RunsFigure(s),
	}, more...)
	if blocks = frame.Present(append(blocks, throughputTimeline(s), heat)); len(blocks) > 0 {
		section.Blocks = append([]page.Block{page.Paragraph("The phase without faults, after the warm-up. The percentiles " +
			"are of single operations of one run and have no interval: operations of a run depend on each other.")},
			blocks...)
	}
	return section, err
}

// Quantities are the quantities of a map of two settings: the steady phase of each run.
func Quantities() []settings.Quantity {
	return []settings.Quantity{
		{Title: "response time p50", Unit: plot.UnitMicroseconds,
			Of: func(a *study.Arm) []float64 { return valueOfEachRun(a, study.P50) }},
		{Title: "response time p99", Unit: plot.UnitMicroseconds,
			Of: func(a *study.Arm) []float64 { return valueOfEachRun(a, study.P99) }},
	}
}

// wireTable is what a commit costs between the nodes.
func wireTable(s *study.Study) *table.Table {
	t := &table.Table{
		Caption: "What the nodes sent each other for a committed entry of the steady phase: all nodes together, heartbeats " +
			"included, bytes at the sockets without headers of UDP, TCP and below.",
		Columns: s.Columns("commits", "messages", "bytes", "segments", "system calls"),
	}
	for _, a := range s.Arms {
		w := a.Wire
		if w == nil {
			continue
		}
		segments := show.Missing()
		if w.Segments != nil {
			segments = table.Of(table.Significant(*w.Segments))
		}
		t.Add(table.Of(a.Label), show.Count(w.Commits), table.Of(table.Significant(w.Messages)),
			table.Of(table.Significant(w.Bytes)), segments, table.Of(table.Significant(w.Calls)))
	}
	return t
}

// Headline is the response time of each arm, beside its floor, and what was not answered or lost.
func Headline(s *study.Study) *table.Table {
	t := &table.Table{
		Caption: "Without faults: response time from the intended start.",
		Columns: s.Columns("offered", "achieved", "p50", "p50 / floor", "p99", "p99.9", "max", "not ok", "lost writes"),
	}
	for _, a := range s.Arms {
		if a.Steady != nil {
			cells := append([]table.Cell{table.Of(a.Label)}, Cells(a.Steady)...)
			notOK := a.Steady.Failed + a.Steady.Unknown + a.Steady.Shed
			cells = slices.Insert(cells, afterP50, a.TimesFloor(a.Steady.ResponseUs.P50))
			t.Add(append(cells, show.Count(notOK), show.Lost(a.Safety))...)
		}
	}
	return t
}

// afterP50 is the place after the median, of the cells of an arm and its Cells.
const afterP50 = 4

// Cells are the rates and response times of a phase, from what was offered to the slowest.
func Cells(s *result.Steady) []table.Cell {
	if s == nil {
		return []table.Cell{show.Missing(), show.Missing(), show.Missing(), show.Missing(), show.Missing(), show.Missing()}
	}
	r := s.ResponseUs
	achieved := table.PerSecond(s.AchievedPerS)
	if s.AchievedPerS < .99*s.OfferedPerS {
		achieved = table.Cell{Text: achieved.Text + " (< 99 %)", Tone: table.Bad}
	}
	return []table.Cell{
		table.PerSecond(s.OfferedPerS), achieved, show.P50(r), show.P99(r), show.Us(r.P999, r.N, .999),
		show.UsMax(r.Max),
	}
}

func latencyTable(s *study.Study) *table.Table {
	t := &table.Table{
		Caption: "Steady phase. Response is from the intended start, service from the first attempt, lag is the " +
			"generator's own.",
		Columns: s.Columns("latency", "n", "p50", "p90", "p99", "p99.9", "max"),
	}
	t.Columns[1].Text = true
	for _, a := range s.Arms {
		if a.Steady == nil {
			continue
		}
		for _, l := range []struct {
			name string
			q    result.Quantiles
		}{{"response", a.Steady.ResponseUs}, {"service", a.Steady.ServiceUs}, {"send lag", a.Steady.SendLagUs}} {
			t.Add(table.Of(a.Label), table.Of(l.name), show.Count(l.q.N), show.P50(l.q),
				show.P90(l.q), show.P99(l.q), show.P999(l.q), show.UsMax(l.q.Max))
		}
	}
	return t
}

func countsTable(s *study.Study) *table.Table {
	t := &table.Table{
		Caption: "Operations of the steady phase by outcome.",
		Columns: s.Columns("duration", "offered", "achieved", "ok", "failed", "unknown", "shed"),
	}
	for _, a := range s.Arms {
		if st := a.Steady; st != nil {
			t.Add(table.Of(a.Label), table.Time(st.DurationS*1e6), table.PerSecond(st.OfferedPerS),
				Cells(st)[1], show.Count(st.OK), show.Bad(st.Failed), show.Bad(st.Unknown), show.Bad(st.Shed))
		}
	}
	return t
}

// scheduleTable shows the steps of a schedule, each run's by itself.
func scheduleTable(s *study.Study) *table.Table {
	t := &table.Table{
		Caption: "Steps of the schedule, response time by the intended instant.",
		Columns: s.Columns("run", "step", "rate", "offered", "achieved", "p50", "p99", "max", "not ok"),
	}
	for _, a := range s.Arms {
		for _, p := range a.SteadySteps {
			q := p.ResponseUs
			t.Add(table.Of(a.Label), show.Count(p.Run), show.Count(p.Step),
				table.PerSecond(p.RatePerS), table.PerSecond(p.OfferedPerS), table.PerSecond(p.AchievedPerS),
				show.P50(q), show.P99(q), show.UsMax(q.Max), show.Bad(p.NotOK))
		}
	}
	return t
}

// RunsFigure shows what runs of one arm differ by; without two runs of an arm there is none.
func RunsFigure(s *study.Study) page.Block {
	var panels []plot.RunPanel
	for _, metric := range []struct {
		name string
		of   func(result.Quantiles) *float64
	}{
		{"p50", study.P50},
		{"p99", study.P99},
	} {
		panel := plot.RunPanel{Metric: metric.name}
		for _, a := range s.Arms {
			if len(runValues(a, metric.of)) >= 2 {
				panel.Rows = append(panel.Rows, plot.RunRow{Label: a.Label, Values: valueOfEachRun(a, metric.of)})
			}
		}
		if len(panel.Rows) > 0 {
			panels = append(panels, panel)
		}
	}
	finding := "Settings differ where the dots of their runs part"
	if len(s.Arms) == 1 {
		finding = "What a repetition changes by itself"
	}
	return page.Figure{
		Figure: plot.RunDots("run-to-run", panels), Finding: finding,
		Caption: "The response time of each run's steady phase, from the intended start, at the median of its operations " +
			"and, where each run has enough of them, at their 99th percentile. A run is a cluster of its own, started anew.",
		How: "How far the dots of one row lie apart is what a repetition changes by itself: a difference between rows is " +
			"one only when their dots part. Dots that drift from the uppermost to the lowest follow the time of day, and not " +
			"the setting.",
		Not: "What happened within a run; see the heat map and the timeline.",
	}
}

// valueOfEachRun is NaN for a run that has too few operations for the value.
func valueOfEachRun(a *study.Arm, of func(result.Quantiles) *float64) []float64 {
	values := make([]float64, len(a.SteadyRuns))
	for i := range values {
		values[i] = math.NaN()
		if v := of(a.SteadyRuns[i].ResponseUs); v != nil {
			values[i] = *v
		}
	}
	return values
}
