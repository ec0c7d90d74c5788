package layout

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports/internal/effects"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// compact renders the title, the key numbers, one table and the warnings as plain text. It computes no number of its
// own. An invalid or unsafe result gets its evidence instead of its findings.
func compact(s *model.Study, c Chapter, d page.Document, e *effects.Effects, witnesses []string) string {
	warnings := WarningLines(d, s)
	if d.Stamp != "" {
		replies := ""
		if d.Stamp == StampInvalid {
			replies = tableText(errorsTable(s, "Most frequent errors", consoleErrorsMax))
		}
		return Printable(d.Stamp + "\n" + witnessText(witnesses) + replies + warnings)
	}

	details := e.Ratios()
	if details == "" {
		details = mainTable(c.Tables)
	}
	return Printable(format.Wrap("", d.Title) + NumberLines(d.Numbers) + details + warnings)
}

// mainTable returns the text of a chapter's first table. It returns "" if the table is so short that the title and the
// key numbers cover it, or too long for one screen.
func mainTable(tables []*table.Table) string {
	const rowsMin, linesMax = 3, 16

	i := slices.IndexFunc(tables, func(t *table.Table) bool { return !t.Empty() })
	if i < 0 || len(tables[i].Rows) < rowsMin {
		return ""
	}

	text, _, _ := strings.Cut(tableText(tables[i])+"\n", "\n\n") // the columns that fit next to each other
	if strings.Count(text, "\n") >= linesMax {
		return ""
	}
	return "\n" + text + "\n\n"
}

// NumberLines renders key numbers in two columns. If the values of a number do not fit one line, each gets its own.
func NumberLines(numbers []page.Number) string {
	const nameWidthMax, margins = 34, 4

	nameWidth := 0
	for _, n := range numbers {
		nameWidth = max(nameWidth, min(nameWidthMax, utf8.RuneCountInString(n.Name)))
	}
	valueWidth := format.ConsoleWidth - margins - nameWidth

	var b strings.Builder
	for _, n := range numbers {
		names := NameLines(n.Name, nameWidth)
		values := valueLines(strings.ReplaceAll(n.Value, "*", ""), valueWidth)
		rows := max(len(names), len(values))
		names = append(names, make([]string, rows-len(names))...)
		values = append(values, make([]string, rows-len(values))...)

		for i := range rows {
			line := fmt.Sprintf("  %-*s  %s", nameWidth, names[i], values[i])
			b.WriteString(strings.TrimRight(line, " ") + "\n")
		}
	}
	return b.String()
}

// NameLines wraps the name of a row, and indents its further lines.
func NameLines(name string, width int) []string {
	if utf8.RuneCountInString(name) <= width {
		return []string{name}
	}

	lines := format.Lines(strings.ReplaceAll(name, " ops/s", "\u00a0ops/s"), width-2)
	for i := 1; i < len(lines); i++ {
		lines[i] = "  " + lines[i]
	}
	return lines
}

func valueLines(values string, width int) (lines []string) {
	if utf8.RuneCountInString(values) <= width {
		return []string{values}
	}
	for value := range strings.SplitSeq(values, " · ") {
		lines = append(lines, format.Lines(value, width)...)
	}
	return lines
}

// WarningLines renders what changes how to read the numbers of a document, which quotes the given results. The delays
// that affect only the tail share one sentence.
func WarningLines(d page.Document, all ...*model.Study) string {
	var texts []string
	if len(d.Warnings) > 0 {
		texts = append(texts, "NOT DURABLE: "+strings.Join(d.Warnings, " "))
	}
	for _, caution := range d.Cautions {
		if !slices.Contains(d.TailCautions, caution) {
			texts = append(texts, caution)
		}
	}
	texts = append(texts, warningsWithoutCaution(all)...)
	texts = append(texts, tailDelays(all))

	var b strings.Builder
	for _, text := range format.Distinct(texts...) {
		b.WriteString(format.Hang("! ", "  ", text))
	}
	return b.String()
}

// tailDelays names the causes of the [TailCautions], or returns "" if there are none.
func tailDelays(all []*model.Study) string {
	if len(TailCautions(all...)) == 0 {
		return ""
	}

	var causes []string
	for _, delay := range []struct {
		code        result.FindingCode
		value, name string
	}{
		{finding.HostPaused, "percent", "host pauses"},
		{finding.DiskStalled, "max_ms", "disk stalls"},
		{finding.LatencyInflated, "added_us", "send lag"},
		{finding.WireInflated, "added_us", "late packets in the network lab"},
	} {
		if _, worst := worstWarning(all, delay.code, delay.value); worst > 0 {
			causes = append(causes, delay.name)
		}
	}
	return "Tail latencies include " + format.Listed(causes) + "."
}

// codesWithCaution returns the warnings that a report states in its own words.
func codesWithCaution() []result.FindingCode {
	return []result.FindingCode{
		finding.HostBusy, finding.OnlyBounds, finding.CPUSteal, finding.CPUThrottled, finding.UDPBuffersCapped,
		finding.HostPaused, finding.DiskStalled, finding.LatencyInflated, finding.WireInflated, finding.LeaderVaried,
		finding.GeneratorLate, finding.ConcurrencyLimit, finding.DurabilityNone, finding.DurabilityMem,
		finding.StorageUnstable, finding.OutageCorrected, finding.OutageCorrectedBound, finding.HostUnobserved,
	}
}

// warningsWithoutCaution returns the first warning of each code that no caution covers. A new code therefore appears in
// the compact summary by default.
func warningsWithoutCaution(all []*model.Study) (texts []string) {
	covered := codesWithCaution()
	for _, s := range all {
		if SidesOf(s) != nil && !unquotable(s) { // Sides.Cautions has them
			continue
		}
		for _, f := range s.Summary.Findings {
			if f.Severity != result.SeverityWarning || slices.Contains(covered, f.Code) {
				continue
			}
			covered = append(covered, f.Code)

			text := s.Hosts.Named(f.String()) + alsoFound(all, f)
			if len(s.Arms) > 1 && f.Arm != "" {
				text = format.Arm(s.Calls.Of(f.Arm)) + ": " + text
			}
			if len(all) > 1 {
				text = s.Manifest.Name + ": " + text
			}
			texts = append(texts, text)
		}
	}
	return texts
}

// alsoFound returns a remark with the number of further findings like first, or "" if there are none.
func alsoFound(all []*model.Study, first result.Finding) string {
	n := 0
	for _, s := range all {
		for _, f := range s.Summary.Findings {
			if f.Code == first.Code && f.Severity == first.Severity {
				n++
			}
		}
	}

	if n == 1 {
		return ""
	}
	return fmt.Sprintf(" (and %d more)", n-1)
}
