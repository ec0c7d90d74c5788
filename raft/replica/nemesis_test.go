package replica_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// nemesis applies seeded random faults and operations to a cluster under load.
type nemesis struct {
	*cluster
	rng     *rand.Rand
	down    map[raft.NodeID]*logmem.Log // crashed members
	next    raft.NodeID                 // ID of the next member to add
	blocked raft.NodeID                 // randomMember whose links are cut
}

// The cluster goes through crashes, partitions, compactions, leadership transfers and membership changes. The seed
// determines the operations but not their exact timing, since goroutines are scheduled freely.
func TestNoWriteIsLostUnderRandomFaults(t *testing.T) {
	for seed := range uint64(3) {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			o := frequentCompactionOptions()
			if seed%2 == 0 {
				o.Core.LeaseNanos = int64(100 * time.Millisecond)
			}
			withClusterOptions(t, 3, logmem.Options{SyncDelay: time.Millisecond}, o, func(c *cluster) {
				l := &nemesis{
					cluster: c, rng: rand.New(rand.NewPCG(seed, 0)), next: 4, down: map[raft.NodeID]*logmem.Log{},
				}
				stop := c.writeUnderLoad(4)
				stopReads := c.readUnderLoad(2)
				for range 30 {
					l.step()
					time.Sleep(time.Duration(l.rng.IntN(200)) * time.Millisecond)
				}
				l.heal()
				stopReads()
				c.checkNoneLost(stop())
			})
		})
	}
}

// step performs one random operation. At most one member is down or cut off at a time.
func (l *nemesis) step() {
	healthy := len(l.down) == 0 && l.blocked == raft.None
	ctx, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
	defer cancel()
	leader := l.currentLeader()
	switch l.rng.IntN(8) {
	case 0, 1:
		if healthy {
			id := l.randomMember()
			l.down[id] = l.crash(id)
		} else {
			l.heal()
		}
	case 2:
		if healthy {
			l.blocked = l.randomMember()
			l.setLinksUp(l.blocked, false)
		} else {
			l.heal()
		}
	case 3:
		if leader != nil {
			_ = leader.Transfer(ctx, raft.None) // may be refused in the current state
		}
	case 4, 5:
		if leader != nil {
			l.change(ctx, leader)
		}
	default:
		_ = l.nodes[l.randomMember()].Compact(ctx)
	}
}

// randomMember returns the ID of a random running node.
func (l *nemesis) randomMember() raft.NodeID {
	var ids []raft.NodeID
	for id := range l.nodes {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return ids[l.rng.IntN(len(ids))]
}

// heal restarts the crashed members and restores the links.
func (l *nemesis) heal() {
	for id, log := range l.down {
		l.start(id, log)
	}
	clear(l.down)
	if l.blocked != raft.None {
		l.setLinksUp(l.blocked, true)
		l.blocked = raft.None
	}
}

// change adds, promotes or removes a member, if possible.
func (l *nemesis) change(ctx context.Context, leader *node) {
	now := leader.Status().Configuration
	learner := slices.IndexFunc(now.Members, func(m raft.Member) bool { return m.Learner })
	switch {
	case learner >= 0:
		_ = leader.ChangeConfig(ctx, []raft.Change{{Kind: raft.Promote, ID: now.Members[learner].ID}})
	case len(now.Members) < 4 && l.next <= idMax && now.LastID < l.next:
		if leader.ChangeConfig(ctx, []raft.Change{{Kind: raft.AddLearner, ID: l.next}}) == nil {
			l.start(l.next, l.newLog())
		}
		l.next++
	case len(now.Members) > 3 && len(l.down) == 0 && l.blocked == raft.None:
		removedID := now.Members[l.rng.IntN(len(now.Members))].ID
		if n := l.nodes[removedID]; leader.ChangeConfig(ctx, []raft.Change{{Kind: raft.Remove, ID: removedID}}) == nil {
			l.remove(removedID)
			_ = n.Halt()
		}
	}
}

// readUnderLoad runs n clients until stop is called. Each writes a command, and then reads it on every node.
func (c *cluster) readUnderLoad(n int) (stop func()) {
	quit := make(chan struct{})
	var readers sync.WaitGroup
	for i := range n {
		readers.Go(func() {
			for j := 0; ; j++ {
				select {
				case <-quit:
					return
				default:
				}
				command := fmt.Sprintf("<r%d.%d>", i, j)
				if err := c.write(command); err != nil {
					c.t.Error(err)
					return
				}
				c.mu.Lock()
				var nodes []*node
				for _, n := range c.nodes {
					nodes = append(nodes, n)
				}
				c.mu.Unlock()
				for _, n := range nodes {
					c.checkReadSees(n, command)
				}
				time.Sleep(5 * time.Millisecond)
			}
		})
	}
	return func() {
		close(quit)
		readers.Wait()
	}
}

// checkReadSees checks that a successful linearizable read on n observes an acknowledged command.
func (c *cluster) checkReadSees(n *node, command string) {
	ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer cancel()
	if _, err := n.ReadIndex(ctx); err != nil {
		return
	}
	list := n.stateMachine.list()
	if !slices.ContainsFunc(list, func(applied []byte) bool { return string(applied) == command }) {
		c.t.Errorf("node %d served a linearizable read that misses the acknowledged command %q", n.Status().ID, command)
	}
}
