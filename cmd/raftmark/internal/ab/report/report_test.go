package report

import (
	"encoding/json"
	"encoding/xml"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab/build"
)

// comparisonResult returns a comparison with one block of measurements per value in p50s. Each value is the new build's
// median latency in µs. The base build's median latency is 100 µs, and the p99 latency of all builds is noisy.
func comparisonResult(p50s ...float64) (r ab.Result) {
	for i, p50 := range p50s {
		p := ab.Phase{Rounds: make([]ab.Round, 1)}
		for arm, us := range []float64{100, 100, p50} {
			p.Rounds[0].Turns[arm] = ab.Turn{OK: 100, Seconds: 1, P50Us: us}
			p.Totals[arm] = ab.Totals{
				Values: map[string]float64{
					metric.ServiceP99:      float64(1000 + 200*((i+arm)%3)),
					metric.TotalThroughput: 100,
					metric.ResponseP99:     900,
					metric.Stalls:          0,
				},
				Stages: []ab.Stage{{Name: "apply", Us: us - 50}, {Name: "queue", Us: 50}},
			}
		}
		r.Blocks = append(r.Blocks, ab.Block{Serial: p, Concurrent: p, Open: p, Rate: 400})
	}

	r.Base.Diagnosis.Causes = []ab.Cause{{Code: "disk", Us: 900}, {Code: "apply", Us: 10}}
	r.New.Diagnosis.Causes = []ab.Cause{{Code: "disk", Us: 950}, {Code: "apply", Us: 800}}
	r.Verdict = ab.Decide(r.Blocks, ab.Limits{All: 0.1})
	return r
}

func TestReportDescribesEachOutcome(t *testing.T) {
	for _, c := range []struct {
		result           ab.Result
		failure          error
		wantTexts        []string
		failures, errors int
	}{
		{comparisonResult(100, 100, 100), nil, []string{
			"PASS: a regression beyond the limit is ruled out for throughput, total_throughput, response.p99, service.p50.",
			"New was under load for 9 s; rarer stalls are not ruled out.", "cgo is enabled in base and disabled in new",
			"response.p99 rests on 100 operations per block, and a p99 needs 368. Set --open-loop to at least 2s.",
			"Not ruled out: service.p99 worse by up to", "Not available for these builds on this host: response.p50,",
		}, 0, 0},
		{comparisonResult(1000, 1000, 1000), nil, []string{
			"REGRESSION", "service.p50 (×10)", "Stage: apply grew most, from 50 to 950 µs per commit with 1 client.\n",
			"apply grew most, from 10 to 800 µs of a median commit",
		}, 1, 0},
		{comparisonResult(80, 130, 110), nil, []string{
			"INCONCLUSIVE", "ruled out for service.p50.", "could have reported: service.p50 ", "is not significant",
		}, 0, 1},
		{comparisonResult(100), nil, []string{"needs 3 blocks, and the budget allowed 1", "none yet"}, 0, 1},
		{comparisonResult(), nil, []string{"the budget allowed 0"}, 0, 1},
		{comparisonResult(100, 100, 100), errors.New("interrupted"), []string{"INCOMPLETE: interrupted"}, 0, 1},
	} {
		setup := Setup{Base: build.Build{Cgo: "enabled"}, New: build.Build{Name: "<b>|@all*a://b", Cgo: "disabled"}}
		r := New(setup, c.result, c.failure)
		dir := t.TempDir()
		for _, want := range c.wantTexts {
			if !strings.Contains(r.Text(), want) {
				t.Errorf("the report lacks %q:\n%s", want, r.Text())
			}
		}
		if err := r.Write(dir); err != nil {
			t.Fatal(err)
		}

		readOutput := func(name string) []byte {
			data, _ := os.ReadFile(filepath.Join(dir, name))
			return data
		}
		var junit struct {
			Suite junitSuite `xml:"testsuite"`
		}
		if err := xml.Unmarshal(readOutput(JUnitFile), &junit); err != nil || junit.Suite.Failures != c.failures ||
			junit.Suite.Errors != c.errors || len(junit.Suite.Cases) != len(r.Metrics)+c.errors {
			t.Errorf("%s: want %d failures and %d errors in the JUnit file (decoding error: %v):\n%s", c.wantTexts[0],
				c.failures, c.errors, err, readOutput(JUnitFile))
		}

		var storedReport Report
		if err := json.Unmarshal(readOutput(ReportFile), &storedReport); err != nil || storedReport.Text() != r.Text() {
			t.Errorf("%s: the stored report differs from the original (decoding error: %v):\n%s", c.wantTexts[0], err,
				storedReport.Text())
		}
		if blocks, err := ReadRounds(dir); err != nil || !reflect.DeepEqual(blocks, c.result.Blocks) {
			t.Errorf("%s: the stored measurements differ from the original (read error: %v)", c.wantTexts[0], err)
		}
		if markdown := string(readOutput(MarkdownFile)); !strings.Contains(markdown, `new: &lt;b&gt;\|@&#8203;all\*a\://b`) {
			t.Errorf("the build's name is not escaped:\n%s", markdown)
		}
	}
}
