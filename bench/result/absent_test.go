package result

import (
	"encoding/json"
	"strings"
	"testing"
)

// If a sample is too small for a quantile, summary.json stores that quantile as null rather than omitting the key.
func TestQuantilesOfASmallSampleAreNull(t *testing.T) {
	text, err := json.Marshal(Quantiles{N: 3})
	if err != nil {
		t.Fatal(err)
	}
	want := `{"n":3,"min":null,"p50":null,"p90":null,"p95":null,"p99":null,"p999":null,"max":null}`
	if string(text) != want {
		t.Errorf("got %s, want %s", text, want)
	}
}

// Values that were not measured (-1) are omitted from the Go benchmark output, so that benchstat does not average them.
func TestBenchfmtOmitsUnobservedValues(t *testing.T) {
	var b strings.Builder
	trials := []Trial{
		{Arm: "transport=tcp", Kind: "leader-kill", OutageMs: 300, LeaderlessMs: 290},
		{Arm: "transport=tcp", Kind: "leader-kill", OutageMs: 900, LeaderlessMs: -1},
	}
	if err := (&Writer{trials: trials}).writeBenchfmt(&b, Summary{Arms: []Arm{{Name: "transport=tcp"}}}); err != nil {
		t.Fatal(err)
	}
	if text := b.String(); strings.Count(text, " leaderless-sec\n") != 1 || strings.Contains(text, "-0.001") {
		t.Errorf("got benchmark output\n%s\nwant leaderless-sec only for the trial that measured it", text)
	}
}
