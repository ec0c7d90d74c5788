package main

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"time"

	"github.com/raftmark/raftmark/internal/analysis/diagnosis"
)

// none is the cause code of a control run, in which no bottleneck is injected.
const none diagnosis.Code = "none"

// plant describes one run and the bottleneck that is injected into it.
type plant struct {
	Code diagnosis.Code `json:"code"`
	How  string         `json:"how"`
	Seed uint64         `json:"seed"`
	Rate int            `json:"rate"`
	// Load and Scenario are YAML fragments that are added to the load section and to the scenario.
	Load     string             `json:"load,omitempty"`
	Scenario string             `json:"scenario,omitempty"`
	Settings diagnosis.Settings `json:"settings,omitempty"`
	Election time.Duration      `json:"election,omitempty"` // minimum election timeout; default 500ms
	Prefill  bool               `json:"prefill,omitempty"`  // keep the default wal_prime_bytes, which slows the start
	Lab      bool               `json:"lab,omitempty"`      // use network namespaces

	// The remaining fields inject causes that a scenario file cannot express.
	Fsync       time.Duration `json:"fsync,omitempty"` // fsync delay of the FUSE disk
	Hogs        int           `json:"hogs,omitempty"`
	MemoryLimit string        `json:"memory_limit,omitempty"` // GOMEMLIMIT
	Apply       time.Duration `json:"apply,omitempty"`        // apply delay per entry
	PauseLeader time.Duration `json:"pause_leader,omitempty"`
	PauseClient time.Duration `json:"pause_client,omitempty"`
}

// abilities records which fault injection mechanisms the host supports.
type abilities struct{ fuse, lab bool }

// plantOf derives the plant for a run from the seed and the run number.
func plantOf(seed uint64, run int, can abilities) plant {
	codes := append(diagnosis.Codes()[:len(diagnosis.Codes())-1], none, none)
	order := rand.New(rand.NewPCG(seed, uint64(run/len(codes)))).Perm(len(codes))
	r := rand.New(rand.NewPCG(^seed, uint64(run)))
	between := func(low, high float64) float64 { return low * math.Pow(high/low, r.Float64()) }
	ms := func(low, high float64) time.Duration {
		return time.Duration(between(low, high)*1000) * time.Microsecond
	}
	p := plant{Code: codes[order[run%len(codes)]], Seed: r.Uint64() >> 1, Rate: int(between(700, 2000))}
	outside := r.IntN(3) > 0
	switch p.Code {
	case diagnosis.Disk:
		if delay := ms(2, 40); outside && can.fuse {
			p.Fsync, p.How = delay, fmt.Sprint("FUSE disk, fsync ", delay)
		} else {
			p.Scenario = fmt.Sprint("sync_delay: ", delay)
		}
	case diagnosis.LinkDelay:
		p.Lab, p.Scenario = outside && can.lab, fmt.Sprintf("link: {delay: %v}", ms(1, 20))
	case diagnosis.LinkLoss:
		p.Lab, p.Election = outside && can.lab, time.Second // longer than two retransmissions
		p.Scenario = fmt.Sprintf("link: {loss: %.3f}", between(0.08, 0.2))
	case diagnosis.Window:
		delay := ms(2, 8) // the entry limit set below keeps throughput under the offered rate
		p.Scenario = fmt.Sprintf("link: {delay: %v}", delay)
		limit := between(0.6, 0.9) * float64(p.Rate) * (2*delay + time.Millisecond).Seconds()
		p.Settings = diagnosis.Settings{"raft.uncommitted_entries_max": int64(max(1, limit))}
	case diagnosis.Batching:
		delay := ms(15, 30)
		p.Rate, p.Scenario = int(between(1.2, 1.6)*64/(2*delay.Seconds())), fmt.Sprintf("link: {delay: %v}", delay)
		p.Settings = diagnosis.Settings{"raft.message_entries_max": 1}
	case diagnosis.CPU:
		p.Hogs = int(between(1, 3) * float64(runtime.NumCPU()))
		p.How = fmt.Sprint(p.Hogs, " CPU hogs")
	case diagnosis.Apply:
		p.Apply = ms(2, 10)
		p.Rate, p.How = int(between(0.4, 1.2)/p.Apply.Seconds()), fmt.Sprint("state machine, per entry ", p.Apply)
	case diagnosis.GC:
		p.MemoryLimit, p.Load, p.Scenario = fmt.Sprint(4+r.IntN(8), "MiB"), "payload: 1KiB", "machine: mem\nlog: segments"
		p.How = "GOMEMLIMIT=" + p.MemoryLimit
	case diagnosis.Compaction:
		p.Rate, p.Load, p.Prefill = int(between(300, 500)), "payload: 32KiB", true
		p.Settings = diagnosis.Settings{"raft.snapshot_log_bytes": -1}
	case diagnosis.Snapshot:
		p.Rate, p.Load, p.Scenario = int(between(700, 1000)), "payload: 8KiB, keys: 4000", "machine: mem\nlog: segments"
		p.Settings, p.Prefill = diagnosis.Settings{"raft.snapshot_log_entries": int64(between(500, 1200))}, true
	case diagnosis.Election:
		p.Election, p.PauseLeader = 150*time.Millisecond, ms(400, 700)
		p.How = fmt.Sprint("SIGSTOP of the leader for ", p.PauseLeader)
	case diagnosis.Client:
		p.PauseClient = ms(30, 200)
		p.How = fmt.Sprint("SIGSTOP of the load generator for ", p.PauseClient)
	default:
	}
	return p
}

// scenario returns the scenario file of the run.
func (p plant) scenario() string {
	election := cmp.Or(p.Election, 500*time.Millisecond)
	text := fmt.Sprintf("name: blind\nseed: %d\nwarmup: %v\nsteady: %v\nelection: {min: %v, max: %v}\n"+
		"load: {rate: %d/s, %s}\n%s\n", p.Seed, warmup, steady, election, election*5/4, p.Rate, p.Load, p.Scenario)
	if !p.Prefill {
		text += "node: {wal_prime_bytes: 16777216}\n"
	}
	if p.Lab {
		text += "placement: netns\n"
	}
	if len(p.Settings) > 0 {
		text += "raft:\n"
	}
	for key, value := range p.Settings {
		text += fmt.Sprintf("  %s: %d\n", key[len("raft."):], value)
	}
	return text
}
