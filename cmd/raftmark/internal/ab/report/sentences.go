package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab/build"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
)

// functionsMax is the maximum number of functions listed in a summary.
const functionsMax = 3

// headline returns the outcome in upper case, and a one-sentence explanation.
func (r *Report) headline() (outcome, sentence string) {
	outcome = strings.ToUpper(string(r.Outcome))
	switch {
	case r.Error != "":
		return "INCOMPLETE", r.Error
	case r.Outcome == ab.Regression:
		return outcome, "new is worse than base, beyond the limit, in " +
			r.list(func(m ab.Row) bool { return m.Outcome == ab.Regression }, withChange) + "."
	case r.Outcome == ab.Pass:
		return outcome, "a regression beyond the limit is ruled out for " +
			r.list(func(m ab.Row) bool { return m.Outcome == ab.Pass && m.Name != metric.Stalls }, name) + "."
	case r.Outcome == ab.Invalid:
		return outcome, fmt.Sprintf("more than %.0f%% of the operations failed: base %.1f%%, control %.1f%%, new %.1f%%.",
			100*ab.FailedShareMax, 100*r.FailedShare[ab.Base], 100*r.FailedShare[ab.Control], 100*r.FailedShare[ab.New])
	}

	if missing := r.list(func(m ab.Row) bool { return m.Required && m.Outcome == ab.NotAvailable }, name); r.Blocks > 0 &&
		missing != "" {
		return outcome, "a required metric is not available: " + missing + "."
	}
	if r.Blocks < stats.BlocksMin {
		return outcome, fmt.Sprintf("a decision needs %d blocks, and the budget allowed %d. Raise --budget.",
			stats.BlocksMin, r.Blocks)
	}

	return outcome, "the budget is spent, and a regression is neither established nor ruled out for " +
		r.list(ab.Row.Blocking, name) + ". Raise --budget or --max-regression."
}

// list joins a description of each selected metric.
func (r *Report) list(selected func(ab.Row) bool, describe func(ab.Row) string) string {
	var parts []string
	for _, m := range r.Metrics {
		if selected(m) {
			parts = append(parts, describe(m))
		}
	}
	return strings.Join(parts, ", ")
}

func name(m ab.Row) string       { return m.Name }
func withChange(m ab.Row) string { return m.Name + " (" + change(m.Ratio) + ")" }

// caveats returns sentences that describe the limitations of the result.
func (r *Report) caveats() (sentences []string) {
	add := func(start string, selected func(ab.Row) bool, describe func(ab.Row) string) {
		if list := r.list(selected, describe); list != "" {
			sentences = append(sentences, start+list+".")
		}
	}

	open := func(m ab.Row) bool {
		return (m.Outcome == ab.Inconclusive || m.Outcome == ab.Suspected) && m.Low > 0 && !m.PassWithheld
	}
	if r.Outcome != ab.Regression {
		add("Not ruled out: ", open, func(m ab.Row) string {
			return fmt.Sprintf("%s worse by up to %s", m.Name, format.Percent(m.Worst()))
		})
	}

	add("With the pauses of the host and its disk, which a pass must include: ", ab.Row.DependsOnPauses,
		func(m ab.Row) string { return m.Name + " " + change(m.WholeRatio) })
	add("Far beyond the limit in every block, but by amounts that vary, so that the interval is wide: ",
		func(m ab.Row) bool {
			return m.Outcome == ab.Regression && m.Low <= 1+m.Limit && m.High >= 1/(1+m.Limit)
		}, name)

	if r.Outcome == ab.Inconclusive {
		add("Smallest regression that this run could have reported: ",
			func(m ab.Row) bool { return m.Blocking() && m.Detectable > 0 },
			func(m ab.Row) string { return m.Name + " " + format.Percent(m.Detectable) })
	}
	if r.Blocks > 0 {
		add("Not available for these builds on this host: ",
			func(m ab.Row) bool { return m.Outcome == ab.NotAvailable }, name)
	}

	if o := r.Observed; o.Seconds > 0 {
		sentences = append(sentences, fmt.Sprintf("Blocks with a stall of %d ms or more: base %d, control %d, new %d, "+
			"without %.1f s of host pauses. New was under load for %.0f s; rarer stalls are not ruled out.",
			ab.StallMin.Milliseconds(), o.Stalled[ab.Base], o.Stalled[ab.Control], o.Stalled[ab.New], o.PausedSeconds,
			o.Seconds))
		if need := float64(stats.MinSample(0.99)); o.Responses > 0 && o.Responses < need {
			sentences = append(sentences, fmt.Sprintf("Warning: response.p99 rests on %.0f operations per block, and a p99 "+
				"needs %.0f. Set --open-loop to at least %.0fs.", o.Responses, need, math.Ceil(1.1*need/o.Rate)))
		}
	}

	if base, candidate := r.Base.Cgo, r.New.Cgo; base != "" && candidate != "" && base != candidate {
		sentences = append(sentences, fmt.Sprintf("Warning: cgo is %s in base and %s in new, which alone can change "+
			"the performance. Build both with the same CGO_ENABLED.", base, candidate))
	}
	if worst := slices.Max(r.FailedShare[:]); worst > 0 && r.Outcome != ab.Invalid {
		sentences = append(sentences, fmt.Sprintf("Operations failed: base %.2g%%, control %.2g%%, new %.2g%%.",
			100*r.FailedShare[ab.Base], 100*r.FailedShare[ab.Control], 100*r.FailedShare[ab.New]))
	}
	return append(sentences, r.Notes...)
}

// movements describes where the candidate build spends additional time. It returns nil if the comparison passed and the
// builds were not profiled.
func (r *Report) movements() (sentences []string) {
	if r.Outcome == ab.Pass && len(r.profiles) == 0 {
		return nil
	}
	if len(r.Stages) > 0 {
		if s := r.Stages[0]; s.ChangeUs > 0 {
			doubt := ""
			if !s.Significant {
				doubt = " The change is not significant."
			}
			sentences = append(sentences, fmt.Sprintf("Stage: %s grew most, from %s to %s µs per commit with 1 client.%s",
				s.Name, format.Number(s.BaseUs), format.Number(s.NewUs), doubt))
		} else {
			sentences = append(sentences, "Stage: none grew with 1 client.")
		}
	}

	if len(r.BaseDiagnosis.Causes) > 0 && len(r.NewDiagnosis.Causes) > 0 {
		sentences = append(sentences, r.diagnosis())
	}
	if len(r.profiles) == 0 {
		return sentences
	}

	var grown []string
	for _, f := range r.Functions {
		if f.NewUs > f.BaseUs && len(grown) < functionsMax {
			grown = append(grown, fmt.Sprintf("%s from %s to %s µs/op",
				f.Function[strings.LastIndex(f.Function, "/")+1:], format.Number(f.BaseUs), format.Number(f.NewUs)))
		}
	}

	if len(grown) == 0 {
		grown = []string{"no function grew by more than the sampling error"}
	}
	return append(sentences, "CPU: "+strings.Join(grown, ", ")+". See "+FlameGraphFile+".")
}

// diagnosis describes the cause of latency that grew the most.
func (r *Report) diagnosis() string {
	start := fmt.Sprintf("Diagnosis with %d clients, from one observation: ", r.Clients)
	causes := r.NewDiagnosis.Causes
	before := map[string]float64{}
	for _, c := range r.BaseDiagnosis.Causes {
		before[c.Code] = c.Us
	}

	c := slices.MaxFunc(causes, func(a, b ab.Cause) int { return cmp.Compare(a.Us-before[a.Code], b.Us-before[b.Code]) })
	if c.Us <= before[c.Code] {
		return start + "no cause grew."
	}

	return start + fmt.Sprintf("%s grew most, from %s to %s µs of a median commit.",
		c.Code, format.Number(before[c.Code]), format.Number(c.Us))
}

// conditions returns the lines that identify the builds and the experiment.
func (r *Report) conditions() []string {
	lines := []string{
		"base: " + identify(r.Base), "new: " + identify(r.New),
		fmt.Sprintf("scenario %s, blocks %d, duration %s, CPUs %d, seed %d", r.Scenario, r.Blocks,
			time.Duration(r.Seconds)*time.Second, r.CPUs, r.Seed),
	}

	if r.System != "" {
		lines[2] = "system " + r.System + ", " + lines[2]
	}
	if r.Observed.Rate > 0 {
		lines[2] += fmt.Sprintf(", open loop %.0f/s", r.Observed.Rate)
	}
	if c := r.Observed.Connections; c.N > 0 {
		lines = append(lines, "concurrent clients: "+c.String())
	}
	if r.Base.SHA256 == r.New.SHA256 && r.Blocks > 0 {
		lines = append(lines, "Both builds are the same executable.")
	}

	return lines
}

func identify(b build.Build) string {
	if b.Commit != "" {
		return fmt.Sprintf("%s (commit %.12s)", b.Name, b.Commit)
	}
	return fmt.Sprintf("%s (SHA-256 %.12s)", b.Name, b.SHA256)
}

const legend = "A pass needs the metrics marked *, and no other that is suspected. " +
	"A/A is the typical difference between two clusters of the base in one block."

// table returns one row per measured metric.
func (r *Report) table() *table.Table {
	t := format.Table("", 1, "metric", "clients", "base", "new", "unit", "change", "95% interval", "A/A", "limit",
		"outcome")
	t.Columns[4].Text, t.Columns[6].Text, t.Columns[9].Text = true, true, true
	for _, m := range r.Metrics {
		if m.Outcome == ab.NotAvailable {
			continue
		}

		label := m.Name
		clients := 1
		if m.Required {
			label += " *"
		}
		if m.Concurrent {
			clients = r.Clients
		}

		load := table.Ofn("%d", clients)
		if m.Load != "" {
			load = table.Of(m.Load)
		}

		t.Add(table.Of(label), load, table.Of(format.Number(m.Base)), table.Of(format.Number(m.New)),
			table.Of(m.Unit), table.Of(change(m.Ratio)), table.Of(interval(m)), table.Ofn("%.1f%%", 100*m.Noise),
			table.Of(format.Percent(m.Limit)), format.BadIf(m.Outcome == ab.Regression, string(m.Outcome)))
	}

	return t
}

func interval(m ab.Row) string {
	if m.Name == metric.Stalls {
		return "none"
	} else if m.Low == 0 {
		return "none yet"
	}
	return change(m.Low) + " to " + change(m.High)
}

// change formats a ratio as a percentage, or as a factor if it is large.
func change(ratio float64) string {
	if ratio >= 3 {
		return "×" + format.Number(ratio)
	}
	return strings.Replace(fmt.Sprintf("%+.1f%%", 100*(ratio-1)), "-0.0", "+0.0", 1)
}

// Progress returns the status line that is shown after each block of measurements.
func Progress(v ab.Verdict, elapsed time.Duration) string {
	var line strings.Builder
	fmt.Fprintf(&line, "block %d, %s", v.Blocks, elapsed.Round(time.Second))
	for _, m := range v.Metrics {
		if m.Required && m.Outcome != ab.NotAvailable {
			line.WriteString("  " + m.Name + " " + change(m.Ratio))
			if m.Low > 0 {
				line.WriteString(" (" + interval(m) + ")")
			}
		}
	}
	return line.String()
}
