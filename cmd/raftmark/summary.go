package main

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports"
)

// summaryForm is the value of --summary.
type summaryForm string

const (
	summaryCompact summaryForm = "compact"
	summaryFull    summaryForm = "full"
)

func (s *summaryForm) bind(cmd *cobra.Command) {
	cmd.Flags().StringVar((*string)(s), "summary", string(summaryCompact), "form of the summary: compact or full")
}

func (s summaryForm) check() error {
	if s != summaryCompact && s != summaryFull {
		return fmt.Errorf("--summary %q: must be compact or full", string(s))
	}
	return nil
}

// compact reports whether the summary is compact.
func (s summaryForm) compact() bool { return s != summaryFull }

// text returns the summary of a report in the selected form, its verdict and the path of its page.
func (s summaryForm) text(cmd *cobra.Command, r reports.Rendered) string {
	status := cmp.Or(result.Status(strings.ToLower(r.Stamp)), result.StatusOK)
	body := r.Headline + "\n"
	reasons := reasonsText(r)
	if s.compact() {
		body = r.Compact
		if status.Quotable() { // the table and the caveats describe an overload
			reasons = ""
		}
	}
	return fmt.Sprintf("%s%s%sreport: %s\n", body, verdictLine(status), reasons, r.Page)
}

func verdictLine(status result.Status) string { return fmt.Sprintf("verdict: %s\n", status) }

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
	fmt.Fprint(out, b.gates, verdictLine(b.status))
	printSelectedFindings(out, b.summary, selected)
	if b.summary.Verdict == result.VerdictOK {
		printUndecided(out, b.summary, b.continuation)
	}
}
