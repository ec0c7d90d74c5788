package replica_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// storeReceivedSnapshot writes a snapshot with the given commands into the node's snapshot directory, as if the node
// had received it from a leader.
func (c *cluster) storeReceivedSnapshot(id raft.NodeID, s raft.Snapshot, commands ...string) {
	c.t.Helper()
	view := &recordedView{disk: &durableState{}, applied: s.Last.Index}
	for _, command := range commands {
		view.commands = append(view.commands, []byte(command))
	}

	leaderDir := openSnapshotDir(c.t, c.t.TempDir())
	followerDir := openSnapshotDir(c.t, c.dirs[id])
	if err := leaderDir.Create(s, view.Stream); err != nil {
		c.t.Fatal(err)
	}

	for offset, done := uint64(0), false; !done; {
		chunk, err := leaderDir.Read(s.Last, offset, 10)
		if err == nil {
			err = followerDir.Store(chunk)
		}
		if err != nil {
			c.t.Fatal(err)
		}
		offset = offset + uint64(len(chunk.Data))
		done = chunk.Done
	}

	for _, dir := range []replica.Snapshots{leaderDir, followerDir} {
		if err := dir.Close(); err != nil {
			c.t.Fatal(err)
		}
	}
}

// The node received a snapshot from a leader with a higher term, and lost power before writing that term to the log. On
// startup, the node must install the snapshot and adopt the term.
func TestStartInstallsReceivedSnapshotWithHigherTerm(t *testing.T) {
	withCluster(t, 0, logmem.Options{}, raft.Config{}, func(c *cluster) {
		s := raft.Snapshot{
			Last:               raft.EntryID{Term: 5, Index: 100},
			Configuration:      raft.NewConfiguration(1, 2, 3),
			ConfigurationIndex: 7,
		}
		c.storeReceivedSnapshot(9, s, "a", "b")
		n := c.start(9, c.newLog())
		got := n.Status()
		if got.Term != 5 || got.FirstIndex != 100 || got.LastIndex != 100 || got.LastApplied != 100 ||
			got.Configuration.String() != "1 2 3" || got.ConfigurationIndex != 7 || len(n.stateMachine.list()) != 2 {
			t.Errorf("got status %+v and %d applied commands, want term 5, index 100, members 1 2 3 and 2 applied commands",
				got, len(n.stateMachine.list()))
		}
		if len(n.events.ofKind(replica.EventSnapshotInstalled)) != 1 || n.Metrics().SnapshotsInstalled != 1 {
			t.Errorf("got the events %v, want exactly one snapshot installation", n.events.list)
		}
		c.checkSnapshotDiscarded(9)
	})
}

func TestStartRefusesStateMachineBehindCompactedLog(t *testing.T) {
	withClusterOptions(t, 1, logmem.Options{}, frequentCompactionOptions(), func(c *cluster) {
		_, leader := c.leader()
		c.growLog(leader, 300)
		crashedLog := c.crash(1)
		delete(c.disks, 1) // replace the state machine with an empty one
		_, err := c.boot(1, crashedLog, c.options)
		if err == nil || !strings.Contains(err.Error(), "the state machine applied up to 0, but the log holds (1.") {
			t.Errorf("got %v, want an error that names the missing entries", err)
		}
	})
}

// corruptReceivedSnapshot flips a bit at the end of the snapshot that a node received.
func (c *cluster) corruptReceivedSnapshot(id raft.NodeID) {
	c.t.Helper()
	path := filepath.Join(c.dirs[id], "received.snap")
	b, err := os.ReadFile(path)
	if err == nil {
		b[len(b)-1] ^= 1
		err = os.WriteFile(path, b, 0o600)
	}
	if err != nil {
		c.t.Fatal(err)
	}
}

func TestStartWithCorruptReceivedSnapshot(t *testing.T) {
	for _, step := range []string{"before log reset", "after log reset"} {
		t.Run(step, func(t *testing.T) {
			withClusterOptions(t, 3, logmem.Options{}, frequentCompactionOptions(), func(c *cluster) {
				id, _ := c.follower()
				crashedLog := c.crash(id)
				_, leader := c.leader()
				c.growLog(leader, 500)
				crashedLog = c.failInstall(id, crashedLog, &injectedFailure{step: step})
				c.corruptReceivedSnapshot(id)
				n, err := c.boot(id, crashedLog, c.options)
				if step == "after log reset" {
					if err == nil {
						t.Error("the node started with a reset log and a corrupt snapshot, want an error")
					}
					return
				}
				if err != nil {
					t.Fatalf("got startup error %v, want the node to start from the log, which was not reset yet", err)
				}
				if m := n.Metrics(); m.SnapshotsInstalled != 0 {
					t.Errorf("installed %d snapshots at startup, want 0", m.SnapshotsInstalled)
				}

				c.awaitApplied(500)
				c.checkSnapshotDiscarded(id)
			})
		})
	}
}
