package reports_test

// This file reads rendered output back, as a reader would. It uses none of the code that formats it.

import (
	"html"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
)

// printed is a rounded number. Times are in microseconds.
type printed struct {
	value, slack float64 // slack is the maximum rounding error
	bound        result.Limit
}

var printedPattern = regexp.MustCompile(`^([≥≤] )?(\d[\d,]*(?:\.(\d+))?(?:e(-\d+))?)( µs| ms| s|/s)?$`)

// parsePrinted reads a text such as "≥ 1.50 s". The value is NaN, which equals nothing, if the text is not a number.
func parsePrinted(text string) printed {
	m := printedPattern.FindStringSubmatch(text)
	if m == nil {
		return printed{value: math.NaN()}
	}

	value, _ := strconv.ParseFloat(strings.ReplaceAll(m[2], ",", ""), 64)
	exponent, _ := strconv.Atoi(m[4])
	step := math.Pow10(exponent - len(m[3]))
	if value < 0.5 { // a small ratio has three significant digits, but no trailing zeros
		step = min(step, math.Pow10(int(math.Floor(math.Log10(value)))-2))
	}

	unit := max(1, map[string]float64{" ms": 1e3, " s": 1e6}[m[5]])
	bound := map[string]result.Limit{"≥ ": result.AtLeast, "≤ ": result.AtMost}[m[1]]
	return printed{value: value * unit, slack: step * unit * (0.5 + 1e-6), bound: bound}
}

func (p printed) rounds(x float64) bool { return math.Abs(p.value-x) <= p.slack }

// isQuotient reports whether p is a ÷ b, within the rounding of all three.
func (p printed) isQuotient(a, b printed) bool {
	low := (a.value - a.slack) / (b.value + b.slack)
	high := (a.value + a.slack) / (b.value - b.slack)
	return p.value+p.slack >= low && p.value-p.slack <= high
}

// screen is the first screen of a report, or a preview of it.
type screen struct {
	prose   string // the title and the lead
	caption string
	cells   [][]string // the table of arms, with its header
	numbers string     // the key numbers, which replace the table if only one arm is valid
	status  string
}

var tagPattern = regexp.MustCompile(`<[^>]*>`)

// captures returns the first group of each match.
func captures(pattern, text string) (all []string) {
	for _, m := range regexp.MustCompile("(?s)"+pattern).FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}
	return all
}

// capture returns the first group of the first match, or "".
func capture(pattern, text string) string {
	if m := regexp.MustCompile("(?s)" + pattern).FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return ""
}

func withoutTags(text string) string {
	return oneLine(html.UnescapeString(tagPattern.ReplaceAllString(text, "")))
}

func parseHTMLTable(text string) (s screen) {
	s.numbers = withoutTags(strings.ReplaceAll(capture(`<dl class="numbers">(.*?)</dl>`, text), "<", " <"))
	arms := capture(`<div class="arms">(.*?)</table>`, text)
	s.caption = withoutTags(capture(`<p class="caption">(.*?)</p>`, arms))
	for _, row := range captures(`<tr[^>]*>(.*?)</tr>`, arms) {
		cells := captures(`<t[hd][^>]*>(.*?)</t[hd]>`, row)
		for i := range cells {
			cells[i] = withoutTags(cells[i])
		}
		s.cells = append(s.cells, cells)
	}
	return s
}

func parsePage(text string) screen {
	_, text, _ = strings.Cut(text, "<body>")
	s := parseHTMLTable(text)
	s.prose = withoutTags(capture(`<h1[^>]*>(.*?)</h1>`, text) + ". " + capture(`<p class="lead">(.*?)</p>`, text))
	s.status = capture(`Verdict: <b[^>]*>(\w+)`, text)
	return s
}

func parseCard(index string) screen {
	_, text, _ := strings.Cut(index, `<ul class="cards">`)
	s := parseHTMLTable(text)
	s.prose = withoutTags(capture(`<h2>(.*?)</h2>`, text))
	s.status = stampIn(capture(`<p class="kicker">(.*?)</h2>`, text))
	return s
}

// stampIn returns the status that a text has in capitals. An output without one stands for a result that is ok.
func stampIn(text string) string {
	if stamp := capture(`\b(INVALID|OVERLOADED|UNSAFE)\b`, text); stamp != "" {
		return stamp
	}
	return string(result.StatusOK)
}

func parseMarkdown(text string) screen {
	first, _, _ := strings.Cut(strings.ReplaceAll(text, `\`, ""), "\nVerdict: ")
	if strings.Contains(first, "[!CAUTION]") {
		title, _, _ := strings.Cut(first[len("# "):], "\n")
		return screen{prose: title, status: capture(`> \*\*(\w+)`, first)}
	}

	prose, _, _ := strings.Cut(first[len("# "):], "\nrun 20") // the date of the run follows the lead
	s := screen{
		prose:   oneLine(strings.Replace(prose, "\n", ". ", 1)),
		caption: capture(`\n\*([^\n]*)\*\n`, first),
		numbers: oneLine(strings.ReplaceAll(capture(`\n- (.*)`, first), "*", "")),
		status:  capture(`\nVerdict: \*\*(\w+)`, text),
	}
	for _, row := range captures(`\n\| ([^\n]*) \|`, first) {
		cells := strings.Split(row, "|")
		for i := range cells {
			cells[i] = oneLine(strings.ReplaceAll(cells[i], "*", ""))
		}
		if !strings.Contains(cells[0], "--") {
			s.cells = append(s.cells, cells)
		}
	}
	return s
}

var terminalPattern = regexp.MustCompile(`(?s)^(.*?)\n\n(.*?)\n((?:Geometric means|\d+ run|\d+ trial).*?)(?:\n!|$)`)

// parseTerminal reads a compact summary. The command prints the stamp after it.
func parseTerminal(text, stamp string) screen {
	s := screen{status: stampIn(stamp)}
	m := terminalPattern.FindStringSubmatch(text)
	if m == nil {
		text, _, _ = strings.Cut(text, "\n!")
		title, numbers, _ := strings.Cut(text, "\n  ")
		s.prose = oneLine(title)
		s.numbers = oneLine(numbers)
		return s
	}

	s.prose = oneLine(m[1])
	s.caption = oneLine(m[3])
	inHeader := true
	for _, line := range splitColumns(m[2]) {
		startsRow := line[1] != "" || strings.HasPrefix(line[0], "…")
		if len(s.cells) == 0 || (startsRow && !inHeader) {
			s.cells = append(s.cells, make([]string, len(line)))
		}
		for i, row := 0, s.cells[len(s.cells)-1]; i < len(line); i++ { // a cell can take several lines
			row[i] = oneLine(row[i] + " " + line[i])
		}
		inHeader = inHeader && line[0] == ""
	}
	return s
}

// splitColumns cuts the lines of a plain-text table wherever all of them have two spaces.
func splitColumns(text string) (cells [][]string) {
	var lines [][]rune
	for line := range strings.SplitSeq(text, "\n") {
		lines = append(lines, []rune(line))
	}
	part := func(line []rune, from, to int) string {
		return oneLine(string(line[min(from, len(line)):min(to, len(line))]))
	}
	blank := func(from, to int) bool {
		return !slices.ContainsFunc(lines, func(line []rune) bool { return part(line, from, to) != "" })
	}

	cells = make([][]string, len(lines))
	for from, to := 0, 1; !blank(from, math.MaxInt); to++ {
		if blank(to, to+2) && !blank(from, to) {
			for i, line := range lines {
				cells[i] = append(cells[i], part(line, from, to))
			}
			from = to
		}
	}
	return cells
}
