package main

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/election"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// The test runs a small simulation of leader elections twice, with different numbers of workers. Both runs must produce
// identical data and charts, and the summary text must match the golden file.
func TestElectionStudyIsDeterministic(t *testing.T) {
	need.FullSuite(t)
	if race.Enabled {
		t.Skip("too slow with the race detector; the tests of package election check the workers for races")
	}

	var dirs []string
	var summaryText string
	for _, workers := range []int{1, 2} {
		dir := filepath.Join(t.TempDir(), "result")
		_, err := bench.RunElections(t.Context(), bench.ElectionOptions{
			Dir: dir,
			Study: election.Options{
				Seed:                    3,
				Trials:                  8,
				TrialsWithoutRandomness: 1,
				Hours:                   1,
				HourLength:              time.Minute,
				TrialMax:                2 * time.Second,
				Workers:                 workers,
			},
		})
		if err != nil {
			t.Fatal(err)
		}

		render := reports.Render
		if workers > 1 {
			render = reports.RenderVectors // skip the PNG charts, which the test does not compare
		}

		report, err := render(dir)
		if err != nil {
			t.Fatal(err)
		}

		summaryText = report.Headline
		dirs = append(dirs, dir)
	}

	for _, name := range []string{
		result.ElectionsFile, result.ElectionsTrialsFile, result.ElectionsHoursFile, result.SummaryFile,
		"report/figures/figure-16.svg", "report/figures/figure-16-product.csv", "report/figures/rules.svg",
		"report/figures/frontier.svg",
	} {
		first := readFile(t, filepath.Join(dirs[0], name))
		second := readFile(t, filepath.Join(dirs[1], name))
		if len(first) == 0 || !bytes.Equal(first, second) {
			t.Errorf("%s is empty, or differs between the two runs", name)
		}
	}

	goldenPath := filepath.Join("testdata", "elections.golden.txt")
	if *update {
		if err := os.MkdirAll("testdata", 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(goldenPath, []byte(summaryText), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	// The output depends on the CPU architecture, because random times are drawn with floating-point arithmetic.
	if want := readFile(t, goldenPath); runtime.GOARCH == "amd64" && summaryText != string(want) {
		t.Errorf("got\n%s\nwant\n%s", summaryText, want)
	}
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestBenchElectionsRejectsInvalidFlags(t *testing.T) {
	for _, args := range [][]string{
		{"--trials", "0"}, {"--hours", "-1"}, {"--tick", "3ms"}, {"--label", "x"}, {"stray"}, {"--trials", "many"},
	} {
		var stdout, stderr bytes.Buffer
		fullArgs := append([]string{"bench", "elections", "-o", t.TempDir()}, args...)
		if code := run(t.Context(), fullArgs, &stdout, &stderr); code != 2 {
			t.Errorf("%v: got exit code %d, want 2: %s", args, code, stderr.String())
		}
	}
}
