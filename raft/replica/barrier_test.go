package replica_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// countingBarrier is a replica.Barrier: a callback that runs just before the command of its proposal is applied. Each
// run records the number of commands applied so far.
type countingBarrier struct {
	stateMachine  *recordingStateMachine
	appliedCounts []int
}

func (b *countingBarrier) Pending() bool { return len(b.appliedCounts) == 0 }
func (b *countingBarrier) Run() {
	b.appliedCounts = append(b.appliedCounts, len(b.stateMachine.list()))
}

func TestBarrierSeesStateBeforeItsProposal(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		_, leader := c.leader()
		firstBarrier := &countingBarrier{stateMachine: leader.stateMachine}
		rejectedAndNextBarrier := &countingBarrier{stateMachine: leader.stateMachine}
		sharedBarrier := &countingBarrier{stateMachine: leader.stateMachine}
		lastBarrier := &countingBarrier{stateMachine: leader.stateMachine}
		barriers := []replica.Barrier{firstBarrier, nil, sharedBarrier, sharedBarrier, rejectedAndNextBarrier,
			rejectedAndNextBarrier, nil, lastBarrier}
		const rejectedIndex = 4
		done := make(chan *replica.Proposal, len(barriers))
		var batch []*replica.Proposal
		for i, b := range barriers {
			batch = append(batch, &replica.Proposal{
				Data:    fmt.Append(nil, i),
				Barrier: b,
				Done:    func(p *replica.Proposal) { done <- p },
			})
		}

		batch[rejectedIndex].Data = make([]byte, raft.EntryDataBytesMax+1)
		leader.ProposeBatch(batch)
		for range batch {
			if p := <-done; p != batch[rejectedIndex] && (p.Err != nil || string(p.Result) != string(p.Data)) {
				t.Errorf("command %s: got result %q, %v, want the result to echo the command", p.Data, p.Result, p.Err)
			}
		}

		got := slices.Concat(firstBarrier.appliedCounts, sharedBarrier.appliedCounts,
			rejectedAndNextBarrier.appliedCounts,
			lastBarrier.appliedCounts)
		want := []int{0, 2, 4, 6}
		if !slices.Equal(got, want) {
			t.Errorf("commands applied before each barrier ran: got %v, want %v", got, want)
		}
	})
}
