package replica_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// countingBarrier is a replica.Barrier that records how many commands have been applied each time it runs.
type countingBarrier struct {
	machine       *recordingStateMachine
	appliedCounts []int
}

func (b *countingBarrier) Pending() bool { return len(b.appliedCounts) == 0 }
func (b *countingBarrier) Run()          { b.appliedCounts = append(b.appliedCounts, len(b.machine.list())) }

func TestBarrierSeesStateBeforeItsProposal(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		_, leader := c.leader()
		first, afterRejection := &countingBarrier{machine: leader.stateMachine},
			&countingBarrier{machine: leader.stateMachine}
		shared, last := &countingBarrier{machine: leader.stateMachine}, &countingBarrier{machine: leader.stateMachine}
		barriers := []replica.Barrier{first, nil, shared, shared, afterRejection, afterRejection, nil, last}
		const rejected = 4
		done := make(chan *replica.Proposal, len(barriers))
		var batch []*replica.Proposal
		for i, b := range barriers {
			batch = append(batch, &replica.Proposal{
				Data: fmt.Append(nil, i), Barrier: b, Done: func(p *replica.Proposal) { done <- p },
			})
		}
		batch[rejected].Data = make([]byte, raft.EntryDataBytesMax+1)
		leader.ProposeBatch(batch)
		for range batch {
			if p := <-done; p != batch[rejected] && (p.Err != nil || string(p.Result) != string(p.Data)) {
				t.Errorf("command %s: got result %q, %v, want the result to echo the command", p.Data, p.Result, p.Err)
			}
		}
		got, want := slices.Concat(first.appliedCounts, shared.appliedCounts, afterRejection.appliedCounts,
			last.appliedCounts), []int{0, 2, 4, 6}
		if !slices.Equal(got, want) {
			t.Errorf("commands applied before each barrier ran: got %v, want %v", got, want)
		}
	})
}
