package wholetest

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/sweep"
)

// tailBytes is the number of bytes zeroed at the end of a write-ahead log.
const tailBytes = 4 << 10

// lostTailCluster is a three-node cluster after a power loss, in which the end of one node's log is zeroed. That node
// is called the victim.
type lostTailCluster struct {
	*scriptedCluster
	files      files
	lastEntry  raft.EntryID // the last acknowledged entry, stored on only two nodes
	upToDateID raft.NodeID  // the node other than the victim that stores the last entry
	laggingID  raft.NodeID  // the node that lacks the last entry
}

// newLostTailCluster commits entries while the lagging node is disconnected, so that only the victim and one other node
// have them, and then cuts the power. The state machines have persisted nothing, so they will replay the log.
func newLostTailCluster(c *cluster) (l *lostTailCluster, err error) {
	l = &lostTailCluster{
		scriptedCluster: &scriptedCluster{cluster: c, want: map[string]string{}},
		upToDateID:      1,
		laggingID:       3,
	}

	err = runInOrder(
		c.startAll,
		func() error { return l.makeLeader(l.upToDateID) },
		func() error { return l.write(90) },
		func() error { // do not call converge, whose state hashes would flush the state machines
			return c.await("the lagging node has all entries", func() bool {
				return c.node(l.laggingID).Status().DurableIndex == c.node(l.upToDateID).Status().LastIndex
			})
		},
		// Write fewer entries than zeroTail destroys, so that the victim's log ends before the lagging node's log.
		func() error { c.setConnected(l.laggingID, false); return l.write(8) },
		func() error {
			return c.await("the victim has all entries", func() bool {
				s := c.node(victim).Status()
				leader := c.node(l.upToDateID).Status()
				return s.DurableIndex == leader.LastIndex && s.CommitIndex == leader.LastIndex
			})
		},
	)
	if err != nil {
		return l, errors.Join(err, c.haltAll())
	}

	time.Sleep(time.Second) // wait until the log's watermark, which records its durable end, is synced
	l.lastEntry = raft.EntryID{Term: c.node(victim).Status().Term, Index: c.node(victim).Status().LastIndex}
	c.disk.powerLoss()
	c.heal()
	if err := c.haltAll(); err != nil {
		return l, err
	}
	if l.files, err = readTree(c.disk.clone, "/"); err != nil {
		return l, err
	}
	return l, l.zeroTail()
}

// zeroTail zeroes the last bytes of the victim's newest write-ahead log.
func (l *lostTailCluster) zeroTail() error {
	prefix := dataDir(victim) + "/log/"
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(l.files)), func(name string) bool {
		return !strings.HasPrefix(name, prefix) || len(l.files[name]) == 0 ||
			(!strings.HasSuffix(name, ".log") && !strings.HasSuffix(name, ".segment"))
	})
	if len(names) == 0 {
		return errors.New("no write-ahead log")
	}
	data := slices.Clone(l.files[names[len(names)-1]])
	clear(data[max(0, len(data)-tailBytes):])
	l.files[names[len(names)-1]] = data
	return nil
}

// startNodes starts nodes on the files that survived the power loss.
func (l *lostTailCluster) startNodes(ids ...raft.NodeID) error {
	if l.disk.clone != nil {
		l.disk = newDisk(vfs.NewCrashableMem(), 0, l.disk.seed)
		l.disk.fs = l.files.load()
	}
	for _, id := range ids {
		if err := l.start(id); err != nil {
			return err
		}
	}
	return nil
}

// recoveryPoint returns the entry that the victim must receive again before it may vote, or zero if it is not
// recovering.
func (l *lostTailCluster) recoveryPoint() raft.EntryID { return l.node(victim).Status().Recover }

// checkVotesAfterCatchUp starts all nodes. The victim must not vote until it has caught up, and must vote afterward.
func (l *lostTailCluster) checkVotesAfterCatchUp() error {
	if err := l.startNodes(victim); err != nil {
		return err
	}
	if got := l.node(victim).initialLogState.HardState.Recover; got != l.lastEntry {
		return fmt.Errorf("the recovery point is %v, want %v", got, l.lastEntry)
	}

	time.Sleep(5 * time.Second)
	initialState := l.node(victim).initialLogState.HardState
	if s := l.node(victim).Status(); s.Recover != l.lastEntry || s.Role != raft.Follower || s.Term != initialState.Term {
		return fmt.Errorf("while the victim runs alone: got status %+v, want a recovering follower", s)
	}
	if err := l.startNodes(l.laggingID, l.upToDateID); err != nil {
		return err
	}
	if err := errors.Join(l.converge(), checkLogsMatch(l.cluster)); err != nil {
		return err
	}
	if err := l.await("the victim votes again", func() bool { return l.recoveryPoint() == raft.EntryID{} }); err != nil {
		return err
	}

	b := baseline{want: l.want}
	if err := b.checkKeys(l.node(victim)); err != nil {
		return err
	}
	return l.makeLeader(victim) // the victim can also become the leader again
}

// checkNoLeaderElected starts the victim and the node that lacks the acknowledged entries. They form a majority, but
// must not elect a leader.
func (l *lostTailCluster) checkNoLeaderElected() error {
	if err := l.startNodes(victim, l.laggingID); err != nil {
		return err
	}
	for range 100 {
		time.Sleep(100 * time.Millisecond)
		for _, n := range l.running() {
			if s := n.Status(); s.Role == raft.Leader || s.CommitIndex > l.lastEntry.Index {
				return fmt.Errorf("node %d was elected with the vote of a node that lost entries: %+v", n.id, s)
			}
		}
	}

	if l.recoveryPoint() != l.lastEntry {
		return fmt.Errorf("the recovery point is %v, want %v", l.recoveryPoint(), l.lastEntry)
	}
	// Once the node with all entries returns, the cluster must resume without losing a write.
	if err := errors.Join(l.startNodes(l.upToDateID), l.converge()); err != nil {
		return err
	}

	for _, n := range l.running() {
		if err := (&baseline{want: l.want}).checkKeys(n); err != nil {
			return err
		}
	}
	return l.await("the victim votes again", func() bool { return l.recoveryPoint() == raft.EntryID{} })
}

// checkRecoverySurvivesRestart restarts the victim during its recovery. The recovery point must survive the restart.
func (l *lostTailCluster) checkRecoverySurvivesRestart() error {
	if err := l.startNodes(victim); err != nil {
		return err
	}
	if err := l.halt(victim); err != nil {
		return err
	}
	if err := l.start(victim); err != nil {
		return err
	}
	if l.recoveryPoint() != l.lastEntry {
		return fmt.Errorf("after another restart the recovery point is %v, want %v", l.recoveryPoint(), l.lastEntry)
	}
	if err := errors.Join(l.startNodes(l.laggingID), l.startNodes(l.upToDateID), l.converge()); err != nil {
		return err
	}
	return l.await("the victim votes again", func() bool { return l.recoveryPoint() == raft.EntryID{} })
}

// TestSweepLostTail zeroes the end of a live write-ahead log.
func TestSweepLostTail(t *testing.T) {
	s := sweep.Start(t, "cluster: the end of a live write-ahead log is zeroed")
	scenarios := []struct {
		name string
		run  func(*lostTailCluster) error
	}{
		{"votes only after it caught up", (*lostTailCluster).checkVotesAfterCatchUp},
		{"elects no leader without the lost entries", (*lostTailCluster).checkNoLeaderElected},
		{"keeps recovering after a restart", (*lostTailCluster).checkRecoverySurvivesRestart},
	}

	s.Each(s.Pick(2*len(scenarios), 20*len(scenarios)), func(i int) error {
		scenario := scenarios[i%len(scenarios)]
		err := inBubble(t, func() error {
			o := baselineOptions()
			o.SnapshotLogEntries = 1 << 20 // never compact the log
			o.Core.NoPreVote = i%2 == 1    // with PreVote, no real vote would be requested
			c := newCluster(3, o, newDisk(vfs.NewCrashableMem(), i%5*25, uint64(i)))
			c.usesSegments = func(raft.NodeID) bool { return i/len(scenarios)%2 == 1 }
			l, err := newLostTailCluster(c)
			if err == nil {
				err = errors.Join(scenario.run(l), l.haltAll())
			}
			return errors.Join(err, l.failures.err())
		})
		if err != nil {
			return fmt.Errorf("%s: %w", scenario.name, err)
		}

		s.Clone()
		s.Fault("last 4 KiB zeroed")
		s.Outcome(scenario.name)
		return nil
	})
}
