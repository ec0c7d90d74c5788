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
	rng         *rand.Rand
	crashedLogs map[raft.NodeID]*logmem.Log // logs of the crashed members
	nextID      raft.NodeID                 // ID of the next member to add
	isolatedID  raft.NodeID                 // member whose links are cut, or raft.None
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
				nem := &nemesis{
					cluster:     c,
					rng:         rand.New(rand.NewPCG(seed, 0)),
					nextID:      4,
					crashedLogs: map[raft.NodeID]*logmem.Log{},
				}
				stopWriters := c.writeUnderLoad(4)
				stopReads := c.readUnderLoad(2)
				for range 30 {
					nem.step()
					time.Sleep(time.Duration(nem.rng.IntN(200)) * time.Millisecond)
				}
				nem.heal()
				stopReads()
				c.checkNoneLost(stopWriters())
			})
		})
	}
}

// step performs one random operation. At most one member is crashed or isolated at a time.
func (nem *nemesis) step() {
	healthy := len(nem.crashedLogs) == 0 && nem.isolatedID == raft.None
	ctx, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
	defer cancel()
	leader := nem.currentLeader()
	switch nem.rng.IntN(8) {
	case 0, 1:
		if healthy {
			id := nem.randomMember()
			nem.crashedLogs[id] = nem.crash(id)
		} else {
			nem.heal()
		}
	case 2:
		if healthy {
			nem.isolatedID = nem.randomMember()
			nem.setLinksUp(nem.isolatedID, false)
		} else {
			nem.heal()
		}
	case 3:
		if leader != nil {
			_ = leader.Transfer(ctx, raft.None) // may be refused in the current state
		}
	case 4, 5:
		if leader != nil {
			nem.changeMembership(ctx, leader)
		}
	default:
		_ = nem.nodes[nem.randomMember()].Compact(ctx)
	}
}

// randomMember returns the ID of a random running node.
func (nem *nemesis) randomMember() raft.NodeID {
	var ids []raft.NodeID
	for id := range nem.nodes {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return ids[nem.rng.IntN(len(ids))]
}

// heal restarts the crashed members and restores the links.
func (nem *nemesis) heal() {
	for id, log := range nem.crashedLogs {
		nem.start(id, log)
	}
	clear(nem.crashedLogs)
	if nem.isolatedID != raft.None {
		nem.setLinksUp(nem.isolatedID, true)
		nem.isolatedID = raft.None
	}
}

// changeMembership adds, promotes or removes a member, if possible.
func (nem *nemesis) changeMembership(ctx context.Context, leader *node) {
	config := leader.Status().Configuration
	learnerIndex := slices.IndexFunc(config.Members, func(m raft.Member) bool { return m.Learner })
	switch {
	case learnerIndex >= 0:
		_ = leader.ChangeConfig(ctx, []raft.Change{{Kind: raft.Promote, ID: config.Members[learnerIndex].ID}})
	case len(config.Members) < 4 && nem.nextID <= idMax && config.LastID < nem.nextID:
		if leader.ChangeConfig(ctx, []raft.Change{{Kind: raft.AddLearner, ID: nem.nextID}}) == nil {
			nem.start(nem.nextID, nem.newLog())
		}
		nem.nextID++
	case len(config.Members) > 3 && len(nem.crashedLogs) == 0 && nem.isolatedID == raft.None:
		removedID := config.Members[nem.rng.IntN(len(config.Members))].ID
		if n := nem.nodes[removedID]; leader.ChangeConfig(ctx, []raft.Change{{Kind: raft.Remove, ID: removedID}}) == nil {
			nem.remove(removedID)
			_ = n.Halt()
		}
	}
}

// readUnderLoad runs n clients until stop is called. Each client repeatedly writes a command, and then checks that a
// read on every node observes the command.
func (c *cluster) readUnderLoad(n int) (stopWriters func()) {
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
