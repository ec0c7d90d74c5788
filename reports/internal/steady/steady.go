package steady

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/effects"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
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
func Load(s *model.Study, rate string) string {
	all := offered(s)
	if rate == "" && len(all) == len(s.Arms) && len(all) > 0 && len(s.SettingValues("load.rate")) <= 1 {
		rate = all.Range()
	}
	rate = cmp.Or(rate, strings.ReplaceAll(s.Setting("load.rate"), "/s", " ops/s"))
	return strings.Join(format.Distinct("open loop", rate, Workload(s)), ", ")
}

// Workload describes the values, the share of reads and the keys of the load.
func Workload(s *model.Study) string {
	var reads, keys []string
	for _, a := range s.Arms {
		if share, ok := model.Flatten(a.Config)["load.read_share"].(float64); ok {
			reads = append(reads, format.Percent(share)+" reads")
		}
		switch settings := a.Settings(); settings["load.key_dist"] {
		case "":
		case "sequential":
			keys = append(keys, "ascending keys")
		case "hashed":
			keys = append(keys, "scattered new keys")
		default:
			keys = append(keys, settings["load.keys"]+" keys ("+settings["load.key_dist"]+")")
		}
	}

	values := cmp.Or(layout.Settings(s, "load.sizes", "%s values"), layout.Settings(s, "load.payload", "%s values"))
	return strings.Join(format.Distinct(values,
		strings.Join(format.Distinct(reads...), " or "), strings.Join(format.Distinct(keys...), " or ")), ", ")
}

// Metrics lists the metrics of the steady state. Throughput is included only if an arm was overloaded.
func Metrics() []analysis.Key {
	return []analysis.Key{
		{Name: metric.Throughput}, {Name: metric.ResponseP50}, {Name: metric.ResponseP90}, {Name: metric.SlowestOf100},
		{Name: metric.TailMean}, {Name: metric.ResponseP99},
		{Name: metric.ReadResponseP50}, {Name: metric.WriteResponseP50},
	}
}

func rates(s *model.Study, of func(*result.Steady) float64) model.Values {
	return s.Values(func(a *model.Arm) *float64 {
		if a.Steady == nil {
			return nil
		}
		return new(of(a.Steady))
	}, format.Ops)
}

const achieved = "Achieved throughput"

// counted returns the name and the verb for the arms' rates from [analysis.Carried]. The suffix bound is set if one of
// them is a commit rate that omits reads.
func counted(s *model.Study) (name, verb, bound string) {
	var acknowledged, committed bool
	for _, a := range s.Arms {
		if a.Steady == nil {
			continue
		}
		_, late := analysis.Committed(a.Steady)
		acknowledged = acknowledged || !late
		committed = committed || late
		if late && !analysis.OnlyWrites(&a.Arm) {
			bound = " (a lower bound: commits omit reads)"
		}
	}

	switch {
	case !committed:
		return achieved, "achieves", ""
	case acknowledged:
		return "Achieved or committed throughput", "achieves or commits", bound
	}
	return "Committed throughput", "commits", bound
}

// offered returns the offered rate of each arm, formatted as in the setup section.
func offered(s *model.Study) model.Values {
	return s.Values(func(a *model.Arm) *float64 {
		if a.Steady == nil {
			return nil
		}
		return new(a.Rate())
	}, format.Offered)
}

// Overloaded reports whether any arm did not keep up in the steady state.
func Overloaded(s *model.Study) bool {
	return slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return a.Overloaded && a.Steady != nil })
}

// Finding summarizes the steady state in one clause. It returns "" if no steady state was measured.
func Finding(s *model.Study) string {
	if Overloaded(s) {
		return overloadFinding(s)
	}
	p50 := s.Range(s.Latencies(model.P50))
	p99 := s.Range(s.Latencies(model.P99))
	if p50 == "" {
		return ""
	}
	if p99 != "" {
		p99 = " and p99 is " + p99
	}
	return "p50 latency is " + p50 + p99 + " at " + offered(s).Range()
}

// overloadFinding states the rate of the overloaded arms, after the latency of those that kept up.
func overloadFinding(s *model.Study) string {
	behind := armsWhere(s, true)
	_, verb, bound := counted(behind)
	text := "the cluster " + verb + " " + s.Range(rates(behind, analysis.Carried)) + " of the " +
		offered(behind).Range() + " offered" + bound

	if p50 := s.Range(armsWhere(s, false).Latencies(model.P50)); p50 != "" {
		return "p50 latency is " + p50 + ", but " + text
	}
	return text
}

// armsWhere returns the arms that are overloaded, or those that are not, for their [model.Values].
func armsWhere(s *model.Study, overloaded bool) *model.Study {
	other := func(a *model.Arm) bool { return a.Overloaded != overloaded }
	return &model.Study{Arms: slices.DeleteFunc(slices.Clone(s.Arms), other)}
}

// Opening returns the report summary for an experiment without faults.
func Opening(s *model.Study) layout.Opening {
	o := layout.Opening{
		Title: Finding(s),
		Numbers: []page.Number{
			s.Number("p50 latency", s.Latencies(model.P50)),
			s.Number("p99 latency", s.Latencies(model.P99)),
		},
	}

	if Overloaded(s) {
		name, _, bound := counted(s)
		if len(armsWhere(s, false).Arms) == 0 { // the p50 would only be another bound
			o.Numbers = o.Numbers[1:]
		}
		o.Numbers = slices.Insert(o.Numbers, 0, s.Number(name+bound, rates(s, analysis.Carried)))
	}

	o.Caveats = layout.CaveatsOf(layout.RankTail, Unsteady(s)...)
	if len(s.Arms) > 1 {
		o.Charts = []page.Block{bars(s)}
	}
	return o
}

// Unsteady returns a caution if the p99 of an arm differs materially between its runs. It names the widest range.
func Unsteady(s *model.Study) (caution []string) {
	widest := 0.0
	for _, a := range s.Arms {
		runs := a.Runs(model.P99)
		spread := a.Spread(model.P99)
		if spread != "" && slices.Max(runs)/slices.Min(runs) > widest {
			widest = slices.Max(runs) / slices.Min(runs)
			caution = []string{"The p99 response time of “" + format.Arm(a.Label) + "” varies widely" + spread + "."}
		}
	}
	return caution
}

// bars compares the arms by p50 latency, or by throughput if some are overloaded.
func bars(s *model.Study) page.Block {
	title := "p50 latency of each arm"
	unit := "p50 response time, µs"
	overloaded := Overloaded(s)
	if overloaded {
		name, _, bound := counted(s)
		title = name + " of each arm, with " + offered(s).Range() + " offered" + bound
		unit = "ops/s"
	}

	var panel plot.BarPanel
	for _, a := range s.Arms {
		value := a.Response(model.P50)
		runs := a.Runs(model.P50)
		if overloaded && a.Steady != nil {
			value = new(analysis.Carried(a.Steady))
			runs = []float64{*value}
		}
		if value != nil {
			panel.Bars = append(panel.Bars, plot.Bar{Label: a.Label, Value: *value, Runs: runs})
		}
	}

	return page.Figure{
		Figure:  plot.Bars("by-arm", title, unit, []plot.BarPanel{panel}),
		Caption: "A bar covers all runs together. For latency, a dot is one run.",
	}
}

// pooledRuns explains the quantiles of a headline table.
const pooledRuns = "The response times of all runs are pooled."

// Headline returns the main table of the steady state.
func Headline(s *model.Study) *table.Table {
	t := s.Table("Steady state. "+pooledRuns+" Errors are failed, timed-out and shed operations.", 0,
		"offered", "achieved", "p50", "p99", "max", "errors")
	for _, a := range s.Arms {
		if st := a.Steady; st != nil {
			rate := format.RateCell(analysis.Carried(st))
			if _, ok := analysis.Committed(st); ok {
				rate.Text += " committed"
				if !analysis.OnlyWrites(&a.Arm) {
					rate.Text = "≥ " + rate.Text
				}
			}
			if a.Overloaded {
				rate.Text += " OVERLOADED"
				rate.Tone = table.Bad
			}

			quantile := func(of func(result.Quantiles) *float64) table.Cell {
				cell := boundedCell(a, a.Response(of), of)
				cell.Text += a.Spread(of)
				return cell
			}

			maximum := a.Latency(st.ResponseUs.Max) // the charts over time also show the disturbed time
			maximum.Text += model.WithDisturbed(st.ResponseUs.Max, a.Whole().Steady.ResponseUs.Max)

			a.Row(t, format.RateCell(a.Rate()), rate, quantile(model.P50), quantile(model.P99), maximum,
				format.Bad(st.Failed+st.Unknown+st.Shed))
		}
	}

	return t
}

// boundedCell returns a value of a quantile, marked if it is only a bound.
func boundedCell(a *model.Arm, us *float64, of func(result.Quantiles) *float64) table.Cell {
	cell := a.Latency(us)
	if a.Inflated(of) && !a.Overloaded && !cell.Blank {
		cell.Text = "≤ " + cell.Text
	}
	return cell
}

// Quantiles is like [format.Quantiles], but marks the response times as lower bounds if the arm is overloaded.
func Quantiles(a *model.Arm, q result.Quantiles) []table.Cell {
	if !a.Overloaded {
		return format.Quantiles(q)
	}
	return []table.Cell{
		format.Count(q.N), a.Latency(q.P50), a.Latency(q.P90), a.Latency(q.P99), a.Latency(q.P999), a.Latency(q.Max),
	}
}

// Section returns the details of the steady state.
func Section(s *model.Study) (page.Section, error) {
	pooled := s.Table("Latency with the samples of all runs pooled. One disturbed run can dominate a pooled tail.", 1,
		"latency", "n", "p50", "p90", "p99", "p99.9", "max")
	counts := s.Table("Operations by outcome.", 0, "duration", "disturbed", "ok", "failed", "unknown", "shed",
		"stalls")
	steps := s.Table("Steps of the load schedule.", 0, "run", "step", "offered", "achieved", "p50", "p99", "max", "errors")
	stepOperations := OperationTable(s, "Response time in each step of the load schedule, by operation.", "run", "step")
	wire := s.Table("Traffic between all nodes per commit, including heartbeats. Bytes exclude TCP, UDP and "+
		"IP headers.", 0,
		"commits", "messages", "bytes", "segments", "system calls")

	for _, a := range s.Arms {
		if st := a.Steady; st != nil {
			response := Quantiles(a, st.ResponseUs)
			response[3].Text += a.Spread(model.P99)
			a.Row(pooled, append([]table.Cell{table.Of("response")}, response...)...)
			if st.Whole != nil && st.Whole.ResponseUs.N > 0 {
				a.Row(pooled, append([]table.Cell{table.Of("response, with disturbed time")},
					Quantiles(a, st.Whole.ResponseUs)...)...)
			}
			if mixed(a) {
				a.Row(pooled, append([]table.Cell{table.Of("read response")}, Quantiles(a, st.ReadResponseUs)...)...)
				a.Row(pooled, append([]table.Cell{table.Of("write response")}, Quantiles(a, st.WriteResponseUs)...)...)
			}

			a.Row(pooled, append([]table.Cell{table.Of("service")}, Quantiles(a, st.ServiceUs)...)...)
			a.Row(pooled, append([]table.Cell{table.Of("send lag")}, format.Quantiles(st.SendLagUs)...)...)
			disturbed := format.Missing()
			stalls := format.Missing()
			if st.StallUs > 0 { // older results have neither
				disturbed, stalls = table.Ofn("%.0f%%", 100*st.DisturbedS/st.DurationS), format.Count(st.Stalls)
			}

			a.Row(counts, format.TimeCell(st.DurationS*1e6), disturbed, format.Count(st.OK), format.Bad(st.Failed),
				format.Bad(st.Unknown), format.Bad(st.Shed), stalls)
		}

		for _, p := range a.SteadySteps {
			a.Row(steps, format.Count(p.Run), format.Count(p.Step), format.RateCell(p.OfferedPerS),
				format.RateCell(p.AchievedPerS),
				a.Latency(p.ResponseUs.P50), a.Latency(p.ResponseUs.P99), a.Latency(p.ResponseUs.Max), format.Bad(p.NotOK))
			OperationRows(stepOperations, a, p.ReadResponseUs, p.WriteResponseUs, format.Count(p.Run), format.Count(p.Step))
		}

		if w := a.Wire; w != nil {
			a.Row(wire, format.Count(w.Commits), table.Of(format.Significant(w.Messages)), table.Of(format.Significant(w.Bytes)),
				format.Maybe(w.Segments, format.Significant), table.Of(format.Significant(w.Calls)))
		}
	}

	heat, err := heatFigure(s)
	operations, operationsErr := operationsFigure(s)
	tables := layout.Tables(leaders(s), steps, stepOperations)
	return page.Section{
		ID:    "steady",
		Title: "Steady state",
		Blocks: append(tables,
			operations, runsFigure(s), latencyThroughput(s),
			layout.Fold("More percentiles, service time and send lag", page.Table{Table: pooled}),
			layout.Fold("Outcomes and network traffic", layout.Tables(counts, wire, fecTable(s))...),
			layout.Fold("Memory and disk use of each node", page.Table{Table: usageTable(s)}),
			layout.Fold("Throughput and latency over time", ThroughputTimeline(s), heat),
		),
	}, cmp.Or(err, operationsErr)
}

// latencyThroughput plots p99 latency against throughput. It returns nil if all arms have a similar throughput.
func latencyThroughput(s *model.Study) page.Block {
	all := rates(s, analysis.Carried)
	if len(all) < 2 {
		return nil
	}
	if least, most := all.Ends(); most.X < 1.2*least.X {
		return nil
	}

	caption := "Each point is one arm: its p99 response time, and the range of its runs. " +
		"The latency of an overloaded arm is a lower bound."
	if name, _, bound := counted(s); name != achieved {
		caption += " The chart shows " + strings.ToLower(name) + bound + "."
	}

	return effects.LatencyThroughput(s, "p99", caption, func(a *model.Arm) []plot.PanelPoint {
		if a.Steady == nil || analysis.Carried(a.Steady) <= 0 {
			return nil
		}
		point := effects.Point(analysis.Carried(a.Steady), a.Runs(model.P99))
		if us := a.Response(model.P99); us != nil && point.Y > 0 {
			point.Y = *us
		}
		return []plot.PanelPoint{point}
	})
}

func runsFigure(s *model.Study) page.Block {
	var panels []plot.RunPanel
	for i, of := range []func(result.Quantiles) *float64{model.P50, model.P99} {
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
