//go:build campaign

package campaign

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
)

var (
	armDelay  = flag.Duration("delay", 26*time.Microsecond, "delay per Apply in the slower arm; tune it to add 5% to p50")
	stallRuns = flag.Int("stall-runs", 1, "comparisons with an arm that stalls")
)

// TestBudgetCampaign prints the comparisons of raftmark bench --budget 2m among two identical arms and one with an
// injected regression. It fails if the tail of an arm that stalls is called equivalent.
func TestBudgetCampaign(t *testing.T) {
	if *outputDir == "" {
		t.Fatal("-out is required")
	}
	executable := buildMutant(t, armMutant(*armDelay))
	names := strings.NewReplacer("election=150ms..", "", "/50ms", "",
		"300ms", "base", "301ms", "identical", "302ms", "slower", "303ms", "stalling")

	for run := 1; run <= *stallRuns+*runs; run++ {
		planted := "302ms"
		rate := "1000/s"
		if run <= *stallRuns { // at this rate, a short run reaches 10,000 entries
			planted = "303ms"
			rate = "5000/s"
		}

		dir := filepath.Join(*outputDir, fmt.Sprintf("budget-%d", run))
		if _, err := os.Stat(dir); err != nil { // otherwise, reuse the result
			output, err := exec.CommandContext(t.Context(), executable, "bench", "--no-faults", "--budget", "2m", "-q",
				"-L", "transport=tcp", "-L", "election=150ms..300ms/50ms,150ms..301ms/50ms,150ms.."+planted+"/50ms",
				"--rate", rate, "--seed", fmt.Sprint(run), "-o", dir).CombinedOutput()
			if err != nil && run > *stallRuns { // a stall at the end of a run counts as overload
				t.Errorf("run %d: %v\n%s", run, err, output)
			}
		}

		r, err := result.Open(dir)
		if err != nil {
			t.Fatal(err)
		}

		for _, p := range r.Summary.Sequential.Pairs {
			to := names.Replace(p.To)
			if p.Low != nil && p.High != nil {
				fmt.Printf("%d %s, %s to %s: %.3f [%.3f, %.3f] %s\n", run, p.Metric, to, names.Replace(p.From), p.Ratio,
					*p.Low, *p.High, p.Outcome)
			}
			if to == "stalling" && p.Metric == "slowest_of_100" && p.Outcome == "equivalent" {
				t.Errorf("run %d: got an equivalent tail for the arm that stalls", run)
			}
		}
	}
}
