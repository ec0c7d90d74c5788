//go:build campaign

package testbed

import (
	"encoding/csv"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/harness/systemfile"
	"github.com/raftmark/raftmark/internal/stats"
)

var (
	builds = flag.String("builds", "", "comma-separated raftmark executables to compare with Redis")
	rounds = flag.Int("rounds", 5, "number of rounds; each round starts a new cluster of every system")
)

// comparisonLoads run in this order on one cluster, so about half of the GETs find a key.
var comparisonLoads = []struct{ name, args string }{
	{"SET, 1 connection", "-t set -c 1 -P 1 -n 6000"},
	{"SET, 64 connections", "-t set -c 64 -P 1 -n 120000"},
	{"SET, 64 × 16 pipelined", "-t set -c 64 -P 16 -n 600000"},
	{"GET, 64 × 16 pipelined", "-t get -c 64 -P 16 -n 600000"},
}

// pauseBeforeReads lets the background work of the SETs finish, so that it does not slow the GETs.
const pauseBeforeReads = 2500 * time.Millisecond

// comparedSystem is one system, and its measurements by load and round.
type comparedSystem struct {
	name                      string
	isRedis                   bool
	file                      *systemfile.File
	throughputs, p99Latencies [4][]float64
	peakResidentMiB           float64 // peak resident memory of any one process
}

// TestVersusRedis compares raftmark builds with Redis under redis-benchmark, and prints the table for
// "make bench-versus-redis".
func TestVersusRedis(t *testing.T) {
	systems := []*comparedSystem{{name: "Redis", isRedis: true, file: must(systemfile.Load("redis-async"))(t)}}
	for build := range strings.SplitSeq(*builds, ",") {
		file := must(must(systemfile.Load("raftmark"))(t).WithServer(nil, build))(t)
		systems = append(systems, &comparedSystem{name: filepath.Base(build), file: file})
	}
	for round := range *rounds {
		for i := range systems {
			systems[(round+i)%len(systems)].measure(t)
		}
	}
	referenceSystems := []*comparedSystem{systems[0]}
	referenceSystems = append(referenceSystems, systems[2:]...) // the first build is also compared with the other builds
	fmt.Print("| Load | System | Median (ops/s) | Range | p99 (ms) |")
	for _, base := range referenceSystems {
		fmt.Printf(" Ratio to %s |", base.name)
	}
	fmt.Println("\n| --- | --- |" + strings.Repeat(" --: |", 3+len(referenceSystems)))
	for i, load := range comparisonLoads {
		for _, s := range systems {
			fmt.Printf("| %s | %s | %.0f | %.0f to %.0f | %.1f |", load.name, s.name, median(s.throughputs[i]),
				slices.Min(s.throughputs[i]), slices.Max(s.throughputs[i]), median(s.p99Latencies[i]))
			for _, base := range referenceSystems {
				if base != s {
					fmt.Print(" ", pairedRatio(base.throughputs[i], s.throughputs[i]))
				}
				fmt.Print(" |")
			}
			fmt.Println()
		}
	}
	fmt.Println("Ratios are geometric means over the rounds, each with its own 95% confidence interval (paired t).")
	for _, s := range systems {
		fmt.Printf("%s: at most %.0f MiB resident per process\n", s.name, s.peakResidentMiB)
	}
}

// pairedRatio formats the mean ratio of values to base, with its confidence interval. Both slices have one value per
// round. A t interval is valid because the number of rounds is fixed in advance. Compare computes Welch's two-sample
// interval, which equals the one-sample t interval here, because the first group is the constant 1.
func pairedRatio(base, values []float64) string {
	ratios := make([]float64, len(values))
	for i := range ratios {
		ratios[i] = values[i] / base[i]
	}
	c := stats.Rule{}.Compare(stats.Group{Values: slices.Repeat([]float64{1}, len(ratios))}, stats.Group{Values: ratios})
	return fmt.Sprintf("%.2f %s", c.Ratio, c.Bounds())
}

// measure starts a new cluster, runs each load once, and records the results.
func (s *comparedSystem) measure(t *testing.T) {
	dir := t.TempDir()
	c := must(Start(t.Context(), Options{Product: must(s.file.Product(nil))(t), Dir: dir, SamePriority: true}))(t)
	defer os.RemoveAll(dir)
	defer c.Close()
	if s.isRedis { // an AOF rewrite would overlap the next load
		for _, node := range c.Found() {
			must(exec.CommandContext(t.Context(), "redis-cli", "-e", "-u", "redis://"+node.Address,
				"CONFIG", "SET", "auto-aof-rewrite-percentage", "0").Output())(t)
		}
	}
	host, port, _ := strings.Cut(c.Found()[must(c.Leader(t.Context()))(t)-1].Address, ":")
	for i, load := range comparisonLoads {
		if strings.Contains(load.args, "-t get") {
			time.Sleep(pauseBeforeReads)
		}
		args := append(strings.Fields(load.args), "-h", host, "-p", port, "-d", "128", "-r", "1000000", "--csv")
		out := must(exec.CommandContext(t.Context(), "redis-benchmark", args...).Output())(t) // fails on an error reply
		rows := must(csv.NewReader(strings.NewReader(string(out))).ReadAll())(t)
		column := func(name string) float64 {
			return must(strconv.ParseFloat(rows[len(rows)-1][slices.Index(rows[0], name)], 64))(t)
		}
		s.throughputs[i], s.p99Latencies[i] = append(s.throughputs[i], column("rps")),
			append(s.p99Latencies[i], column("p99_latency_ms"))
	}
	for _, pid := range must(c.PIDs())(t) {
		status := must(os.ReadFile(fmt.Sprintf("/proc/%d/status", pid)))(t)
		kib := regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(status)[1]
		s.peakResidentMiB = max(s.peakResidentMiB, must(strconv.ParseFloat(string(kib), 64))(t)/1024)
	}
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}
