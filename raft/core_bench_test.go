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
	n := &threeNodeCluster{}
	cfg.Voters, cfg.ElectionTicksMin = []raft.NodeID{1, 2, 3}, electionTicks
	for i := range n.cores {
		cfg.ID = raft.NodeID(i + 1)
		core, err := raft.New(cfg, raft.Boot{})
		if err != nil {
			tb.Fatal(err)
		}
		n.cores[i] = core
	}
	for n.cores[0].Role() != raft.Leader {
		n.cores[0].Tick()
		n.settle(tb)
	}
	return n
}

// settle delivers messages and processes each Ready until no work is left.
func (n *threeNodeCluster) settle(tb testing.TB) {
	for busy := true; busy; {
		busy = false
		for i, core := range n.cores {
			for j := range n.inbox[i] {
				if err := core.Step(n.inbox[i][j]); err != nil {
					tb.Fatal(err)
				}
			}
			n.inbox[i] = n.inbox[i][:0]
			for core.Ready(&n.ready) {
				busy = true
				n.handleReady(core)
			}
		}
	}
}

func (n *threeNodeCluster) handleReady(core *raft.Core) {
	r := &n.ready
	for _, sends := range [2][]raft.Message{r.SendNow, r.SendAfterSync} {
		for i := range sends {
			to := int(sends[i].To) - 1
			n.inbox[to] = append(n.inbox[to], sends[i])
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
	for _, batch := range []int{1, 16, 256} {
		b.Run(fmt.Sprintf("batch=%d", batch), func(b *testing.B) {
			n := newThreeNodeCluster(b, raft.Config{TailEntriesMax: 1024})
			data := make([]byte, 128)
			entries := make([]raft.Entry, batch)
			b.ReportAllocs()
			b.ResetTimer()
			for done := 0; done < b.N; done += batch {
				for i := range entries {
					entries[i] = raft.Entry{Data: data}
				}
				if got := n.cores[0].Propose(entries); got != batch {
					b.Fatalf("Propose accepted %d of %d entries", got, batch)
				}
				n.settle(b)
			}
			b.StopTimer()
			if got := n.cores[0].CommitIndex(); got < raft.Index(b.N) {
				b.Fatalf("got commit index %d, want at least %d", got, b.N)
			}
		})
	}
}
