//go:build campaign

package testbed

import (
	"encoding/csv"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/system/systemfile"
)

// TestVersusRedis compares raftmark builds with asynchronous Redis under redis-benchmark, and prints the table for
// "make bench-versus-redis". The loads run in this order on one cluster, so about a third of the GETs find a key.
func TestVersusRedis(t *testing.T) {
	loads := []string{"SET, 1 connection", "SET, 64 connections", "SET, 64 × 16 pipelined", "GET, 64 × 16 pipelined"}
	arguments := []string{"-t set -c 1 -P 1", "-t set -c 64 -P 1", "-t set -c 64 -P 16", "-t get -c 64 -P 16"}
	requests := []int{500, 8000, 50_000, 150_000}
	slice := func(t *testing.T, leader string, load int) (operations, seconds, p99Ms float64) {
		host, port, _ := strings.Cut(leader, ":")
		args := append(strings.Fields(arguments[load]), "-h", host, "-p", port, "-d", "128", "-r", "1000000", "--csv",
			"-n", strconv.Itoa(requests[load]))
		out := must(exec.CommandContext(t.Context(), "redis-benchmark", args...).Output())(t) // fails on an error reply
		rows := must(csv.NewReader(strings.NewReader(string(out))).ReadAll())(t)
		column := func(name string) float64 {
			return must(strconv.ParseFloat(rows[len(rows)-1][slices.Index(rows[0], name)], 64))(t)
		}
		operations = float64(requests[load])
		return operations, operations / column("rps"), column("p99_latency_ms")
	}

	var systems []*comparedSystem
	for build := range strings.SplitSeq(*builds, ",") {
		file := must(must(systemfile.Load("raftmark"))(t).WithServer(longTimeouts(), build))(t)
		systems = append(systems, &comparedSystem{name: filepath.Base(build), file: file, vars: longTimeouts(), slice: slice})
	}

	compareInSlices(t, loads, append(systems, &comparedSystem{
		name:    "Redis",
		file:    must(systemfile.Load("redis-async"))(t),
		prepare: disableRewrites,
		slice:   slice,
	}))
}

// disableRewrites stops Redis from rewriting its AOF. The child process would run during the other systems' slices.
func disableRewrites(t *testing.T, c *Cluster) {
	for _, node := range c.Found() {
		must(exec.CommandContext(t.Context(), "redis-cli", "-e", "-u", "redis://"+node.Address,
			"CONFIG", "SET", "auto-aof-rewrite-percentage", "0").Output())(t)
	}
}
