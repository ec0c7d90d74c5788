package analysis

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// readRecording returns the arms of a real result whose arms have the same settings. Each file is the summary.json of
// one command on a host with 2 cores, on which other programs ran at times:
//
//	raftmark bench latency -L transport=tcp -L disk_stall_max=1s,1001ms,1002ms --runs 60 -d 1s
//	raftmark bench capacity -c 256 -L disk_stall_max=1s,1001ms --runs 48 -d 1s -w 200ms --interleave rounds
func readRecording(t *testing.T, name string) []result.Arm {
	t.Helper()
	file, err := os.Open("testdata/identical-" + name + ".json.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	text, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	var summary result.Summary
	if err := json.NewDecoder(text).Decode(&summary); err != nil {
		t.Fatal(err)
	}
	return summary.Arms
}

// appendRun adds a recorded run to an arm.
func appendRun(arm, recorded *result.Arm, round int) {
	if len(recorded.ClosedRuns) > 0 {
		arm.ClosedRuns = append(arm.ClosedRuns, recorded.ClosedRuns[round])
		arm.Closed = result.ClosedMedians(arm.ClosedRuns)
		return
	}

	run := recorded.SteadyRuns[round]
	run.Run = len(arm.SteadyRuns) + 1
	arm.SteadyRuns = append(arm.SteadyRuns, run)
	arm.Steady = &result.Steady{}
}

// resample returns a result of consecutive recorded rounds, which keeps the drift of the host. The runs of each round
// go to the arms in a random order. With a budget, the result ends as soon as no comparison is open.
func resample(random *rand.Rand, recorded []result.Arm, design string) *result.Result {
	r := resultOf()
	interleave := map[bool]string{true: "runs", false: "rounds"}[design == "unpaired"]
	for i := range 2 + random.IntN(len(recorded)-1) {
		r.Summary.Arms = append(r.Summary.Arms,
			result.Arm{Name: fmt.Sprint("v=", i), Config: map[string]any{"interleave": interleave}})
	}

	rounds := 3 + random.IntN(10)
	if design == "budget" {
		rounds += 12
		r.Summary.Sequential = &result.Sequential{Precision: stats.DefaultPrecision, Metrics: DecisiveMetrics()}
	}

	available := max(len(recorded[0].SteadyRuns), len(recorded[0].ClosedRuns))
	first := random.IntN(available - rounds + 1)
	for round := range rounds {
		order := random.Perm(len(recorded))
		for i := range r.Summary.Arms {
			appendRun(&r.Summary.Arms[i], &recorded[order[i]], first+round)
		}

		if s := r.Summary.Sequential; s != nil && round+1 >= stats.BlocksMin {
			if round == rounds-1 {
				s.Final = []string{"v=0", "v=1", "v=2"}
			}
			if Decide(r); len(Open(s.Pairs)) == 0 {
				break
			}
		}
	}
	return r
}

// The closed loop's rate is close to the nominal one, so the limit allows two standard errors of the resampling.
func TestResampledIdenticalArmsRarelyDiffer(t *testing.T) {
	limit := errorRate + 2*math.Sqrt(errorRate*(1-errorRate)/float64(*attempts))
	for _, name := range []string{"latency", "capacity"} {
		recorded := readRecording(t, name)
		for i, design := range []string{"unpaired", "paired", "budget"} {
			random := rand.New(rand.NewPCG(2, uint64(i)))
			next := func() *result.Result { return resample(random, recorded, design) }
			if checkErrorRate(t, name+", "+design, limit, next) > limit {
				t.Errorf("%s, %s: got too many intervals that exclude 1, want at most %.1f%%", name, design, 100*limit)
			}
		}
	}
}

// errorRate is the share of the intervals of identical arms that may exclude 1, and of the claims that may find a
// difference.
const errorRate = 0.05

// checkErrorRate fails if the share of the results in which a claim about all primary metrics finds a difference
// exceeds a limit. It returns the share of their printed intervals that exclude 1.
func checkErrorRate(t *testing.T, design string, limit float64, next func() *result.Result) (missed float64) {
	t.Helper()

	var wrong, intervals float64
	for range *attempts {
		table := Tabulate(next())
		ratios := slices.DeleteFunc(table.Ratios, func(r result.Ratio) bool {
			return metric.Named(r.Metric).Secondary || r.Metric == metric.Leaderless
		})
		if len(ratios) == 0 {
			t.Fatalf("%s: got a result without ratios", design)
		}
		if slices.ContainsFunc(ratios, func(r result.Ratio) bool {
			return stats.Comparison{Outcome: Claim(table, r, len(ratios))}.Differs()
		}) {
			wrong++
		}

		for _, r := range ratios {
			intervals++
			if c := Comparison(r.Estimate); c.Low > 1 || c.High < 1 {
				missed++
			}
		}
	}

	n := float64(*attempts)
	t.Logf("%s: %.2f%% of %d results have a false claim, and %.2f%% of the intervals exclude 1", design, 100*wrong/n,
		*attempts, 100*missed/intervals)
	if wrong/n > limit {
		t.Errorf("%s: got too many false claims, want at most %.1f%%", design, 100*limit)
	}
	return missed / intervals
}
