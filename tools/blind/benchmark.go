package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/adminhttp"
)

// nodeMemoryLimit is the environment variable that passes GOMEMLIMIT to the nodes without affecting the benchmark.
const nodeMemoryLimit = "BLIND_NODE_GOMEMLIMIT"

// settings returns the node settings of the run.
func (p plant) settings() map[string]int64 {
	settings := map[string]int64{}
	if !p.Prime {
		settings["wal_prime_bytes"] = 16 << 20
	}
	maps.Copy(settings, p.Settings)
	return settings
}

// scenario returns the scenario file of the run.
func (p plant) scenario() string {
	var raft, node []string
	for key, value := range p.settings() {
		if name, ok := strings.CutPrefix(key, "raft."); ok {
			raft = append(raft, fmt.Sprint(name, ": ", value))
		} else {
			node = append(node, fmt.Sprint(key, ": ", value))
		}
	}
	return fmt.Sprintf("name: blind\nseed: %d\nwarmup: %v\nsteady: %v\nelection: {min: %v, max: %v}\n"+
		"load: {rate: %d/s, payload: %dB, keys: %d, read_share: %v, max_inflight: 16384, timeout: 3s, preload: false}\n"+
		"raft: {%s}\nnode: {%s}\n%s\n",
		p.Seed, warmup, observe, p.Election, p.Election*3/2, p.Load.Rate, p.Load.Bytes, p.Load.Keys, p.Load.ReadShare,
		strings.Join(raft, ", "), strings.Join(node, ", "), p.Scenario)
}

// benchCommand is raftmark bench with a short calibration and without a report.
func benchCommand(ctx context.Context, text, out, raftmark string) error {
	s, err := scenario.Parse("blind.yaml", []byte(text))
	if err := errors.Join(err, os.Setenv("GOMEMLIMIT", os.Getenv(nodeMemoryLimit))); err != nil {
		return err
	}
	_, err = bench.Run(ctx, bench.Options{
		Scenario:      s,
		Dir:           out,
		Executable:    raftmark,
		CalibrateEach: 10 * time.Millisecond,
	})
	return err
}

// measureBenchmark runs a benchmark in a child process, which a plant can pause, and diagnoses its result.
func (h harness) measureBenchmark(ctx context.Context, r *run, input string) error {
	own, err := program.Own()
	if err != nil {
		return err
	}

	child := exec.CommandContext(ctx, own, "bench", r.Plant.scenario(), input, h.raftmark)
	child.Env = append(os.Environ(), nodeMemoryLimit+"="+r.Plant.MemoryLimit)
	child.Stderr, child.Cancel = os.Stderr, func() error { return child.Process.Signal(os.Interrupt) }
	if err := child.Start(); err != nil {
		return err
	}

	if f := r.Plant.Outside; f != (faults{}) {
		var pid int
		if pid, err = awaitLoadedLeader(ctx, input); err == nil {
			if f.Generator {
				pid = child.Process.Pid
			}
			loading, stop := context.WithTimeout(ctx, warmup+observe-f.Pause)
			err = f.disturb(loading, h.work, func() error { return pause(pid, f.Pause) })
			stop()
		}
	}

	if err := errors.Join(err, child.Wait(), os.RemoveAll(filepath.Join(input, "data"))); err != nil {
		return err
	}

	stored, err := result.Open(input)
	if err != nil {
		return err
	}

	s := stored.Summary.Arms[0].Steady
	if s == nil || s.ResponseUs.P50 == nil {
		return fmt.Errorf("%s has no response times", input)
	}

	us := func(value *float64) time.Duration { return time.Duration(*value) * time.Microsecond }
	r.Client = latency{us(s.ResponseUs.P50), us(cmp.Or(s.ResponseUs.P99, s.ResponseUs.Max)), s.Failed + s.Unknown + s.Shed}
	r.Answer, r.Took = explain(ctx, h.raftmark, input)
	return nil
}

// awaitLoadedLeader waits until a benchmark's load has begun, and returns the leader's process ID.
func awaitLoadedLeader(ctx context.Context, out string) (int, error) {
	for await.Pause(ctx, 30*time.Millisecond) == nil {
		files, _ := filepath.Glob(filepath.Join(out, "data", "*", "node-*", "*.yaml")) // the pattern is valid
		for _, file := range files {
			if s, err := statusOf(ctx, file); err == nil && s.IsLeader() && s.Clients.Commands >= 20 {
				return s.PID, nil
			}
		}
	}
	return 0, errors.New("the load did not begin")
}

func statusOf(ctx context.Context, configFile string) (status server.Status, err error) {
	config, err := server.ReadConfig(configFile)
	if err != nil {
		return status, err
	}
	data, err := adminhttp.Get(ctx, &http.Client{Timeout: time.Second}, config.AdminListen, "/status")
	if err != nil {
		return status, err
	}
	return status, json.Unmarshal(data, &status)
}
