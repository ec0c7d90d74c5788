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
	machine *ledger
	saw     []int
}

func (b *countingBarrier) Pending() bool { return len(b.saw) == 0 }
func (b *countingBarrier) Run()          { b.saw = append(b.saw, len(b.machine.list())) }

func TestBarrierSeesStateBeforeItsProposal(t *testing.T) {
	inCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		_, leader := c.leader()
		first, afterRejection := &countingBarrier{machine: leader.ledger}, &countingBarrier{machine: leader.ledger}
		shared, last := &countingBarrier{machine: leader.ledger}, &countingBarrier{machine: leader.ledger}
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
		got, want := slices.Concat(first.saw, shared.saw, afterRejection.saw, last.saw), []int{0, 2, 4, 6}
		if !slices.Equal(got, want) {
			t.Errorf("commands applied before each barrier ran: got %v, want %v", got, want)
		}
	})
}
