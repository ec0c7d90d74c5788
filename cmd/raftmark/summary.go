package main

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/cmd/internal/statusline"
	"github.com/raftmark/raftmark/reports"
)

// summaryForm is the value of --summary. It is empty if the flag is not given.
type summaryForm string

const (
	summaryCompact summaryForm = "compact"
	summaryFull    summaryForm = "full"
)

func (s *summaryForm) bind(cmd *cobra.Command) {
	cmd.Flags().StringVar((*string)(s), "summary", "",
		"form of the summary: compact or full (default compact on a terminal, otherwise full)")
}

func (s summaryForm) check() error {
	if s != "" && s != summaryCompact && s != summaryFull {
		return fmt.Errorf("--summary %q: must be compact or full", string(s))
	}
	return nil
}

// compact reports whether the summary is compact. By default, a pipe gets the full one, because scripts read it.
func (s summaryForm) compact(cmd *cobra.Command) bool {
	return s == summaryCompact || (s == "" && statusline.IsTerminal(cmd.OutOrStdout()))
}

// text returns the summary of a report in the selected form, and the path of its page.
func (s summaryForm) text(cmd *cobra.Command, r reports.Rendered) string {
	if !s.compact(cmd) {
		return renderedText(r)
	}

	verdict := cmp.Or(strings.ToLower(r.Stamp), string(result.VerdictOK))
	return fmt.Sprintf("%sverdict: %s\n%sreport: %s\n", r.Compact, verdict, reasonsText(r), r.Page)
}

// printFullSummary prints the headline of a report, all findings, and the answer of a comparison. The report is empty
// if rendering failed. continuation is the command that decides the open comparisons.
func printFullSummary(out io.Writer, r reports.Rendered, summary result.Summary, continuation []string) {
	if r.Page != "" {
		fmt.Fprintf(out, "\n%s\n\n", strings.TrimSpace(strings.TrimSuffix(r.Headline, r.Answer)))
	}

	printFindings(out, summary)
	if summary.Verdict == result.VerdictOK {
		printUndecided(out, summary, continuation)
	}
	if r.Answer != "" {
		fmt.Fprintf(out, "\n%s\n", r.Answer)
	}
}

// printCompactSummary is like printFullSummary. The report's compact text has the warnings, so only the findings that
// fail the result follow the verdict.
func printCompactSummary(out io.Writer, r reports.Rendered, summary result.Summary, continuation []string) {
	fmt.Fprint(out, r.Compact)
	printFailures(out, summary)
	if summary.Verdict == result.VerdictOK {
		printUndecided(out, summary, continuation)
	}
}
