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

	"github.com/raftmark/raftmark/internal/harness/systemfile"
)

var (
	builds = flag.String("builds", "", "raftmark executables to compare with Redis, with commas")
	rounds = flag.Int("rounds", 5, "fresh clusters of each system, interleaved")
)

// versusLoads run in this order on one cluster, so about half of the GETs find a key.
var versusLoads = []struct{ name, args string }{
	{"SET, 1 connection", "-t set -c 1 -P 1 -n 6000"},
	{"SET, 64 connections", "-t set -c 64 -P 1 -n 120000"},
	{"SET, 64 × 16 pipelined", "-t set -c 64 -P 16 -n 600000"},
	{"GET, 64 × 16 pipelined", "-t get -c 64 -P 16 -n 600000"},
}

// versusSystem is one system, and its measurements by load and round.
type versusSystem struct {
	name         string
	file         *systemfile.File
	perS, p99    [4][]float64
	peakResident float64 // MiB, of one process
}

// TestVersusRedis prints the table of make bench-versus-redis.
func TestVersusRedis(t *testing.T) {
	systems := []*versusSystem{{name: "Redis", file: must(systemfile.Load("redis-async"))(t)}}
	for build := range strings.SplitSeq(*builds, ",") {
		file := must(must(systemfile.Load("raftmark"))(t).WithServer(nil, build))(t)
		systems = append(systems, &versusSystem{name: filepath.Base(build), file: file})
	}
	for round := range *rounds {
		for i := range systems {
			systems[(round+i)%len(systems)].measure(t)
		}
	}
	fmt.Println("| Load | System | Median (ops/s) | Range | Ratio | p99 (ms) |\n| --- | --- | --: | --: | --: | --: |")
	for i, load := range versusLoads {
		for _, s := range systems {
			fmt.Printf("| %s | %s | %.0f | %.0f to %.0f | %.2f | %.1f |\n", load.name, s.name, median(s.perS[i]),
				slices.Min(s.perS[i]), slices.Max(s.perS[i]), median(s.perS[i])/median(systems[0].perS[i]), median(s.p99[i]))
		}
	}
	for _, s := range systems {
		fmt.Printf("%s: at most %.0f MiB resident per process\n", s.name, s.peakResident)
	}
}

func (s *versusSystem) measure(t *testing.T) {
	dir := t.TempDir()
	c := must(Start(t.Context(), Options{Product: must(s.file.Product(nil))(t), Dir: dir, SamePriority: true}))(t)
	defer os.RemoveAll(dir)
	defer c.Close()
	host, port, _ := strings.Cut(c.Found()[must(c.Leader(t.Context()))(t)-1].Address, ":")
	for i, load := range versusLoads {
		args := append(strings.Fields(load.args), "-h", host, "-p", port, "-d", "128", "-r", "1000000", "--csv")
		out := must(exec.CommandContext(t.Context(), "redis-benchmark", args...).Output())(t) // fails on an error reply
		rows := must(csv.NewReader(strings.NewReader(string(out))).ReadAll())(t)
		column := func(name string) float64 {
			return must(strconv.ParseFloat(rows[len(rows)-1][slices.Index(rows[0], name)], 64))(t)
		}
		s.perS[i], s.p99[i] = append(s.perS[i], column("rps")), append(s.p99[i], column("p99_latency_ms"))
	}
	for _, pid := range must(c.PIDs())(t) {
		status := must(os.ReadFile(fmt.Sprintf("/proc/%d/status", pid)))(t)
		kib := regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(status)[1]
		s.peakResident = max(s.peakResident, must(strconv.ParseFloat(string(kib), 64))(t)/1024)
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
