package main

import (
	"fmt"
	"io"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
)

// say prints an indented paragraph that fits the console. Its further lines are indented more.
func say(out io.Writer, indent, text string, args ...any) {
	fmt.Fprint(out, format.Hang(indent, indent+"  ", fmt.Sprintf(text, args...)))
}

// printFindings prints the verdict and all validity findings.
func printFindings(out io.Writer, summary result.Summary) {
	fmt.Fprint(out, verdictLine(statusOf(summary), summary.Gate))
	printSelectedFindings(out, summary, anySeverity)
}

// printFailures is like printFindings, but omits the warnings and the notes.
func printFailures(out io.Writer, summary result.Summary) {
	fmt.Fprint(out, verdictLine(statusOf(summary), summary.Gate))
	printSelectedFindings(out, summary, result.Severity.Fails)
}

// statusOf returns the status of a result that is not read from its directory.
func statusOf(summary result.Summary) result.Status {
	return (&result.Result{Summary: summary}).Status()
}

func anySeverity(result.Severity) bool { return true }

// printSelectedFindings prints the selected findings of each arm, and each piece of their advice once.
func printSelectedFindings(out io.Writer, summary result.Summary, selected func(result.Severity) bool) {
	var advice []string
	for _, arm := range summary.Arms {
		omitted := func(f result.Finding) bool { return !selected(f.Severity) }
		findings, counts := firstOfEach(slices.DeleteFunc(slices.Clone(summary.FindingsOf(arm.Name)), omitted))
		for _, f := range findings {
			more := ""
			if n := counts[f.Code]; n > alikeMax {
				more = fmt.Sprintf(" (and %d more)", n-1)
			}

			if !f.Severity.Fails() {
				if name := summary.Arms[0].Name; !shared(summary, f) {
					say(out, "  ", "%s: %s%s", arm.Name, f.Line(), more)
				} else if arm.Name == name {
					say(out, "  ", "all arms: %s%s", f.Line(), more)
				}
				continue
			}

			say(out, "  ", "%s: %s [%s]%s", arm.Name, f, f.Code, more)
			if text := analysis.Advice(&summary, f); text != "" && !slices.Contains(advice, text) {
				advice = append(advice, text)
			}
		}
	}

	for _, text := range advice {
		say(out, "", "advice: %s", text)
	}
}

// alikeMax is the maximum number of findings with the same code that the console lists for an arm.
const alikeMax = 3

// firstOfEach counts the findings by code, and keeps only the first of a code that has more than alikeMax.
func firstOfEach(findings []result.Finding) (kept []result.Finding, counts map[result.FindingCode]int) {
	counts = map[result.FindingCode]int{}
	for _, f := range findings {
		counts[f.Code]++
	}
	for _, f := range findings {
		if counts[f.Code] <= alikeMax || !slices.ContainsFunc(kept, func(k result.Finding) bool { return k.Code == f.Code }) {
			kept = append(kept, f)
		}
	}
	return kept, counts
}

// shared reports whether the result has several arms and all of them have the finding f.
func shared(s result.Summary, f result.Finding) bool {
	return len(s.Arms) > 1 && !slices.ContainsFunc(s.Arms, func(a result.Arm) bool {
		return !slices.Contains(a.Validity, f.Line())
	})
}
