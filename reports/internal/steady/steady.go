package steady

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis"
	"github.com/raftmark/raftmark/internal/view/show"
	"github.com/raftmark/raftmark/reports/internal/effects"
	"github.com/raftmark/raftmark/reports/internal/frame"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// Method returns the methodology notes for open-loop measurements.
func Method() []string {
	return []string{
		"The load is an open loop: the seed fixes the intended start of every operation. The warm-up is excluded.",
		"Response time runs from the intended start to the reply and includes retries. Service time runs from the first " +
			"attempt. Send lag is the load generator's own delay.",
		"Operations that failed, timed out or were shed count as at least the client timeout, so errors never improve a " +
			"percentile.",
	}
}

// Load describes the open-loop load for the setup section of a report. If rate is "", it uses the configured rate.
func Load(s *study.Study, rate string) string {
	var reads []string
	for _, a := range s.Arms {
		if share, ok := study.Flatten(a.Config)["load.read_share"].(float64); ok {
			reads = append(reads, show.Percent(share)+" reads")
		}
	}
	all := offered(s)
	if rate == "" && len(all) == len(s.Arms) && len(all) > 0 && !strings.Contains(s.Setting("load.rate"), " or ") {
		rate = all.Range()
	}
	rate = cmp.Or(rate, strings.ReplaceAll(s.Setting("load.rate"), "/s", " ops/s"))
	return strings.Join(show.Distinct("open loop", rate, frame.Settings(s, "load.payload", "%s values"),
		strings.Join(show.Distinct(reads...), " or ")), ", ")
}

// Metrics lists the metrics of the steady state. Throughput is included only if an arm was overloaded.
func Metrics() []analysis.Key {
	return []analysis.Key{
		{Name: analysis.Throughput}, {Name: analysis.ResponseP50}, {Name: analysis.TailMean}, {Name: analysis.ResponseP99},
	}
}

func rates(s *study.Study, of func(*result.Steady) float64) study.Values {
	return s.Values(func(a *study.Arm) *float64 {
		if a.Steady == nil {
			return nil
		}
		return new(of(a.Steady))
	}, show.Ops)
}

// offered returns the offered rate of each arm, formatted as in the setup section.
func offered(s *study.Study) study.Values {
	return s.Values(func(a *study.Arm) *float64 {
		if a.Steady == nil {
			return nil
		}
		return new(a.Rate())
	}, show.Offered)
}

func achieved(st *result.Steady) float64 { return st.AchievedPerS }

// Overloaded reports whether any arm did not keep up in the steady state.
func Overloaded(s *study.Study) bool {
	return slices.ContainsFunc(s.Arms, func(a *study.Arm) bool { return a.Overloaded && a.Steady != nil })
}

// Finding summarizes the steady state in one clause. It returns "" if no steady state was measured.
func Finding(s *study.Study) string {
	if Overloaded(s) {
		return "the cluster achieves " + rates(s, achieved).Range() + " of the " + offered(s).Range() + " offered"
	}
	p50, p99 := s.Range(s.Latencies(study.P50)), s.Range(s.Latencies(study.P99))
	if p50 == "" {
		return ""
	}
	if p99 != "" {
		p99 = " and p99 is " + p99
	}
	return "p50 latency is " + p50 + p99 + " at " + offered(s).Range()
}

// Opening returns the report summary for an experiment without faults.
func Opening(s *study.Study) frame.Opening {
	o := frame.Opening{Title: Finding(s), Numbers: []page.Number{
		s.Number("p50 latency"+OverRuns(s), s.Latencies(study.P50)),
		s.Number("p99 latency"+OverRuns(s), s.Latencies(study.P99)),
	}}
	if Overloaded(s) {
		o.Numbers[0] = s.Number("Achieved throughput", rates(s, achieved))
	}
	o.Cautions = Unsteady(s)
	if len(s.Arms) > 1 {
		o.Charts = []page.Block{bars(s)}
	}
	return o
}

// Unsteady returns a caution if the p99 of an arm differs materially between its runs. It names the widest range.
func Unsteady(s *study.Study) (caution []string) {
	widest := 0.0
	for _, a := range s.Arms {
		runs, spread := a.Runs(study.P99), a.Spread(study.P99)
		if spread != "" && slices.Max(runs)/slices.Min(runs) > widest {
			widest = slices.Max(runs) / slices.Min(runs)
			caution = []string{"The p99 latency of “" + show.Arm(a.Label) + "” varies widely" + spread + "."}
		}
	}
	return caution
}

// OverRuns returns the suffix that labels a headline number as a median over runs, or "" if there is only one run.
func OverRuns(s *study.Study) string {
	if slices.ContainsFunc(s.Arms, func(a *study.Arm) bool { return len(a.SteadyRuns) > 1 }) {
		return ", median of runs"
	}
	return ""
}

// bars compares the arms by p50 latency, or by throughput if some are overloaded.
func bars(s *study.Study) page.Block {
	title, unit, overloaded := "p50 latency of each arm", "p50 response time, µs", Overloaded(s)
	if overloaded {
		title, unit = "Achieved throughput of each arm, with "+offered(s).Range()+" offered", "ops/s"
	}
	var panel plot.BarPanel
	for _, a := range s.Arms {
		values := a.Runs(study.P50)
		if overloaded && a.Steady != nil {
			values = []float64{a.Steady.AchievedPerS}
		}
		if len(values) > 0 {
			panel.Bars = append(panel.Bars, plot.Bar{Label: a.Label, Value: *study.Median(values), Runs: values})
		}
	}
	return page.Figure{
		Figure:  plot.Bars("by-arm", title, unit, []plot.BarPanel{panel}),
		Caption: "For latency, a bar is the median over runs and a dot is one run. Throughput is that of all runs together.",
	}
}

// Headline returns the main table of the steady state.
func Headline(s *study.Study) *table.Table {
	t := s.Table("Steady state. p50 and p99 are medians over runs of the response time. Errors are failed, timed-out and "+
		"shed operations.", 0, "offered", "achieved", "p50", "p99", "max", "errors")
	for _, a := range s.Arms {
		if st := a.Steady; st != nil {
			rate := table.PerSecond(st.AchievedPerS)
			if a.Overloaded {
				rate.Text, rate.Tone = rate.Text+" OVERLOADED", table.Bad
			}
			median := func(of func(result.Quantiles) *float64) table.Cell {
				cell := a.Latency(study.Median(a.Runs(of)))
				if a.Inflated(of) && !a.Overloaded && !cell.Blank {
					cell.Text = "≤ " + cell.Text
				}
				cell.Text += a.Spread(of)
				return cell
			}
			a.Row(t, table.PerSecond(a.Rate()), rate, median(study.P50), median(study.P99), a.Latency(st.ResponseUs.Max),
				show.Bad(st.Failed+st.Unknown+st.Shed))
		}
	}
	return t
}

// Quantiles is like [show.Quantiles], but marks the response times as lower bounds if the arm is overloaded.
func Quantiles(a *study.Arm, q result.Quantiles) []table.Cell {
	if !a.Overloaded {
		return show.Quantiles(q)
	}
	return []table.Cell{
		show.Count(q.N), a.Latency(q.P50), a.Latency(q.P90), a.Latency(q.P99), a.Latency(q.P999), a.Latency(q.Max),
	}
}

// Section returns the details of the steady state.
func Section(s *study.Study) (page.Section, error) {
	pooled := s.Table("Latency with the samples of all runs pooled. One disturbed run can dominate a pooled tail.", 1,
		"latency", "n", "p50", "p90", "p99", "p99.9", "max")
	counts := s.Table("Operations by outcome.", 0, "duration", "ok", "failed", "unknown", "shed")
	steps := s.Table("Steps of the load schedule.", 0, "run", "step", "offered", "achieved", "p50", "p99", "max", "errors")
	wire := s.Table("Traffic between all nodes per commit, including heartbeats. Bytes exclude TCP, UDP and "+
		"IP headers.", 0,
		"commits", "messages", "bytes", "segments", "system calls")
	usage := s.Table("Resources at the end of the steady phase. Memory is the peak resident set size.", 0,
		"run", "node", "peak memory", "disk use")
	size := func(bytes float64) table.Cell {
		if bytes == 0 {
			return show.Missing()
		}
		return show.Exact(bytes, "B", show.Bytes)
	}
	for _, a := range s.Arms {
		for _, u := range a.Usage {
			a.Row(usage, show.Count(u.Run), show.Count(int64(u.Node)), size(u.PeakMemoryBytes), size(u.DiskBytes))
		}
		if st := a.Steady; st != nil {
			response := Quantiles(a, st.ResponseUs)
			response[3].Text += a.Spread(study.P99)
			a.Row(pooled, append([]table.Cell{table.Of("response")}, response...)...)
			a.Row(pooled, append([]table.Cell{table.Of("service")}, Quantiles(a, st.ServiceUs)...)...)
			a.Row(pooled, append([]table.Cell{table.Of("send lag")}, show.Quantiles(st.SendLagUs)...)...)
			a.Row(counts, table.Time(st.DurationS*1e6), show.Count(st.OK), show.Bad(st.Failed), show.Bad(st.Unknown),
				show.Bad(st.Shed))
		}
		for _, p := range a.SteadySteps {
			a.Row(steps, show.Count(p.Run), show.Count(p.Step), table.PerSecond(p.OfferedPerS), table.PerSecond(p.AchievedPerS),
				a.Latency(p.ResponseUs.P50), a.Latency(p.ResponseUs.P99), a.Latency(p.ResponseUs.Max), show.Bad(p.NotOK))
		}
		if w := a.Wire; w != nil {
			a.Row(wire, show.Count(w.Commits), table.Of(show.Significant(w.Messages)), table.Of(show.Significant(w.Bytes)),
				show.Maybe(w.Segments, show.Significant), table.Of(show.Significant(w.Calls)))
		}
	}
	heat, err := heatFigure(s)
	return page.Section{ID: "steady", Title: "Steady state", Blocks: append(frame.Tables(pooled, steps),
		runsFigure(s), latencyThroughput(s), frame.Fold("Outcomes and network traffic", frame.Tables(counts, wire)...),
		frame.Fold("Memory and disk use of each node", frame.Tables(usage)...),
		frame.Fold("Throughput and latency over time", ThroughputTimeline(s), heat),
	)}, err
}

// latencyThroughput plots p99 latency against throughput. It returns nil if all arms have a similar throughput.
func latencyThroughput(s *study.Study) page.Block {
	all := rates(s, achieved)
	if len(all) < 2 {
		return nil
	}
	if least, most := all.Ends(); most.X < 1.2*least.X {
		return nil
	}
	return effects.LatencyThroughput(s, "p99", "Each point is one arm: the median and the range of its runs' p99 "+
		"response times. "+
		"The latency of an overloaded arm is a lower bound.", func(a *study.Arm) []plot.PanelPoint {
		if a.Steady == nil || a.Steady.AchievedPerS <= 0 {
			return nil
		}
		return []plot.PanelPoint{effects.Point(a.Steady.AchievedPerS, a.Runs(study.P99))}
	})
}

func runsFigure(s *study.Study) page.Block {
	var panels []plot.RunPanel
	for i, of := range []func(result.Quantiles) *float64{study.P50, study.P99} {
		panel := plot.RunPanel{Metric: []string{"p50", "p99"}[i]}
		for _, a := range s.Arms {
			if values := a.Runs(of); len(values) > 1 && !a.Overloaded {
				panel.Rows = append(panel.Rows, plot.RunRow{Label: a.Label, Values: values})
			}
		}
		if len(panel.Rows) > 0 {
			panels = append(panels, panel)
		}
	}
	return page.Figure{
		Figure:  plot.RunDots("run-to-run", panels),
		Caption: "Each dot is one run on a new cluster, the first run at the top. Overloaded arms are omitted.",
	}
}
