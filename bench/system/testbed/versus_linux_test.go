//go:build campaign

package testbed

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"

	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/internal/stats"
)

var (
	builds = flag.String("builds", "", "comma-separated raftmark executables; the others are compared with the first")
	rounds = flag.Int("rounds", 6, "number of rounds; each round gives one paired sample of every system")
)

// slicesPerLoad is the number of measured turns that each system gets per load and round, after one to warm up.
const slicesPerLoad = 6

// longTimeouts lets a cluster keep its leader while it is stopped for the slices of the others.
func longTimeouts() map[string]string { return map[string]string{"election_timeout": "5000"} }

// comparedSystem is one system and its measurements.
type comparedSystem struct {
	name    string
	file    *systemfile.File
	vars    map[string]string
	prepare func(t *testing.T, c *Cluster) // may be nil
	// slice runs a load against the leader for a fraction of a second. Its p99 is 0 if the sample is too small.
	slice func(t *testing.T, leader string, load int) (operations, seconds, p99Ms float64)

	rates, p99s     map[int][]float64 // by load: the rate of each round, and the p99 of each slice
	peakResidentMiB float64           // of any one process
}

// compareInSlices measures the systems in interleaved slices, and prints a table. The idle clusters are stopped, so
// that their background work stays in their own slices.
func compareInSlices(t *testing.T, loads []string, systems []*comparedSystem) {
	for _, s := range systems {
		s.rates = map[int][]float64{}
		s.p99s = map[int][]float64{}
	}

	for round := range *rounds {
		if !t.Run(fmt.Sprint("round ", round+1), func(t *testing.T) { measureRound(t, len(loads), systems) }) {
			return
		}
	}

	fmt.Printf("| Load | System | ops/s | Median p99 of a slice (ms) | %s ÷ system |\n", systems[0].name)
	fmt.Println("| --- | --- | --: | --: | --: |")
	for i, load := range loads {
		for k, s := range systems {
			ratio := ""
			if k > 0 {
				ratio = pairedRatio(s.rates[i], systems[0].rates[i])
			}
			p99 := "too few"
			if !slices.Contains(s.p99s[i], 0) {
				p99 = fmt.Sprintf("%.1f", median(s.p99s[i]))
			}
			fmt.Printf("| %s | %s | %.0f | %s | %s |\n", load, s.name, median(s.rates[i]), p99, ratio)
		}
	}

	fmt.Println("Ratios are geometric means over the rounds, each with its own 95% confidence interval (paired t).")
	for _, s := range systems {
		fmt.Printf("%s: at most %.0f MiB resident per process\n", s.name, s.peakResidentMiB)
	}
}

// runningCluster is the cluster of one system in one round.
type runningCluster struct {
	*comparedSystem
	leader string
	pids   []int
}

func (c runningCluster) signal(sig syscall.Signal) {
	for _, pid := range c.pids {
		_ = syscall.Kill(pid, sig) // a process that has exited fails the next slice
	}
}

func measureRound(t *testing.T, loads int, systems []*comparedSystem) {
	clusters := startAll(t, systems)
	for _, c := range clusters {
		c.signal(syscall.SIGSTOP)
		defer c.signal(syscall.SIGCONT)
	}

	for load := range loads {
		operations := make([]float64, len(clusters))
		seconds := make([]float64, len(clusters))
		p99s := make([][]float64, len(clusters))
		for slice := range 1 + slicesPerLoad {
			for _, i := range rand.Perm(len(clusters)) {
				clusters[i].signal(syscall.SIGCONT)
				n, took, p99 := clusters[i].slice(t, clusters[i].leader, load)
				clusters[i].signal(syscall.SIGSTOP)
				if slice > 0 {
					operations[i] += n
					seconds[i] += took
					p99s[i] = append(p99s[i], p99)
				}
			}
		}

		for i, c := range clusters {
			if operations[i] == 0 {
				t.Fatalf("%s completed no operation in %d slices", c.name, slicesPerLoad)
			}
			c.rates[load] = append(c.rates[load], operations[i]/seconds[i])
			c.p99s[load] = append(c.p99s[load], p99s[i]...)
		}
	}

	for _, c := range clusters {
		for _, pid := range c.pids {
			status := must(os.ReadFile(fmt.Sprintf("/proc/%d/status", pid)))(t)
			kib := regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(status)[1]
			c.peakResidentMiB = max(c.peakResidentMiB, must(strconv.ParseFloat(string(kib), 64))(t)/1024)
		}
	}
}

// startAll starts the clusters concurrently, because each waits seconds for its first election.
func startAll(t *testing.T, systems []*comparedSystem) (all []runningCluster) {
	clusters := make([]*Cluster, len(systems))
	errs := make([]error, len(systems))
	var started sync.WaitGroup
	for i, s := range systems {
		o := Options{Product: must(s.file.Product(s.vars))(t), Dir: t.TempDir()}
		started.Go(func() {
			clusters[i], errs[i] = Start(t.Context(), o)
			if errs[i] == nil {
				t.Cleanup(func() { _ = clusters[i].Close() })
			}
		})
	}

	started.Wait()
	for i, s := range systems {
		c := must(clusters[i], errs[i])(t)
		if s.prepare != nil {
			s.prepare(t, c)
		}
		all = append(all, runningCluster{s, c.Found()[must(c.Leader(t.Context()))(t)-1].Address, must(c.PIDs())(t)})
	}
	return all
}

// pairedRatio formats the mean ratio of values to base, with its confidence interval. Both slices have one value per
// round.
func pairedRatio(base, values []float64) string {
	group := func(values []float64) stats.Group {
		g := stats.Group{Values: values, Stopping: stats.Stopping{Fixed: true}}
		for i := range values {
			g.Rounds = append(g.Rounds, i+1)
		}
		return g
	}
	c := stats.Rule{}.Compare(group(base), group(values))
	return fmt.Sprintf("%.2f %s", c.Ratio, c.Bounds())
}

func median(values []float64) float64 { return stats.Median(slices.Sorted(slices.Values(values))) }

func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}
