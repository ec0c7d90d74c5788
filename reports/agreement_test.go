package reports_test

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/label"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// armValue is the value of one metric for one arm (benchmarked configuration), in ops/s or µs.
type armValue struct {
	arm, label string
	rttUs, x   float64
}

// storedData maps a metric to the arms' values. It is computed independently of the report code.
type storedData map[string][]armValue

func readStoredData(t *testing.T, dir string) storedData {
	t.Helper()
	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	var names []string
	for _, a := range r.Summary.Arms {
		names = append(names, a.Name)
	}

	data := storedData{}
	for _, a := range r.Summary.Arms {
		for metric, sample := range samplesByMetric(r, a) {
			slices.Sort(sample)
			metric, _, _ = strings.Cut(metric, "/")
			name := format.Arm(label.Of(names).Of(a.Name))
			median := (sample[(len(sample)-1)/2] + sample[len(sample)/2]) / 2
			data[metric] = append(data[metric], armValue{a.Name, name, 2 * configuredUs(a, "link", "delay"), median})
		}
	}
	return data
}

func configuredText(a result.Arm, section, key string) string {
	settings, _ := a.Config[section].(map[string]any)
	return fmt.Sprint(settings[key])
}

func configuredUs(a result.Arm, section, key string) float64 {
	d, _ := time.ParseDuration(configuredText(a, section, key)) // 0 if it is not set
	return float64(d.Microseconds())
}

// samplesByMetric returns the values of each run or trial, by metric. The outages after each kind of fault have the key
// "outage/KIND".
func samplesByMetric(r *result.Result, a result.Arm) map[string][]float64 {
	samples := map[string][]float64{
		"round trip": {2 * configuredUs(a, "link", "delay")},
		"hold":       {configuredUs(a, "saturation", "hold")},
	}
	add := func(values map[string]*float64) {
		for metric, x := range values {
			if x != nil {
				samples[metric] = append(samples[metric], *x)
			}
		}
	}
	if s := a.Steady; s != nil {
		rate, _ := strconv.ParseFloat(strings.TrimSuffix(configuredText(a, "load", "rate"), "/s"), 64)
		add(map[string]*float64{"offered": new(cmp.Or(rate, s.OfferedPerS)), "throughput": &s.AchievedPerS})
		add(map[string]*float64{"p50": s.ResponseUs.P50, "p99": s.ResponseUs.P99})
	}

	for _, p := range slices.Concat(a.ClosedRuns...) { // the headline quotes the load with the most clients
		if p.PayloadBytes == a.Closed[0].PayloadBytes && p.Proposers == a.Closed[len(a.Closed)-1].Proposers {
			add(map[string]*float64{"throughput": &p.PerS, "p50": &p.P50Us, "p99": p.P99Us})
		}
	}
	if s := a.Saturation; s != nil {
		add(map[string]*float64{"limit": &s.SLOP99Us, "confirm": new(1e6 * s.ConfirmS)})
		for _, run := range s.Runs {
			add(map[string]*float64{"knee": run.KneePerS})
			if run.Bound == result.BoundSystem {
				add(map[string]*float64{"next": run.NextPerS, "burst": run.BurstPerS})
			}
		}
		for _, name := range []string{"next", "burst"} { // pick a rate that was offered; do not average two
			if rates := slices.Sorted(slices.Values(samples[name])); len(rates) > 0 {
				samples[name] = rates[len(rates)/2:][:1]
			}
		}
		for i, row := range r.Saturation {
			if row.Arm == a.Name && row.Outcome == result.OutcomeMissed {
				samples[fmt.Sprint("carried/", i)] = []float64{row.AchievedPerS}
				samples[fmt.Sprint("missed p99/", i)] = []float64{row.P99Us}
				samples[fmt.Sprint("missed after/", i)] = []float64{float64(row.ToUs - row.FromUs)}
			}
		}
		if len(s.Shares) > 0 {
			add(map[string]*float64{"p50": s.Shares[0].P50Us.Median})
		}
	}

	for _, t := range r.Trials {
		if us, peak := 1e3*t.OutageMs, 0.0; t.Arm == a.Name && t.Kind == faultkind.NoOp {
			add(map[string]*float64{"control": &us})
		} else if t.Arm == a.Name {
			for _, b := range r.Timeline {
				if b.Arm == a.Name && b.StartUs >= t.CommandUs && b.StartUs < t.EndUs {
					peak = max(peak, float64(b.MaxUs))
				}
			}
			recovery := float64(t.RecoverUs - t.CommandUs)
			add(map[string]*float64{"outage/" + t.Kind: &us, "peak": &peak, "recovery": &recovery})
			samples["longest"] = []float64{slices.Max(append(samples["longest"], us))}
		}
	}
	return samples
}

const numberPattern = `\d+(?:,\d{3})*(?:\.\d+)?`

var (
	// The capture groups are: the ≥ sign, the start of a range, the number, the unit, and the words that say whether
	// batching and pipelining are enabled.
	quantityPattern = regexp.MustCompile(`(≥ )?(?:\b(` + numberPattern + `) to )?\b(` + numberPattern +
		`)(?: ?(ops/s|µs|ms|s)\b(?: with (neither))?| with (pipelining|batching|both))`)
	ratePattern    = regexp.MustCompile(`(` + numberPattern + `)(?: ops)?/s\b`)
	bestArmPattern = regexp.MustCompile(`(?i)(?:with a (\d+) ms round trip, )?the best arm for (\S+)[^“]* is “([^”]+)”` +
		`(?:, (?:equivalent within 10% to|but its comparison with) “([^”]+)”)?`)
	combinationArms = map[string]string{
		"neither":    "batching=off,pipelining=off",
		"pipelining": "batching=off,pipelining=on",
		"batching":   "batching=on,pipelining=off",
		"both":       "batching=on,pipelining=on",
	}
	// These tables map a phrase to a metric. The closest phrase before a quantity determines that quantity's metric. In a
	// phrase, # stands for the quantity itself.
	ratePhrases = map[string]string{
		"sustain":    "knee",
		"next rate":  "next",
		"burst of":   "burst",
		"at #":       "offered",
		"of the #":   "offered",
		"commits":    "throughput",
		"throughput": "throughput",
		"achieves":   "throughput",
		"carried":    "carried",
		"serves":     "throughput",
	}
	durationPhrases = map[string]string{
		"p50":               "p50",
		"p99":               "p99",
		"within #":          "limit",
		"for #":             "confirm",
		"burst of #":        "hold",
		"outage":            "outage",
		"longest outage in": "longest",
		"same measurement":  "control",
		"peak latency":      "peak",
		"rtt #":             "round trip",
		"recovery time":     "recovery",
		"with a #":          "round trip",
		"a p99 of #":        "missed p99",
		"during #":          "missed after",
	}
)

func parseNumber(text string) float64 {
	x, _ := strconv.ParseFloat(strings.ReplaceAll(text, ",", ""), 64)
	return x
}

// roundsTo reports whether text is x, rounded to the digits shown. A lower bound may also be rounded down.
func roundsTo(x float64, text, metric string, lowerBound bool) bool {
	_, decimals, _ := strings.Cut(text, ".")
	shown := parseNumber(text)
	step := math.Pow10(-len(decimals))
	if twoDigitStep := math.Pow10(len(strconv.Itoa(int(shown))) - 2); metric == "throughput" ||
		metric == "carried" || lowerBound {
		if math.Mod(shown, twoDigitStep) == 0 {
			step = max(step, twoDigitStep)
		}
	}
	return math.Abs(x-shown) <= step*(.5+1e-9) || (lowerBound && shown <= x && x < shown+step)
}

// disagreements returns the numeric claims in text that the stored data do not support, and the total number of claims.
func (data storedData) disagreements(text string) (mismatches []string, claims int) {
	text = strings.ReplaceAll(text, "*", "")
	for _, span := range quantityPattern.FindAllStringIndex(text, -1) {
		m := quantityPattern.FindStringSubmatch(text[span[0]:])
		before := strings.ToLower(text[:span[0]]) + "#"
		after := text[span[1]:]
		phrases := ratePhrases
		unit := 1.0
		metric := ""
		phraseEnd := -1
		if us, ok := map[string]float64{"µs": 1, "ms": 1e3, "s": 1e6}[m[4]]; ok {
			phrases = durationPhrases
			unit = us
		}

		for phrase, name := range phrases {
			if i := strings.LastIndex(before, phrase); i >= 0 && i+len(phrase) > phraseEnd {
				metric = name
				phraseEnd = i + len(phrase)
			}
		}

		values := slices.SortedFunc(slices.Values(data[metric]), func(a, b armValue) int { return cmp.Compare(a.x, b.x) })
		if i := slices.IndexFunc(values, func(d armValue) bool {
			return strings.HasPrefix(after, " "+d.label) || strings.HasPrefix(after, " ("+d.label+")") ||
				strings.HasPrefix(after, " over "+d.label) ||
				d.arm == combinationArms[m[5]+m[6]]+",rtt=10ms"
		}); i >= 0 { // the text names an arm
			values = values[i : i+1]
		}

		matches := func(text string) func(armValue) bool {
			return func(d armValue) bool { return roundsTo(d.x/unit, text, metric, m[1] != "") }
		}
		ok := slices.ContainsFunc(values, matches(m[3]))
		if ok && (m[2] != "" || metric == "longest") {
			ok = matches(m[3])(values[len(values)-1]) && (m[2] == "" || matches(m[2])(values[0]))
		}

		claims++
		if !ok {
			mismatches = append(mismatches, fmt.Sprintf("%q in %q: the stored values of %q are %v", m[0], text, metric, values))
		}
	}

	for _, m := range bestArmPattern.FindAllStringSubmatch(text, -1) {
		arms := slices.DeleteFunc(slices.Clone(data[m[2]]), func(d armValue) bool {
			return m[1] != "" && d.rttUs != 1e3*parseNumber(m[1])
		})
		i := slices.IndexFunc(arms, func(d armValue) bool { return d.label == m[3] })
		// Another arm may have a better median if the text calls that comparison equivalent or inconclusive.
		beatsClaimedBest := func(d armValue) bool {
			return d.label != m[4] && d.x != arms[i].x && (d.x > arms[i].x) == (m[2] == "throughput")
		}
		claims++
		if i < 0 || slices.ContainsFunc(arms, beatsClaimedBest) {
			mismatches = append(mismatches, fmt.Sprintf("%q: the stored values are %v", m[0], arms))
		}
	}
	return mismatches, claims
}

// misformattedRates returns the rates in a text that are within 5% of the configured rate, but are formatted
// differently.
func (data storedData) misformattedRates(text string) (mismatches []string) {
	text, _, _ = strings.Cut(text, "Achieved throughput:") // skip the measured rate, which is rounded to two digits
	for _, m := range ratePattern.FindAllStringSubmatch(text, -1) {
		for _, d := range data["offered"] {
			if math.Abs(parseNumber(m[1])-d.x) < d.x/20 && m[1] != format.Count(int64(math.Round(d.x))).Text {
				mismatches = append(mismatches, fmt.Sprintf("%q in %q: the configured rate is %v ops/s", m[0], text, d.x))
			}
		}
	}
	return mismatches
}

// wantSummaryMatchesData checks the numbers in a report's summary (title, lead paragraph, key numbers and first tables)
// against the result stored in dir.
func wantSummaryMatchesData(t *testing.T, dir string, d page.Document) {
	t.Helper()
	data := readStoredData(t, dir)
	texts := []string{d.Title, d.Lead}
	totalClaims := 0
	for _, n := range d.Numbers {
		texts = append(texts, n.Name+": "+n.Value)
	}

	for _, block := range d.First {
		if b, ok := block.(page.Table); ok {
			for _, row := range b.Rows {
				for i, cell := range row[1:] {
					name := strings.TrimSuffix(row[0].Text, " over 1 s") // "1 s" is a fixed window, not a measurement
					texts = append(texts, name+": "+cell.Text+" "+b.Columns[i+1].Name)
				}
			}
		}
	}

	for _, text := range texts {
		mismatches, claims := data.disagreements(text)
		totalClaims += claims
		if len(mismatches) > 0 {
			t.Error(strings.Join(mismatches, "\n"))
		}
	}

	if totalClaims == 0 || d.Stamp != "" {
		t.Errorf("got %d numeric claims and the warning stamp %q, want at least one claim and no warning stamp", totalClaims,
			d.Stamp)
	}

	for _, c := range d.Conditions {
		texts = append(texts, c.Value)
	}
	for _, text := range slices.Concat(texts, d.Trust, d.Cautions, d.Verdict) {
		if mismatches := data.misformattedRates(text); len(mismatches) > 0 {
			t.Error(strings.Join(mismatches, "\n"))
		}
	}
}

func TestReportSummariesAgreeWithStoredData(t *testing.T) {
	need.FullSuite(t)
	writers := map[string]func(dir string) error{}
	for _, name := range []string{"throughput", "closed", "disconnect-hints", "cluster-sizes", "handover"} {
		resultDirs, _ := filepath.Glob(filepath.Join("testdata", "releases", "*Z-"+name))
		for _, sourceDir := range resultDirs { // testdata/releases is absent from a downloaded Go module
			writers[filepath.Base(sourceDir)] = func(dir string) error { return os.CopyFS(dir, os.DirFS(sourceDir)) }
		}
	}

	for seed := range 4 {
		random := rand.New(rand.NewPCG(52, uint64(seed)))
		rate := 1000 + random.IntN(40_000)
		noise := .002 + .03*random.Float64()
		configure := func(s *result.Summary, _ *[]result.Trial) { // with random arrivals, the measured rate is slightly off
			for _, a := range s.Arms {
				a.Config["load"] = map[string]any{"rate": fmt.Sprintf("%d/s", rate)}
				a.Steady.OfferedPerS = 1.007 * float64(rate)
				a.Steady.AchievedPerS = 1.007 * float64(rate)
			}
		}

		trials := resulttest.Options{Seed: random.Uint64(), Trials: 3 + seed, RatePS: 100, Runs: seed, Amend: configure}
		search := resulttest.SaturationOptions{Runs: 1 + random.IntN(6), LateGenerator: seed%2 == 1}
		axes := []string{"batching=off,on", "pipelining=off,on", "rtt=0,10ms"}[:2+seed%2]
		for name, write := range map[string]func(string) error{
			"trials":     func(dir string) error { return resulttest.Write(dir, trials) },
			"saturation": func(dir string) error { return resulttest.WriteSaturation(dir, search) },
			"closed":     reporttest.Matrix{Axes: axes, Runs: 3 + seed, Noise: noise}.Write,
			"open":       reporttest.Matrix{Axes: axes, Runs: 3 + seed, Noise: noise, Offered: float64(rate)}.Write,
			"overview": func(dir string) error {
				// The overview report reads Arm.Closed, which should be the median run, but reporttest.Matrix stores the last
				// run there. With negligible noise, the two runs are equal.
				partDir := filepath.Join(dir, "..", "a-"+overview.Batching)
				partAxes := append(axes[:2:2], "rtt=0,10ms")
				return errors.Join(reporttest.Overview{Search: search, Loaded: configure, Released: true}.Write(dir),
					os.RemoveAll(partDir), reporttest.Matrix{Axes: partAxes, Runs: 3, Noise: 1e-9}.Write(partDir))
			},
		} {
			writers[fmt.Sprintf("%s-%d", name, seed)] = write
		}
	}

	for name, write := range writers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := reporttest.Write(t, write)
			d := reporttest.Render(t, dir).Document
			if len(d.Answers) == 0 {
				wantSummaryMatchesData(t, dir, d)
			}
			for _, a := range d.Answers[min(1, len(d.Answers)):] { // package overview checks the commit latency
				for _, e := range a.Findings { // each link leads to RESULT/report/index.html
					wantSummaryMatchesData(t, filepath.Join(dir, result.ReportDir, e.Link.Href, "..", ".."), e.Document)
				}
			}
		})
	}
}

func TestAgreementCheckRejectsFalseClaims(t *testing.T) {
	data := storedData{
		"offered": {{label: "A", x: 22_400}},
		"p99":     {{label: "A", x: 2340}},
		"throughput": {
			{label: "A", x: 43_099}, {label: "B", rttUs: 1e4, x: 5285}, {label: "C", rttUs: 1e4, x: 84},
		},
		"round trip": {{label: "B", x: 1e4}},
	}

	const text = "It commits 84 to 43,000 ops/s. Throughput: *5300 ops/s* (B). p99 is 2.3 ms at " +
		"22,400 ops/s. With a 10 ms round trip, the best arm for throughput is “B”. Load: 22,400/s."
	for _, edit := range [][2]string{
		{"", ""}, {"5300", "5200"}, {"(B)", "(A)"}, {"84 to", "5300 to"}, {"2.3", "2.4"}, {"3 ms", "3 s"},
		{"p99", "p50"}, {"“B”", "“C”"}, {"With a 10 ms round trip, ", ""}, {",400/s", "400/s"}, {"400/s", "547/s"},
	} {
		altered := strings.Replace(text, edit[0], edit[1], 1)
		mismatches, _ := data.disagreements(altered)
		mismatches = append(mismatches, data.misformattedRates(altered)...)
		if (len(mismatches) == 0) != (altered == text) {
			t.Errorf("%q replaced with %q: got disagreements %q, want at least one for altered text and none for the original",
				edit[0],
				edit[1], mismatches)
		}
	}
}
