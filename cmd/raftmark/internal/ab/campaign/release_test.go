//go:build campaign

package campaign

import (
	"cmp"
	"flag"
	"math"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab/build"
	"github.com/raftmark/raftmark/internal/stats"
)

var (
	baseRevision = flag.String("base", "", "base revision for TestTransportsKeepTheirSpeed")
	newRevision  = flag.String("new", "HEAD", "revision under test")
)

// TestTransportsKeepTheirSpeed applies the statistical test of raftmark ab to the Go benchmarks of the transports. A
// cluster benchmark is not enough: Raft batches its entries, which hides even a sixfold drop in the message rate.
func TestTransportsKeepTheirSpeed(t *testing.T) {
	for _, name := range []string{"tcp", "quic"} {
		t.Run(name, func(t *testing.T) {
			builder := &build.Builder{Command: `go test -c -trimpath -o "$RAFTMARK_OUTPUT" ./transport/` + name}
			t.Cleanup(func() {
				if err := builder.Close(); err != nil {
					t.Error(err)
				}
			})

			var executables []string
			for _, revision := range []string{*baseRevision, *baseRevision, *newRevision} {
				build, err := builder.Resolve(t.Context(), revision)
				if err == nil {
					err = builder.Make(t.Context(), &build, filepath.Join(t.TempDir(), "build.log"))
				}
				if err != nil {
					t.Fatal(err)
				}
				executables = append(executables, build.Path)
			}

			for _, benchmark := range []string{"Throughput", "RoundTrip"} {
				checkBenchmarkSlowdown(t, executables, benchmark)
			}
		})
	}
}

// checkBenchmarkSlowdown fails the test unless a slowdown of more than 50% is ruled out for each case of a Go
// benchmark. The executables are the base build, the base build again as a control, and the new build.
func checkBenchmarkSlowdown(t *testing.T, executables []string, benchmark string) {
	const slowdownMax, blocksMax = 0.5, 60
	blocks := map[string][]stats.Block{}
	random := rand.New(rand.NewPCG(3, 3))
	for n, undecided := 1, true; undecided; n++ {
		var logTimes [3]map[string][]float64
		for _, arm := range random.Perm(len(logTimes)) {
			logTimes[arm] = logTimesPerOp(t, executables[arm], benchmark)
		}

		undecided = false
		for name, base := range logTimes[ab.Base] {
			if len(blocks[name]) < n-1 { // this case already has a verdict
				continue
			}
			if len(logTimes[ab.New][name]) != len(base) {
				t.Fatalf("%s: the benchmark case is missing in revision %s", name, *newRevision)
			}
			caseBlocks := append(blocks[name], stats.NewBlock(base, logTimes[ab.Control][name], logTimes[ab.New][name]))
			sequence := stats.NewSequence(caseBlocks)
			outcome, _ := sequence.Gate(math.Log1p(slowdownMax), len(logTimes[ab.Base]))
			if outcome != stats.GatePass && outcome != stats.GateRegression && n < blocksMax {
				blocks[name], undecided = caseBlocks, true
				continue
			}
			t.Logf("%s: %s; the new build takes %.2f times as long per message as the base build (%d runs each)", name, outcome,
				math.Exp(sequence.Mean), n)
			if outcome != stats.GatePass {
				t.Fail()
			}
		}
	}
}

// logTimesPerOp runs a benchmark, and returns the logarithm of the time per operation of each of its cases.
func logTimesPerOp(t *testing.T, executable, benchmark string) map[string][]float64 {
	output, err := exec.CommandContext(t.Context(), executable, "-test.run=^$", "-test.bench=^Benchmark"+benchmark+"$",
		"-test.benchtime=100ms").CombinedOutput()
	logTimes := map[string][]float64{}
	for _, m := range regexp.MustCompile(`(?m)^(Benchmark\S+)\s+\d+\s+(\S+) ns/op`).FindAllSubmatch(output, -1) {
		ns, parseErr := strconv.ParseFloat(string(m[2]), 64)
		logTimes[string(m[1])], err = []float64{math.Log(ns)}, cmp.Or(err, parseErr)
	}
	if err != nil || len(logTimes) == 0 {
		t.Fatalf("run Benchmark%s: %v\n%s", benchmark, err, output)
	}
	return logTimes
}
