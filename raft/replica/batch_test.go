package replica_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// proposeBatch proposes the commands in one batch, and returns the proposals when all have completed.
func proposeBatch(n *node, commands ...[]byte) []*replica.Proposal {
	done := make(chan *replica.Proposal, len(commands))
	batch := make([]*replica.Proposal, len(commands))
	for i, data := range commands {
		batch[i] = &replica.Proposal{Data: data, Done: func(p *replica.Proposal) { done <- p }}
	}
	batchCopy := append([]*replica.Proposal(nil), batch...)
	n.ProposeBatch(batchCopy)
	clear(batchCopy) // the caller may reuse the slice
	for range batch {
		<-done
	}
	return batch
}

// One command of the batch is too large. The other commands must be applied in order, and each must return its result.
func TestProposeBatchCompletesEachProposal(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		_, leader := c.leader()
		commands := make([][]byte, 200)
		for i := range commands {
			commands[i] = fmt.Appendf(nil, "command %d", i)
		}

		commands[77] = make([]byte, raft.EntryDataBytesMax+1)
		prevIndex := raft.Index(0)
		for i, p := range proposeBatch(leader, commands...) {
			if i == 77 {
				if !errors.Is(p.Err, replica.ErrTooLarge) || p.ID != (raft.EntryID{}) {
					t.Errorf("oversized command of %d bytes: got entry ID %v and error %v, want no entry and ErrTooLarge",
						len(p.Data), p.ID, p.Err)
				}
				continue
			}
			if p.Err != nil || string(p.Result) != string(commands[i]) || p.ID.Index <= prevIndex {
				t.Errorf(
					"command %d: got entry %v after index %d, result %q, error %v; want a higher index, the echoed command, no error",
					i, p.ID, prevIndex, p.Result, p.Err)
			}
			prevIndex = p.ID.Index
		}

		_, follower := c.follower()
		for i, p := range proposeBatch(follower, commands[:3]...) {
			if !errors.As(p.Err, new(replica.ErrNotLeader)) {
				t.Errorf("command %d on a follower: got %v, want ErrNotLeader", i, p.Err)
			}
		}
		leader.ProposeBatch(nil)
	})
}
