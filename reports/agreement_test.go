package reports_test

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/site"
	"github.com/raftmark/raftmark/reports/versus"
)

var seeds = flag.Int("seeds", 0, "`number` of random results whose outputs are compared with their table")

// compactLinesMax leaves room for the verdict and the report's path on a terminal of 25 lines.
const compactLinesMax = 23

// outputsOfResult holds the text of everything that shows the numbers of a result.
type outputsOfResult struct {
	page, markdown, card string
	terminal, stamp      string
	compare              string
	smaller, bigger      string   // the CI files
	charts               []string // their disagreements
}

// agreement compares outputs with the table of their result.
type agreement struct {
	*reporttest.Random
	table *result.Table

	output   string // the name of the output that is being checked
	problems []string
}

func TestEveryOutputAgreesWithTheTable(t *testing.T) {
	t.Parallel()
	for seed := range cmp.Or(*seeds, race.Pick(60, 9)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			a, outputs := generate(t, uint64(seed))
			if problems := a.check(outputs); len(problems) > 0 {
				t.Errorf("%s\n\n%s", strings.Join(problems, "\n"), outputs.terminal)
			}
		})
	}
}

func TestAgreementFailsIfAnOutputHasAnotherEstimate(t *testing.T) {
	t.Parallel()
	a, outputs := generate(t, 13)
	if problems := a.check(outputs); len(problems) > 0 {
		t.Fatal(problems)
	}

	// Each output gets the throughput of the first run in place of the geometric mean.
	v := a.table.Arms[1].Values[0]
	mean := fmt.Sprintf("%.0f/s", v.Value)
	firstRun := fmt.Sprintf("%.0f/s", v.PerRun[0])
	for name, edit := range map[string]struct {
		text     *string
		old, new string
	}{
		"page":     {&outputs.page, ">" + mean + "</td>", ">" + firstRun + "</td>"},
		"Markdown": {&outputs.markdown, mean, firstRun},
		"card":     {&outputs.card, ">" + mean + "</td>", ">" + firstRun + "</td>"},
		"terminal": {&outputs.terminal, mean, firstRun},
		"compare":  {&outputs.compare, mean, firstRun},
		"CI file":  {&outputs.bigger, fmt.Sprint(v.Value), fmt.Sprint(v.PerRun[0])},
		"title":    {&outputs.terminal, "1.99 times", "2.01 times"},
		"interval": {&outputs.terminal, "1.99 [1.", "1.99 [0."},
		"outcome":  {&outputs.terminal, " worse", " equivalent"},
		"status":   {&outputs.page, "<b>OK</b>", "<b>INVALID</b>"},
	} {
		original := *edit.text
		*edit.text = strings.Replace(original, edit.old, edit.new, 1)
		if len(a.check(outputs)) == 0 {
			t.Errorf("%s: got no disagreement after replacing %q with %q", name, edit.old, edit.new)
		}
		*edit.text = original
	}
}

// generate writes a random result, and renders, compares and publishes it. Rendering turns a panic into an error.
func generate(t *testing.T, seed uint64) (*agreement, *outputsOfResult) {
	t.Helper()
	random := reporttest.NewRandom(seed)
	dir := reporttest.Write(t, random.Write)
	rendered := reporttest.Render(t, dir)

	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	compared, err := versus.CompareArms(r, versus.Options{})
	if err != nil {
		t.Fatal(err)
	}
	published := t.TempDir()
	if _, err := site.Publish(t.Context(), published, []string{dir}, site.Options{Thin: true}); err != nil {
		t.Fatal(err)
	}
	charts, _ := checkCharts(t, dir)

	return &agreement{Random: random, table: analysis.Tabulate(r)}, &outputsOfResult{
		page:     reporttest.Read(t, rendered.Page),
		markdown: reporttest.Read(t, rendered.Markdown),
		card:     reporttest.Read(t, published, "index.html"),
		terminal: rendered.Compact,
		stamp:    rendered.Stamp,
		compare:  compared.Text(),
		smaller:  reporttest.Read(t, dir, result.SmallerIsBetterFile),
		charts:   charts,
		bigger:   reporttest.Read(t, dir, result.BiggerIsBetterFile),
	}
}

// check returns the disagreements.
func (a *agreement) check(o *outputsOfResult) []string {
	a.problems = nil
	a.checkTable()
	a.checkScreen("page", parsePage(o.page))
	a.checkScreen("Markdown", parseMarkdown(o.markdown))
	a.checkScreen("card", parseCard(o.card))
	a.checkScreen("terminal", parseTerminal(o.terminal, o.stamp))

	lines := strings.Count(o.terminal, "\n")
	a.want(len(a.Arms) > 3 || lines <= compactLinesMax, "got %d lines, want at most %d", lines, compactLinesMax)

	a.checkCompare(o.compare)
	a.checkCI(o.smaller, o.bigger)
	return append(a.problems, o.charts...)
}

func (a *agreement) want(ok bool, format string, args ...any) bool {
	if !ok {
		a.problems = append(a.problems, a.output+": "+fmt.Sprintf(format, args...))
	}
	return ok
}

func near(x, y float64) bool { return math.Abs(x/y-1) < 1e-9 }

func geometricMean(values []float64) float64 {
	sum := 0.0
	for _, v := range values {
		sum += math.Log(v)
	}
	return math.Exp(sum / float64(len(values)))
}

// checkTable compares the table with the generated runs.
func (a *agreement) checkTable() {
	a.output = "table"
	a.wantStatus(string(a.table.Status))
	for _, truth := range a.Arms {
		arm := a.table.Arm(truth.Name)
		a.want(arm.Status == truth.Status, "%s is %s, want %s", arm.Name, arm.Status, truth.Status)
		for key, runs := range truth.Runs {
			v, _ := arm.Value(key.Name, key.At)
			a.want(len(v.Runs) == len(runs), "%s: %s rests on %d runs, want %d", arm.Name, key, len(v.Runs), len(runs))
			a.want(a.LeftEarly || near(v.Value, geometricMean(runs)), "%s: %s is %v, want the geometric mean of %v", arm.Name,
				key, v.Value, runs)
			a.want(truth.Disturbed || (v.Undisturbed == 0 && !v.Disturbed), "%s: %s counts as disturbed", arm.Name, key)
		}
	}

	for _, r := range a.table.Ratios {
		from, _ := a.table.Arm(r.From).Value(r.Metric, r.At)
		to, _ := a.table.Arm(r.To).Value(r.Metric, r.At)
		a.want(near(r.Ratio, to.Value/from.Value), "%+v is not %v ÷ %v", r, to.Value, from.Value)
		inside := (r.Low == nil || *r.Low <= r.Ratio) && (r.High == nil || *r.High >= r.Ratio)
		a.want(inside, "%+v is outside its interval", r)
	}
}

func (a *agreement) wantStatus(word string) {
	a.want(strings.EqualFold(word, string(a.Status())), "got the status %q, want %s", word, a.Status())
}

// wantValue checks a cell with a value of the table.
func (a *agreement) wantValue(cell string, arm result.TableArm, key analysis.Key) {
	v, ok := arm.Value(key.Name, key.At)
	if !ok || !arm.Status.Quotable() {
		a.want(cell == "n/a", "%s: got %q for %s, want no value", arm.Name, cell, key)
		return
	}
	p := parsePrinted(cell)
	a.want(p.rounds(v.Value) && p.bound == v.Bound, "%s: got %q for %s, want %v with the bound %q", arm.Name, cell, key,
		v.Value, v.Bound)
}

// wantUndisturbed checks the cell below a value, which is empty if there is no row for the undisturbed time.
func (a *agreement) wantUndisturbed(cell string, arm result.TableArm, key analysis.Key) {
	v, _ := arm.Value(key.Name, key.At)
	if want := cmp.Or(v.Undisturbed, v.Value); cell != "" || (v.UndisturbedDiffers() && arm.Status.Quotable()) {
		a.want(parsePrinted(cell).rounds(want), "%s: got %q for the undisturbed %s, want %v", arm.Name, cell, key, want)
	}
}

// wantQuotient checks that a cell with a ratio divides two printed values.
func (a *agreement) wantQuotient(cell, dividend, divisor string) {
	ratio, _, _ := strings.Cut(cell, " [")
	a.want(parsePrinted(ratio).isQuotient(parsePrinted(dividend), parsePrinted(divisor)), "%q is not %q ÷ %q", cell,
		dividend, divisor)
}

// wantRatio checks a cell with a ratio of the table and its interval.
func (a *agreement) wantRatio(cell string, r result.Ratio) {
	ratio, interval, _ := strings.Cut(strings.TrimSuffix(cell, "]"), " [")
	low, high, _ := strings.Cut(interval, ", ")
	switch {
	case interval == "very wide":
		from, to := cmp.Or(r.Low, &r.Ratio), cmp.Or(r.High, &r.Ratio) // a one-sided interval must be wide on that side
		a.want(*to > 10**from, "%q: the interval is not wide", cell)
		r.Low, r.High, low = nil, nil, ""
	case interval == "no interval":
		low = ""
	case strings.HasPrefix(interval, "at most "):
		low, high = "", strings.TrimPrefix(interval, "at most ")
	}

	end := func(text string, x *float64) bool {
		return (text == "" && x == nil) || (x != nil && parsePrinted(strings.TrimPrefix(text, "at least ")).rounds(*x))
	}
	want, _ := json.Marshal(r)
	a.want(parsePrinted(ratio).rounds(r.Ratio) && end(low, r.Low) && end(high, r.High), "got %q, want %s", cell, want)
}

var wordPattern = regexp.MustCompile(`\w+`)

// armsIn returns the arms that have only settings that a text names.
func (a *agreement) armsIn(text string) []result.TableArm {
	words := wordPattern.FindAllString(strings.ToLower(text), -1)
	return slices.DeleteFunc(slices.Clone(a.table.Arms), func(arm result.TableArm) bool {
		_, settings := analysis.Axes(arm.Name)
		return slices.ContainsFunc(settings, func(s string) bool { return !slices.Contains(words, s) })
	})
}

// armOf returns the one arm that a label names.
func (a *agreement) armOf(label string) result.TableArm {
	if arms := a.armsIn(label); a.want(len(arms) == 1, "%q names %d arms, want one", label, len(arms)) {
		return arms[0]
	}
	return result.TableArm{}
}

// keyOf returns the one metric that a label names. The load level may be in the caption of its table.
func (a *agreement) keyOf(label, caption string) analysis.Key {
	clients := capture(`(\d+) client`, label+" "+caption)
	var keys []analysis.Key
	for _, v := range a.table.Arms[0].Values {
		name, _, _ := strings.Cut(label, " (")
		switch own := v.Definition().Label; {
		case v.At == analysis.BestLevel && name == "peak "+own, name == strings.TrimSpace(v.At+" "+own),
			name == own && strings.HasPrefix(v.At, "proposers="+clients+","):
			keys = append(keys, analysis.KeyOf(v))
		}
	}
	if a.want(len(keys) == 1, "%q names the metrics %v, want one", label, keys) {
		return keys[0]
	}
	return analysis.Key{}
}

// checkCompare checks the comparison of each arm with the first.
func (a *agreement) checkCompare(text string) {
	a.output = "compare"
	a.wantStatus(cmp.Or(capture(`WARNING: fixture is (\w+)`, text), string(result.StatusOK)))

	base := a.table.Arms[0]
	rows := splitColumns(capture(`\n---[^\n]*\n(.*?)\n(?:\n|$)`, text))
	for i, row := range rows {
		if !a.want(len(row) >= 7, "got the row %q", row) || strings.HasPrefix(row[1], "undisturbed") {
			continue
		}

		arm := a.armOf(row[0])
		name, at, _ := strings.Cut(strings.TrimSuffix(row[1], "]"), "[")
		key := analysis.Key{Name: name, At: at}
		a.wantValue(row[2], base, key)
		a.wantValue(row[3], arm, key)

		below := make([]string, len(row))
		if i+1 < len(rows) && strings.HasPrefix(rows[i+1][1], "undisturbed") {
			below = rows[i+1]
		}
		a.wantUndisturbed(below[2], base, key)
		a.wantUndisturbed(below[3], arm, key)

		if row[4] != "n/a" {
			a.wantQuotient(row[4], row[3], row[2])
		}
		if r, ok := a.table.Ratio(name, at, base.Name, arm.Name); ok {
			a.wantRatio(row[4], r)
			a.want(strings.HasPrefix(row[5], r.Outcome), "got %q, want the outcome %s", row, r.Outcome)
		} else if !base.Status.Quotable() || !arm.Status.Quotable() {
			a.want(row[4] == "n/a" && row[5] == string(result.StatusInvalid), "got %q, want no ratio and invalid", row)
		}
	}
	a.want(len(rows) >= len(a.Arms)-1, "got %d rows for %d arms", len(rows), len(a.Arms))
}

// checkCI checks the CI files. They have each tracked value if the result is ok, and otherwise only its status.
func (a *agreement) checkCI(files ...string) {
	a.output = "CI files"
	want := map[string]float64{}
	for _, arm := range a.table.Arms {
		for _, v := range slices.Concat(arm.Values, arm.Details) {
			if v.Entry.Name != "" && a.Status() == result.StatusOK {
				want[arm.Name+" / "+v.Entry.Name] = v.Value
			}
		}
	}
	a.want(len(want) >= len(a.Arms) || a.Status() != result.StatusOK, "only %d values are tracked", len(want))

	for _, file := range files {
		var entries []struct {
			Name, Unit, Extra string
			Value             float64
		}
		err := json.Unmarshal([]byte(file), &entries)
		a.want(err == nil, "%v", err)
		for _, e := range entries {
			if !strings.Contains(e.Name, " / ") {
				status, _, _ := strings.Cut(e.Extra, ":")
				a.wantStatus(cmp.Or(status, string(result.StatusOK)))
				continue
			}
			if e.Unit == "ms" {
				e.Value *= 1e3
			}
			a.want(near(e.Value, want[e.Name]), "got %v for %s, want %v", e.Value, e.Name, want[e.Name])
			delete(want, e.Name)
		}
	}
	a.want(len(want) == 0, "%v are missing", want)
}
