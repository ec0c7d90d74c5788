package replica_test

import (
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
	"github.com/raftmark/raftmark/transport"
	netmem "github.com/raftmark/raftmark/transport/mem"
)

// discardingStateMachine is a state machine that discards all commands.
type discardingStateMachine struct{ recordingStateMachine }

func (m *discardingStateMachine) Apply(span raft.Span, _ [][]byte) error {
	m.applied = span.LastIndex()
	return nil
}

// BenchmarkPropose commits 100-byte commands on three in-memory nodes, with a varying number of proposers.
func BenchmarkPropose(b *testing.B) {
	for _, proposers := range []int{1, 64, 1024} {
		b.Run(fmt.Sprintf("proposers=%d", proposers), func(b *testing.B) {
			leader := startInMemoryCluster(b)
			data := make([]byte, 100)
			var remaining atomic.Int64
			remaining.Store(int64(b.N))
			done := make(chan error, proposers)
			b.ReportAllocs()
			b.ResetTimer()
			for range proposers {
				p := &replica.Proposal{Data: data}
				p.Done = func(p *replica.Proposal) {
					if p.Err != nil || remaining.Add(-1) < 0 {
						done <- p.Err
						return
					}
					leader.Propose(p)
				}
				leader.Propose(p)
			}

			for range proposers {
				if err := <-done; err != nil {
					b.Error(err)
				}
			}
		})
	}
}

// BenchmarkRead reads on the leader of three in-memory nodes, with a varying number of readers.
func BenchmarkRead(b *testing.B) {
	for _, readers := range []int{1, 64, 1024} {
		b.Run(fmt.Sprintf("readers=%d", readers), func(b *testing.B) {
			leader := startInMemoryCluster(b)
			var remaining atomic.Int64
			remaining.Store(int64(b.N))
			done := make(chan error, readers)
			b.ReportAllocs()
			b.ResetTimer()
			for range readers {
				read := &replica.Read{}
				read.Done = func(read *replica.Read) {
					if read.Err != nil || remaining.Add(-1) < 0 {
						done <- read.Err
						return
					}
					leader.Read(read)
				}
				leader.Read(read)
			}

			for range readers {
				if err := <-done; err != nil {
					b.Error(err)
				}
			}
		})
	}
}

// startInMemoryCluster starts three nodes, in real time, and returns the leader.
func startInMemoryCluster(b *testing.B) *replica.Replica {
	b.Helper()
	network := netmem.NewNetwork()
	leaderIDs := make(chan raft.NodeID, 64)
	nodes := map[raft.NodeID]*replica.Replica{}

	for id := raft.NodeID(1); id <= 3; id++ {
		log, err := logmem.New(logmem.Options{})
		if err != nil {
			b.Fatal(err)
		}

		link, err := network.Transport(transport.Options{
			Self:    id,
			Cluster: "bench",
			Peers:   map[raft.NodeID]string{1: "1", 2: "2", 3: "3"},
		})
		if err != nil {
			b.Fatal(err)
		}

		r, err := replica.Start(replica.Options{
			Core:      raft.Config{ID: id, Voters: []raft.NodeID{1, 2, 3}, ElectionTicksMin: 200},
			Log:       log,
			Transport: link,
			Machine:   &discardingStateMachine{recordingStateMachine{disk: &durableState{}}},
			Snapshots: openSnapshotDir(b, b.TempDir()),
			Observe: func(e replica.Event) {
				if e.Kind == replica.EventTermCommitted {
					leaderIDs <- id
				}
			},
		})
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { _ = r.Halt() })
		nodes[id] = r
	}
	return nodes[<-leaderIDs]
}
