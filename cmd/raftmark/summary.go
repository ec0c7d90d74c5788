package main

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/format"
)

// summaryForm is the value of --summary.
type summaryForm string

const (
	summaryCompact summaryForm = "compact"
	summaryFull    summaryForm = "full"
)

func (s *summaryForm) bind(cmd *cobra.Command) {
	cmd.Flags().StringVar((*string)(s), "summary", string(summaryCompact), "form of the summary: compact or full")
	loadcommand.SetChoices(cmd.Flags(), "summary", summaryCompact, summaryFull)
}

func (s summaryForm) check() error {
	if s != summaryCompact && s != summaryFull {
		return fmt.Errorf("--summary %q: must be compact or full", string(s))
	}
	return nil
}

// compact reports whether the summary is compact.
func (s summaryForm) compact() bool { return s != summaryFull }

// text returns the summary of a report in the selected form, its verdict and the path of its page. The lines gates
// precede the verdict. A benchmark has none here, because it has already printed them.
func (s summaryForm) text(r reports.Rendered, gates string) string {
	status := cmp.Or(result.Status(strings.ToLower(r.Stamp)), result.StatusOK)
	body := r.Headline + "\n"
	reasons := reasonsText(r)
	if s.compact() {
		body = r.Compact
		if status.Quotable() { // the table and the caveats describe an overload
			reasons = ""
		}
	}
	return fmt.Sprintf("%s%s%s%sreport: %s\n", body, gates, verdictLine(status, r.Gate), reasons, r.Page)
}

// gateLines returns a line for each check of a gate, which may be nil. The compact form has only the main checks.
func (s summaryForm) gateLines(gate *result.Gate) string {
	if gate == nil {
		return ""
	}
	shown := format.WorstFirst(gate.Checks)
	if s.compact() {
		shown = format.MainChecks(gate.Checks)
	}

	var lines strings.Builder
	for _, c := range shown {
		say(&lines, "", "threshold: %s", format.Printable(c.String()))
	}
	if len(shown) < len(gate.Checks) {
		say(&lines, "", "  %s. --summary full lists them.", format.CheckCounts(gate.Checks))
	}
	return lines.String()
}

// verdictLine returns the line whose second word is the status. gate may be nil.
func verdictLine(status result.Status, gate *result.Gate) string {
	return fmt.Sprintf("verdict: %s%s\n", status, format.GateRemark(gate))
}

// benchSummary is what a benchmark prints about its result.
type benchSummary struct {
	rendered     reports.Rendered // empty if rendering failed
	summary      result.Summary
	status       result.Status
	gates        string   // the outcome of each threshold
	continuation []string // the command that decides the open comparisons
}

// printFull prints the long text of the report, the gates, the verdict and all findings.
func (b benchSummary) printFull(out io.Writer) {
	if b.rendered.Page != "" {
		fmt.Fprintf(out, "\n%s\n\n", strings.TrimSpace(b.rendered.Headline))
	}
	b.printVerdict(out, anySeverity)
}

// printCompact is like printFull. The report's compact text describes warnings and overloads, so only the findings that
// forbid quoting an arm follow the verdict.
func (b benchSummary) printCompact(out io.Writer) {
	fmt.Fprint(out, b.rendered.Compact)
	b.printVerdict(out, func(s result.Severity) bool { return s.Fails() && s != result.SeverityOverload })
}

func (b benchSummary) printVerdict(out io.Writer, selected func(result.Severity) bool) {
	fmt.Fprint(out, b.gates, verdictLine(b.status, cmp.Or(b.rendered.Gate, b.summary.Gate)))
	printSelectedFindings(out, b.summary, selected)
	if b.summary.Verdict == result.VerdictOK {
		printUndecided(out, b.summary, b.continuation)
	}
}
