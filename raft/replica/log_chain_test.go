package replica_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// LogChain returns a chained hash of the index, term, kind and data of all entries in a range. All nodes must return
// the same hash for the same range, and different ranges must have different hashes.
func TestLogChain(t *testing.T) {
	options := replica.Options{SnapshotKeepEntries: replica.SnapshotKeepNone}
	withClusterOptions(t, 3, logmem.Options{}, options, func(c *cluster) {
		_, leader := c.leader()
		for i := range 50 {
			c.mustPropose(leader, fmt.Sprintf("command %d", i))
		}

		commitIndex := leader.Status().CommitIndex
		c.await("all nodes reach the commit index", func() bool {
			for _, n := range c.nodes {
				if n.Status().CommitIndex < commitIndex {
					return false
				}
			}
			return true
		})

		want, err := leader.LogChain(context.Background(), 0, commitIndex)
		if err != nil {
			t.Fatal(err)
		}

		for id, n := range c.nodes {
			if got, err := n.LogChain(context.Background(), 0, commitIndex); err != nil || got != want {
				t.Errorf("node %d: LogChain = %v, %v, want the leader's hash %v", id, got, err, want)
			}
		}

		for _, indexRange := range [][2]raft.Index{{1, commitIndex}, {0, commitIndex - 1}, {0, 0}} {
			if got, err := leader.LogChain(context.Background(), indexRange[0], indexRange[1]); err != nil || got == want {
				t.Errorf("range (%d, %d]: got %v, %v, want a hash that differs from the hash of the whole log", indexRange[0],
					indexRange[1], got, err)
			}
		}

		for _, indexRange := range [][2]raft.Index{{0, commitIndex + 1000}, {2, 1}} {
			if _, err := leader.LogChain(
				context.Background(), indexRange[0], indexRange[1],
			); !errors.Is(err, raft.ErrOutOfRange) {
				t.Errorf("range (%d, %d]: got %v, want %v", indexRange[0], indexRange[1], err, raft.ErrOutOfRange)
			}
		}

		if err := leader.Compact(context.Background()); err != nil {
			t.Fatal(err)
		}
		if firstIndex := leader.Status().FirstIndex; firstIndex == 0 {
			t.Error("the log was not compacted")
		} else if _, err := leader.LogChain(context.Background(), 0, commitIndex); !errors.Is(err, raft.ErrCompacted) {
			t.Errorf("compacted range: got %v, want %v", err, raft.ErrCompacted)
		}
	})
}
