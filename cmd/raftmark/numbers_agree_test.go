package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// outputsOfP99 writes a result whose runs have a median p99 of 17 ms and a pooled one of 24 ms. It returns each output
// that quotes the p99.
func outputsOfP99(t *testing.T, whole *result.RunLatencies) map[string]string {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	dir := filepath.Join(t.TempDir(), "result")
	o := resulttest.Options{Arms: []string{"transport=quic"}, Runs: 3, Trials: 3, Noops: 1, RatePS: 50}
	o.Amend = func(s *result.Summary, trials *[]result.Trial) {
		*trials = nil
		a := &s.Arms[0]
		a.Faults = nil
		a.Steady.Whole = whole
		a.Steady.ResponseUs = result.Quantiles{N: 3000, P50: new(2000.0), P99: new(24_000.0)}
		for i, p99 := range []float64{16_000, 17_000, 30_000} {
			a.SteadyRuns[i].ResponseUs = result.Quantiles{N: 1000, P50: new(2000.0), P99: &p99}
			a.SteadyRuns[i].Whole = whole
		}
	}

	must(resulttest.Write(dir, o))

	read := func(path ...string) string {
		data, err := os.ReadFile(filepath.Join(path...))
		must(err)
		return string(data)
	}

	rendered, err := renderResult(dir)
	must(err)
	stored, err := result.Open(dir)
	must(err)
	stored.Scenario = []byte("thresholds: [response.p99<60ms]")
	sentence := analysis.Tabulate(stored).Gate.Checks[0].String()

	type entry struct {
		Name, Extra string
		Value       json.Number
	}
	var entries []entry
	must(json.Unmarshal([]byte(read(dir, result.SmallerIsBetterFile)), &entries))
	ci := entries[slices.IndexFunc(entries, func(e entry) bool { return e.Name == "transport=quic / response p99" })]

	return map[string]string{
		"title":     rendered.Document.Title,
		"terminal":  rendered.Headline,
		"compact":   rendered.Compact,
		"report":    read(rendered.Markdown),
		"threshold": sentence,
		"csv":       read(dir, "summary.csv"),
		"ci":        ci.Value.String() + " " + ci.Extra,
	}
}

func TestAllOutputsQuoteTheSameP99(t *testing.T) {
	for name, c := range map[string]struct {
		whole *result.RunLatencies
		want  map[string][]string
	}{
		"idle host": {
			want: map[string][]string{
				"title":     {"p99 is 20.1 ms at"},
				"terminal":  {"p99 latency: 20.1 ms"},
				"compact":   {"p99 latency 20.1 ms"},
				"report":    {"p99 latency: **20.1 ms**"},
				"threshold": {"60ms: passed with 20.132ms"},
				"csv":       {"response,p99,us,3000,24000"}, // the pooled operations
				"ci":        {"20132.45"},
			},
		},
		"busy host": {
			whole: &result.RunLatencies{ResponseUs: result.Quantiles{N: 6000, P50: new(2100.0), P99: new(100_000.0)}},
			want: map[string][]string{
				"title":     {"p99 is 100 ms"},
				"terminal":  {"p99 latency: 100 ms", "20.1 ms"},
				"compact":   {"p99 latency 100 ms (undisturbed: 20.1 ms)"},
				"report":    {"p99 latency: **100 ms**", "20.1 ms"},
				"threshold": {"inconclusive with 100ms"},
				"csv":       {"response,p99,us,3000,24000"},
				"ci":        {"inconclusive; n=6000; 20132.45 us in the undisturbed time"},
			},
		},
	} {
		for output, text := range outputsOfP99(t, c.whole) {
			for _, want := range c.want[output] {
				if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
					t.Errorf("%s, %s: got %.2000s, want %q in it", name, output, text, want)
				}
			}
		}
	}
}
