package layout

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// Judge returns the stamp of a result and the reasons for it, or "" if its status is ok. The stamp is the status of the
// result's table in capitals. A study from [model.Study.Only] has the status of its own arms.
func Judge(s *model.Study) (stamp string, reasons []string) {
	status := s.Status()
	switch status {
	case result.StatusOK:
		return "", nil
	case result.StatusOverloaded:
		reasons = append(findings(s, result.SeverityOverload), "Latencies under overload are lower bounds.")
	case result.StatusUnsafe:
		reasons = slices.Concat(unsafeReasons(s), invalidReasons(s),
			[]string{"A run that loses or corrupts data is not a latency result."})
	case result.StatusInvalid:
		reasons = invalidReasons(s)
		if len(reasons) == 0 {
			reasons = []string{"The benchmark gave this verdict, but recorded no reason."}
		}
		reasons = append(reasons, withAdvice(s, "Do not quote numbers from this report."))
	}
	return strings.ToUpper(string(status)), reasons
}

func unsafeReasons(s *model.Study) (reasons []string) {
	for _, a := range s.Arms {
		if a.Safety.Violated() {
			reasons = append(reasons, a.Label+": "+strings.Join(violations(a.Safety), "; ")+".")
		}
	}
	if len(reasons) == 0 {
		return findings(s, result.SeverityUnsafe)
	}
	return reasons
}

func invalidReasons(s *model.Study) (reasons []string) {
	if s.Unfinished() {
		reasons = append(reasons, "The run was interrupted, so the data are partial.")
	}
	if len(s.Arms) == 0 {
		reasons = append(reasons, "Nothing was measured.")
	}
	if s.Summary.Verdict != result.VerdictOK {
		reasons = append(reasons, findings(s, result.SeverityInvalid)...)
	}
	return reasons
}

// withAdvice appends the advice for the invalid findings to a sentence.
func withAdvice(s *model.Study, first string) string {
	text := first
	for _, f := range s.Summary.Findings {
		advice := analysis.Advice(&s.Summary, f)
		if f.Severity != result.SeverityInvalid || advice == "" {
			continue
		}

		advice = format.Titled(sentence(advice))
		if !strings.Contains(text, advice) {
			text += " " + advice
		}
	}
	return text
}

// findings returns the messages of the findings with one of the given severities. Arms with the same message share a
// line. A warning or note that recurs in an arm, with whatever numbers, appears once with its count.
func findings(s *model.Study, severities ...result.Severity) (lines []string) {
	arms := map[string][]string{}
	counts := map[string]int{}
	for _, f := range s.Summary.Findings {
		counts[subjectOf(f)]++
	}

	for _, f := range s.Summary.Findings {
		count := counts[subjectOf(f)]
		if !slices.Contains(severities, f.Severity) || count == 0 {
			continue
		}
		text := s.Hosts.Named(f.String())
		if count > 1 && !f.Severity.Fails() {
			text += fmt.Sprintf(" (and %d more like it)", count-1)
			counts[subjectOf(f)] = 0
		}

		if _, seen := arms[text]; !seen {
			lines = append(lines, text)
		}
		label := f.Arm
		if i := slices.IndexFunc(s.Arms, func(a *model.Arm) bool { return a.Name == f.Arm }); i >= 0 {
			label = s.Arms[i].Label
		}
		arms[text] = format.Distinct(append(arms[text], label)...)
	}

	for i, text := range lines {
		if len(arms[text]) > 1 && len(arms[text]) == len(s.Arms) {
			arms[text] = []string{"all arms"}
		}
		lines[i] = strings.Join(arms[text], "; ") + ": " + text
	}
	return lines
}

// subjectOf identifies the findings that differ only in their run and their numbers.
func subjectOf(f result.Finding) string {
	subject := []string{f.Arm, string(f.Code), string(f.Severity)}
	for _, key := range slices.Sorted(maps.Keys(f.Values)) {
		if text, ok := f.Values[key].(string); ok {
			subject = append(subject, text)
		}
	}
	return strings.Join(subject, "\n")
}

// overloads returns one sentence about the overloaded arms, or "" if there are none. The throughput that they achieved
// is left to the result's table.
func overloads(s *model.Study) string {
	var labels, rates []string
	for _, a := range s.Arms {
		if !a.Overloaded {
			continue
		}
		labels = append(labels, "“"+format.Arm(a.Label)+"”")
		if a.Steady != nil && a.Steady.AchievedPerS < .99*a.Steady.OfferedPerS {
			rates = append(rates, a.Offered())
		}
	}
	if len(labels) == 0 {
		return ""
	}

	load := "the offered load"
	if len(rates) == len(labels) && len(format.Distinct(rates...)) == 1 {
		load = "the " + rates[0] + " offered"
	}
	whose := "their"
	if len(labels) == 1 {
		whose = "its"
	}
	return fmt.Sprintf("OVERLOADED: %s did not keep up with %s, so %s latencies are lower bounds.",
		format.Named(labels, "arm"), load, whose)
}

func violations(safety result.Safety) (parts []string) {
	if safety.Lost == 1 {
		parts = append(parts, "1 acknowledged write is lost")
	} else if safety.Lost > 0 {
		parts = append(parts, format.Grouped(safety.Lost)+" acknowledged writes are lost")
	}
	if safety.Linearizable == result.SafetyViolation {
		parts = append(parts, "the history is not linearizable")
	}
	if safety.PipelineOrder == result.SafetyViolation {
		parts = append(parts, "pipelined commands took effect out of order")
	}
	if safety.Logs == result.SafetyViolation {
		parts = append(parts, "the nodes do not hold the same log or state")
	}

	return parts
}

// linearizable returns the outcome of an arm's linearizability check, or "" if there was nothing to check.
func linearizable(safety result.Safety) string {
	if safety.Acked == 0 && safety.CheckedOps == 0 && safety.Linearizable != result.SafetyViolation {
		return ""
	}
	return cmp.Or(safety.Linearizable, result.SafetyUnknown)
}

// SafetyGaps returns the reasons why the safety checks of an arm missed some of its keys or operations.
func SafetyGaps(summary *result.Summary, arm string) (gaps []string) {
	for _, f := range summary.FindingsOf(arm) {
		switch f.Code {
		case finding.KeysUnread:
			gaps = append(gaps, "some keys could not be read back")
		case finding.KeysEvicted:
			gaps = append(gaps, "the servers evicted keys")
		case finding.KeysSkipped:
			gaps = append(gaps, "some keys were too large to check")
		case finding.TraceFull:
			gaps = append(gaps, "some operations were not recorded")
		}
	}
	return format.Distinct(gaps...)
}

// safetyCautions lists the safety checks that failed or did not finish.
func safetyCautions(s *model.Study) (lines []string) {
	for _, a := range s.Arms {
		if a.Safety.Violated() {
			lines = append(lines, "UNSAFE: "+strings.Join(violations(a.Safety), "; ")+".")
		}
		for _, gap := range SafetyGaps(&s.Summary, a.Name) {
			lines = append(lines, "SAFETY CHECK INCOMPLETE: "+gap+", so lost writes may be undetected.")
		}
		if linearizable(a.Safety) == result.SafetyUnknown {
			lines = append(lines, "NOT DECIDED: whether the history is linearizable.")
		}
		if a.Safety.Logs == result.SafetyUnknown {
			lines = append(lines, "NOT DECIDED: whether all nodes hold the same log.")
		}
	}

	if len(lines) == 0 && s.Summary.Verdict == result.VerdictUnsafe {
		lines = append(lines, "UNSAFE: the benchmark gave this verdict, but recorded no loss or violation.")
	}
	return lines
}

func writes(all ...*model.Study) (total result.Safety) {
	for _, s := range all {
		for _, a := range s.Stored().Arms {
			total.Acked += a.Safety.Acked
			total.Checkable += a.Safety.Checkable
			total.Lost += a.Safety.Lost
		}
	}
	return total
}

// safetyPassed summarizes the safety checks. It returns "" unless all of them passed.
func safetyPassed(s *model.Study) string {
	total := writes(s)
	if total.Acked == 0 || len(safetyCautions(s)) > 0 {
		return ""
	}

	history := "the history"
	if slices.ContainsFunc(s.Arms, samplesKeys) {
		history = "the history of the sampled keys"
	}
	if total.Checkable == 0 {
		return "Safety: " + history + " is linearizable; no acknowledged write could be checked individually."
	}
	return fmt.Sprintf("Safety: %s is linearizable; %s of %s acknowledged writes could be checked individually, "+
		"and none was lost.", history, format.Grouped(total.Checkable), format.Grouped(total.Acked))
}

// samplesKeys reports whether the safety checks of an arm cover only a sample of its keys.
func samplesKeys(a *model.Arm) bool {
	oneIn, _ := strconv.Atoi(a.Settings()[model.SampleKey])
	return oneIn > 1 || (a.Saturation != nil && a.Saturation.ConfirmS > 0)
}

const notChecked = "not checked"

// safetyChecks names the safety checks that every arm passed. It returns "" if a check failed or is incomplete, because
// safetyCautions reports that case.
func safetyChecks(s *model.Study) string {
	some := func(is func(result.Safety) bool) bool {
		return slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return is(a.Safety) })
	}

	passed := "linearizable"
	if slices.ContainsFunc(s.Arms, samplesKeys) {
		passed = "linearizable (sampled keys)"
	}

	switch {
	case len(safetyCautions(s)) > 0:
		return ""
	case !some(func(c result.Safety) bool { return linearizable(c) != "" }):
		return notChecked
	case some(func(c result.Safety) bool { return linearizable(c) == "" }):
		return passed + ", but not checked in every arm"
	case some(func(c result.Safety) bool { return c.Logs != result.SafetyOK }):
		return passed
	default:
		return passed + ", identical logs"
	}
}

// warningCount returns a note with the number of warnings, or "" if there are none. Warnings do not invalidate a
// result, but may have affected its numbers.
func warningCount(s *model.Study) string {
	var codes []string // each code counts once, regardless of the number of arms and runs
	for _, f := range s.Summary.Findings {
		if f.Severity == result.SeverityWarning {
			codes = append(codes, string(f.Code))
		}
	}
	if n := len(format.Distinct(codes...)); n > 0 {
		return format.Plural(n, "warning") + " under Validity"
	}
	return ""
}

// LostWrites returns the headline number of lost writes. Its value is empty if no write could be checked.
func LostWrites(all ...*model.Study) page.Number {
	total := writes(all...)
	if total.Checkable == 0 {
		return page.Number{}
	}
	return page.Number{
		Name:  "Acknowledged writes lost",
		Value: "*" + format.Grouped(total.Lost) + "* of " + Checked(total.Checkable, total.Acked),
	}
}

// Checked says how many acknowledged writes were checked for loss, to follow a count of lost writes: "0 of ...".
func Checked(checked, acknowledged int64) string {
	if checked >= acknowledged {
		return format.Grouped(checked) + ", all checked"
	}
	return format.Grouped(checked) + " checked (" + format.Grouped(acknowledged) + " acknowledged)"
}

// SafetyCell formats the outcome of a safety check.
func SafetyCell(outcome string) table.Cell {
	return map[string]table.Cell{
		result.SafetyOK:        {Text: "ok", Tone: table.Good},
		result.SafetyViolation: {Text: "VIOLATION", Tone: table.Bad},
		result.SafetyUnknown:   {Text: "not decided", Tone: table.Bad},
		"":                     {Text: "not checked", Tone: table.Missing},
	}[outcome]
}

func safetyTable(s *model.Study) *table.Table {
	t := s.Table("Safety checks. A write counts as checked if the final reads would reveal its loss. The others were "+
		"overwritten or not read back. Logs are compared by chain hashes.", 0,
		"acknowledged writes", "checked", "lost", "operations checked", "linearizable", "log entries compared", "logs")
	for _, a := range s.Arms {
		if c := a.Safety; linearizable(c) != "" || c.Logs != "" || c.Lost > 0 {
			history := SafetyCell(linearizable(c))
			if c.Linearizable == result.SafetyOK && len(SafetyGaps(&s.Summary, a.Name)) > 0 {
				history = table.Cell{Text: "incomplete", Tone: table.Bad}
			}
			a.Row(t, format.Count(c.Acked), format.Count(c.Checkable), format.Bad(c.Lost), format.Count(c.CheckedOps),
				history, format.Count(c.LogEntries), SafetyCell(c.Logs))
		}
	}
	return t
}

// consoleErrorsMax is the number of error groups per arm in the console. The report has all of them.
const consoleErrorsMax = 3

// errorsTable lists up to limit error groups per arm.
func errorsTable(s *model.Study, caption string, limit int) *table.Table {
	t := s.Table(caption, 1, "outcome", "operations", "in steady state", "example")
	t.Columns[len(t.Columns)-1].Text = true
	for _, a := range s.Arms {
		for _, e := range a.Errors[:min(len(a.Errors), limit)] {
			steady := format.Missing()
			if a.Steady != nil {
				steady = format.Bad(e.Steady)
			}
			a.Row(t, table.Of(e.Outcome), format.Count(e.N), steady, table.Of(e.Example))
		}
	}
	return t
}

func errorsSection(s *model.Study) page.Section {
	const caption = "Failed and unknown operations, by reply. Replies that differ only in keys or numbers share a row. " +
		"The counts include any preload, the warm-up and the final reads."
	return page.Section{ID: "errors", Title: "Errors", Blocks: Tables(errorsTable(s, caption, math.MaxInt))}
}

func validitySection(s *model.Study, c Chapter, caveats Caveats) page.Section {
	notes := findings(s, result.SeverityOverload, result.SeverityWarning, result.SeverityNote)
	for _, name := range s.Missing {
		if c.Conditions == nil && (name != result.StagesFile || (!c.NoCluster && !s.Foreign())) {
			notes = append(notes, "The result has no `"+name+"`, so the parts that need it are omitted.")
		}
	}

	notes, own := append(notes, c.Anomalies...), c.Limits
	if c.Conditions == nil {
		own = append(limits(s), own...)
	}

	safety := page.Block(page.Table{Table: safetyTable(s)})
	if !c.NoCluster && len(Present(safety)) == 0 {
		safety = page.Paragraph("This experiment ran no safety checks.")
	}

	return page.Section{
		ID:    "validity",
		Title: "Validity",
		Blocks: []page.Block{
			safety, List(own...), Fold(fmt.Sprintf("Warnings and notes (%d)", len(notes)), List(notes...)),
			Fold("Calibration", calibration(s)...),
		},
		Sections: []page.Section{caveats.Section()},
	}
}

// limits lists the threats to validity that arise from the hosts and the placement of the nodes.
func limits(s *model.Study) (items []string) {
	h := &s.Hosts
	e := s.Manifest.Environment
	switch {
	case s.OfService():
		items = append(items, "The servers existed before the run. Their settings, durability and other load are unknown, "+
			"and their logs cannot be compared. Times include the network.")
	case h.Several() && h.Apart():
		items = append(items, fmt.Sprintf("The nodes ran on %d hosts, whose network may have had other traffic.", h.Machines))
	case h.Several():
		items = append(items, fmt.Sprintf("The nodes ran on %d hosts, whose network may have had other traffic. The load "+
			"generator and %s share a host.", h.Machines, h.SharedText()))
	case h.Apart():
		items = append(items, "The nodes share one host; the load generator has its own. Compare ratios, not absolute times.")
	default:
		items = append(items, fmt.Sprintf("All nodes and the load generator share one host with %d CPUs, and the network "+
			"is loopback or emulated. Compare ratios, not absolute times.", e.CPUs))
	}

	if s.Foreign() && !s.OfService() {
		items = append(items, systemLimits(s)...)
	}

	steal := e.StealPercent
	for _, host := range h.All {
		steal = max(steal, host.Environment.StealPercent)
	}

	if steal > 1 && (steal < stealCaution || steal > e.StealPercent) { // HostCaveats states heavy local steal
		items = append(items, fmt.Sprintf("The hypervisor took up to %.1f%% of a host's CPU time during the run.", steal))
	}

	return append(items, "Confidence intervals cover the variation between the runs of this result, not between days or "+
		"hosts. A maximum is the largest value observed, not an upper bound.")
}
