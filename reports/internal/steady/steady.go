package steady

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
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
	if slices.ContainsFunc(s.Arms, (*model.Arm).RateChanges) {
		rate = cmp.Or(rate, layout.Settings(s, "load.steps", "steps of %s"), "a ramp from "+s.Setting("load.rate")+" to "+
			s.Setting("load.ramp_to"))
	}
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

// Metrics lists the metrics by which steady states are compared. With steps, those of each rate come first.
// With a budget, the tail that it decides follows the first median, because the p99 is rarely decided.
func Metrics(s *model.Study) []analysis.Key {
	keys := append(RateMetrics(s), OverallMetrics(s)...)
	if s.Summary.Sequential != nil {
		return WithTail(keys)
	}
	return keys
}

// WithTail inserts the measure of the tail that a budget decides before the first p99.
func WithTail(keys []analysis.Key) []analysis.Key {
	p99 := slices.IndexFunc(keys, func(k analysis.Key) bool { return k.Name == metric.ResponseP99 })
	return slices.Insert(keys, p99, analysis.Key{Name: metric.SlowestOf100})
}

// value returns an arm's value of a metric of the steady state.
func value(s *model.Study, a *model.Arm, name string) result.Value {
	return lookup.Value(s, a, analysis.Key{Name: name})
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

// Finding summarizes the steady state of an arm in one clause. It returns "" if no steady state was measured.
func Finding(s *model.Study, a *model.Arm) string {
	if a.Steady == nil {
		return ""
	}
	if a.Overloaded {
		return overloadFinding(s, a)
	}

	p50 := lookup.Stated(value(s, a, metric.ResponseP50))
	p99 := lookup.Stated(value(s, a, metric.ResponseP99))
	if p50 == "" {
		return ""
	}
	if p99 != "" {
		p99 = " and p99 is " + p99
	}
	return "p50 latency is " + p50 + p99 + " at " + a.Offered()
}

// overloadFinding states the rate of an overloaded arm.
func overloadFinding(s *model.Study, a *model.Arm) string {
	rate := lookup.Stated(value(s, a, metric.Throughput))
	of := " of the " + format.Rate(a.Rate()) + " offered"

	switch _, late := analysis.Committed(a.Steady); {
	case rate == "" || a.RateChanges():
		return "the cluster does not carry the load of " + a.Offered()
	case !late:
		return "the cluster achieves " + rate + of
	case analysis.OnlyWrites(&a.Arm):
		return "the cluster commits " + rate + of
	default:
		return "the cluster commits " + rate + of + " (a lower bound: commits omit reads)"
	}
}

// Numbers returns the key numbers of an arm's steady state.
func Numbers(s *model.Study, a *model.Arm) []page.Number {
	p99 := lookup.Number("p99 latency", value(s, a, metric.ResponseP99))
	if a.Overloaded { // the p50 would only be another bound
		return []page.Number{lookup.Number("Throughput", value(s, a, metric.Throughput)), p99}
	}
	return []page.Number{lookup.Number("p50 latency", value(s, a, metric.ResponseP50)), p99}
}

// Unsteady returns a caution if the p99 of an arm differs materially between its runs. It names the widest range.
func Unsteady(s *model.Study) (caution []string) {
	widest := 0.0
	for _, a := range s.Arms {
		runs := value(s, a, metric.ResponseP99).PerRun
		spread := format.Spread(runs)
		if spread != "" && !a.Overloaded && slices.Max(runs)/slices.Min(runs) > widest {
			widest = slices.Max(runs) / slices.Min(runs)
			caution = []string{"The p99 response time of “" + format.Arm(a.Label) + "” varies widely" + spread + "."}
		}
	}
	return caution
}

// estimator says how the result's table combines the runs for the named metrics.
func estimator(s *model.Study, names ...string) string {
	const means = "Values are geometric means of the runs"
	for _, a := range s.Arms {
		if slices.ContainsFunc(names, func(name string) bool { return value(s, a, name).Pooled }) {
			return means + ", but a percentile that some run lacks pools their operations."
		}
	}
	return means + "."
}

// Headline returns the main table of the steady state.
func Headline(s *model.Study) *table.Table {
	t := s.Table("Steady state. "+estimator(s, metric.ResponseP50, metric.ResponseP99)+" The maximum and the errors "+
		"(failed, timed-out and shed operations) cover all runs.", 0, "offered", "achieved", "p50", "p99", "max", "errors")
	var legend format.Legend
	for _, a := range s.Arms {
		st := a.Whole().Steady
		if st == nil {
			continue
		}

		rate := lookup.Cell(value(s, a, metric.Throughput))
		if _, late := analysis.Committed(st); late && !rate.Blank {
			rate.Text += " committed"
		}
		if a.Overloaded {
			rate = table.Cell{Text: rate.Text + " OVERLOADED", Exact: rate.Exact, Unit: rate.Unit, Tone: table.Bad}
		}

		p50 := value(s, a, metric.ResponseP50)
		p99 := value(s, a, metric.ResponseP99)
		load := format.RateCell(a.Rate())
		if a.RateChanges() {
			load = table.Of(strings.Replace(a.Offered(), " ops/s", "/s", 1))
			rate.Text += " (mean)"
		}

		a.Row(t, load, rate, lookup.TailCell(p50), lookup.TailCell(p99), a.Latency(st.ResponseUs.Max),
			format.Bad(st.Failed+st.Unknown+st.Shed))

		// A comparison has this row in its table of arms.
		if len(s.Arms) == 1 && (p50.UndisturbedDiffers() || p99.UndisturbedDiffers()) {
			none := format.Missing()
			t.Add(table.Of(a.Label+", undisturbed"), load, none, lookup.Cell(format.Undisturbed(p50)),
				lookup.Cell(format.Undisturbed(p99)), a.Latency(a.Undisturbed().Steady.ResponseUs.Max), none)
		} else {
			p50.Undisturbed, p99.Undisturbed = 0, 0
		}
		legend.Add("achieved", value(s, a, metric.Throughput))
		legend.Add("p50", p50)
		legend.Add("p99", p99)
	}

	legend.AddTo(t)
	return t
}

// boundedCell returns the latency of some runs of an arm, with the bound that the named metric has for all of them.
func boundedCell(a *model.Arm, us *float64, name string) table.Cell {
	if us == nil {
		return format.Missing()
	}
	v, _ := a.Results.Value(name, "")
	return format.ValueCell(result.Value{Value: *us, Unit: metric.Micros, Bound: v.Bound})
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
		if st := a.Whole().Steady; st != nil {
			a.Row(pooled, append([]table.Cell{table.Of("response")}, Quantiles(a, st.ResponseUs)...)...)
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
	return page.Section{
		ID:    "steady",
		Title: "Steady state",
		Blocks: []page.Block{
			page.Table{Table: leaders(s)}, operationsFigure(s), latencyThroughput(s),
			layout.Fold("Each run", runsFigure(s)),
			layout.Fold("Each step of the load schedule", layout.Tables(steps, stepOperations)...),
			layout.Fold("Pooled percentiles, service time and send lag", page.Table{Table: pooled}),
			layout.Fold("Outcomes and network traffic", layout.Tables(counts, wire, fecTable(s))...),
			layout.Fold("Memory and disk use of each node", page.Table{Table: usageTable(s)}),
			layout.Fold("Throughput and latency over time", ThroughputTimeline(s), heat),
		},
	}, err
}
