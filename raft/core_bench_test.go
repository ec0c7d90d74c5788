package raft_test

import (
	"fmt"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// threeNodeCluster is three Raft cores with a minimal driver that delivers, persists and applies immediately, so that a
// benchmark measures only the Raft logic.
type threeNodeCluster struct {
	cores [3]*raft.Core
	ready raft.Ready
	inbox [3][]raft.Message
}

func newThreeNodeCluster(tb testing.TB, cfg raft.Config) *threeNodeCluster {
	tb.Helper()
	cluster := &threeNodeCluster{}
	cfg.Voters = []raft.NodeID{1, 2, 3}
	cfg.ElectionTicksMin = electionTicks
	for i := range cluster.cores {
		cfg.ID = raft.NodeID(i + 1)
		core, err := raft.New(cfg, raft.Boot{})
		if err != nil {
			tb.Fatal(err)
		}
		cluster.cores[i] = core
	}
	for cluster.cores[0].Role() != raft.Leader {
		cluster.cores[0].Tick()
		cluster.settle(tb)
	}
	return cluster
}

// settle delivers messages and processes each Ready until no work is left.
func (cluster *threeNodeCluster) settle(tb testing.TB) {
	for busy := true; busy; {
		busy = false
		for i, core := range cluster.cores {
			for j := range cluster.inbox[i] {
				if err := core.Step(cluster.inbox[i][j]); err != nil {
					tb.Fatal(err)
				}
			}
			cluster.inbox[i] = cluster.inbox[i][:0]
			for core.Ready(&cluster.ready) {
				busy = true
				cluster.handleReady(core)
			}
		}
	}
}

func (cluster *threeNodeCluster) handleReady(core *raft.Core) {
	r := &cluster.ready
	for _, sends := range [2][]raft.Message{r.SendNow, r.SendAfterSync} {
		for i := range sends {
			receiver := int(sends[i].To) - 1
			cluster.inbox[receiver] = append(cluster.inbox[receiver], sends[i])
		}
	}
	if r.Write != 0 {
		core.Synced(r.Write)
	}
	if len(r.Apply) > 0 {
		core.Applied(r.Apply[len(r.Apply)-1].Upto)
	}
}

// BenchmarkCoreReplicate measures the full path of an entry through three Raft cores: propose, send, write,
// acknowledge, commit and apply. The in-memory log tail is bounded, so memory does not grow during the run.
func BenchmarkCoreReplicate(b *testing.B) {
	for _, batchSize := range []int{1, 16, 256} {
		b.Run(fmt.Sprintf("batch=%d", batchSize), func(b *testing.B) {
			cluster := newThreeNodeCluster(b, raft.Config{TailEntriesMax: 1024})
			data := make([]byte, 128)
			entries := make([]raft.Entry, batchSize)
			b.ReportAllocs()
			b.ResetTimer()
			for proposed := 0; proposed < b.N; proposed += batchSize {
				for i := range entries {
					entries[i] = raft.Entry{Data: data}
				}
				if got := cluster.cores[0].Propose(entries); got != batchSize {
					b.Fatalf("Propose accepted %d of %d entries", got, batchSize)
				}
				cluster.settle(b)
			}
			b.StopTimer()
			if got := cluster.cores[0].CommitIndex(); got < raft.Index(b.N) {
				b.Fatalf("got commit index %d, want at least %d", got, b.N)
			}
		})
	}
}
