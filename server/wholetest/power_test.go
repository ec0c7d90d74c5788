package wholetest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage/sweep"
)

// powerLosses is the number of power losses per cluster.
const powerLosses = 5

// startupDiskOps is the approximate number of disk operations in a node's startup.
const startupDiskOps = 80

// params holds the random parameters of a scenario, which are derived from the scenario's seed.
type params struct {
	voters, clients   int
	changesMembership bool // whether the operator changes the membership
	needsSnapshots    bool // whether the log is compacted early, so that followers need snapshots
	useLargeValues    bool // whether large values force memtable flushes and log rotations
	faultFree         bool // whether the power loss is the only fault
	diskOpsMax        int  // maximum number of disk operations before the power fails
}

func randomParams(rng *rand.Rand) params {
	s := params{
		voters:            3,
		clients:           2 + rng.IntN(6),
		changesMembership: rng.IntN(3) == 0,
		needsSnapshots:    rng.IntN(2) == 0,
		useLargeValues:    rng.IntN(4) == 0,
		faultFree:         rng.IntN(4) == 0,
		diskOpsMax:        1 << (6 + rng.IntN(7)),
	}
	if rng.IntN(4) == 0 {
		s.voters = 5
	}
	return s
}

func (s params) options() replica.Options {
	o := replica.Options{DiskStallMax: replica.DiskStallIgnored, TraceOneIn: replica.TraceOff}
	o.Core.PromoteLagMax = 64
	if s.needsSnapshots {
		o.SnapshotLogEntries = 40
		o.SnapshotKeepEntries = 8
		o.Core.SnapshotChunkBytes = 4 << 10
		o.Core.SnapshotInflightBytes = 16 << 10
		o.Core.TailEntriesMax = 64
	}
	return o
}

// TestSweepPowerLoss runs clusters through several power losses each.
func TestSweepPowerLoss(t *testing.T) {
	need.FullSuite(t)
	s := sweep.Start(t, "cluster: power loss of all nodes at one instant")
	s.Each(s.Pick(8, 400), func(i int) error { return runScenario(t, s, uint64(i)) })
}

func runScenario(t *testing.T, s *sweep.Sweep, seed uint64) error {
	rng := rand.New(rand.NewPCG(seed, 0x50))
	c := &scenario{params: randomParams(rng), rng: rng, sweep: s}
	c.cluster = newCluster(c.params.voters, c.params.options(), nil)
	c.usesSegments = func(id raft.NodeID) bool { return (seed+uint64(id))%2 == 0 } // mix both log implementations
	c.operator = &operator{
		c:                 c.cluster,
		rng:               rand.New(rand.NewPCG(seed, 0x0b)),
		changesMembership: c.params.changesMembership,
	}
	if err := inBubble(t, c.run); err != nil {
		return fmt.Errorf("%+v: %w", c.params, err)
	}

	history := c.history.snapshot()
	lostWritesResult := check.LostWrites(history)
	linearizabilityResult := check.Linearizable(history, time.Minute)
	if lostWritesResult.Verdict() != check.VerdictOK || linearizabilityResult.Verdict != check.VerdictOK {
		return fmt.Errorf("%+v: %s: %+v; %s: %+v", c.params, lostWritesResult.Verdict(), lostWritesResult,
			linearizabilityResult.Verdict, linearizabilityResult)
	}

	c.recordStats()
	return nil
}

// scenario takes one cluster through several power losses.
type scenario struct {
	*cluster
	params   params
	rng      *rand.Rand
	operator *operator
	sweep    *sweep.Sweep
}

func (c *scenario) run() error {
	mem := vfs.NewCrashableMem()
	for range powerLosses {
		mem = c.runUntilPowerLoss(mem)
		if err := c.failures.err(); err != nil {
			return err
		}
	}
	c.verifyFinalState(mem)
	return c.failures.err()
}

// runUntilPowerLoss runs the cluster on mem until the power fails, and returns the file system that survives.
func (c *scenario) runUntilPowerLoss(mem *vfs.MemFS) *vfs.MemFS {
	keptPercent := []int{0, 10, 50, 100}[c.rng.IntN(4)]
	d := newDisk(mem, keptPercent, c.rng.Uint64())
	d.syncDelayMax = []time.Duration{0, time.Millisecond, 8 * time.Millisecond}[c.rng.IntN(3)]
	c.disk = d
	if c.rng.IntN(5) == 0 {
		d.schedulePowerLoss(1 + c.rng.IntN(startupDiskOps*c.params.voters))
	}
	if err := c.startAll(); err != nil {
		c.failures.addf("start: %w", err)
		d.powerLoss()
	}
	if d.powerLost.Load() {
		c.sweep.Fault("while nodes started")
	}

	d.schedulePowerLoss(1 + c.rng.IntN(c.params.diskOpsMax))
	for _, n := range c.running() {
		if recoveryPoint := n.initialLogState.HardState.Recover; recoveryPoint != (raft.EntryID{}) {
			c.failures.addf("node %d reports losing entries up to %v, although nothing is corrupt", n.id, recoveryPoint)
		}
	}
	if c.rng.IntN(2) == 0 && c.failures.err() == nil {
		c.readAllKeys(false)
	}

	stop := make(chan struct{})
	var workers sync.WaitGroup
	for range c.params.clients {
		cl := &client{c: c.cluster, rng: rand.New(rand.NewPCG(c.rng.Uint64(), 1)), useLargeValues: c.params.useLargeValues}
		workers.Go(func() { cl.run(stop) })
	}
	if !c.params.faultFree {
		workers.Go(func() { c.operator.run(stop) })
	}

	select {
	case <-d.cloneReady:
	case <-time.After(5 * time.Second):
		d.powerLoss()
	}

	close(stop)
	workers.Wait()
	c.heal()
	if err := c.haltAll(); err != nil {
		c.failures.addf("halt after the power loss: %v", err)
	}

	c.sweep.Clone()
	c.sweep.Fault(fmt.Sprintf("unsynced data kept %d %%", keptPercent))
	return d.clone
}

// readAllKeys reads all keys that were ever written, unless the power fails meanwhile.
func (c *scenario) readAllKeys(final bool) {
	err := c.await("all keys are read", func() bool {
		if c.disk.powerLost.Load() {
			return true
		}
		n := c.leader()
		if n == nil {
			return false
		}
		ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
		defer cancel()
		return c.readKeys(ctx, n, c.history.writtenKeys(), final) == nil
	})
	if err != nil {
		c.failures.addf("%w", err)
	}
}

// verifyFinalState starts the cluster on mem a final time, and verifies its state.
func (c *scenario) verifyFinalState(mem *vfs.MemFS) {
	c.disk = newDisk(mem, 0, c.rng.Uint64())
	err := c.startAll()
	if err == nil {
		err = c.converge()
	}
	if err != nil {
		c.failures.addf("final start and convergence: %v", err)
	} else {
		c.readAllKeys(true)
	}
	if err := c.haltAll(); err != nil {
		c.failures.addf("final halt: %v", err)
	}
	for _, conflict := range c.events.duplicateLeaders {
		c.failures.addf("two elections won in %s", conflict)
	}
}

// recordStats adds the injected faults and the outcomes to the statistics of the sweep.
func (c *scenario) recordStats() {
	for name, n := range map[string]int{
		"kill of a node":    c.operator.kills,
		"membership change": c.operator.changes,
	} {
		for range n {
			c.sweep.Fault(name)
		}
	}

	for name, n := range map[string]int{
		"writes acknowledged":     c.history.acked,
		"operations linearizable": len(c.history.ops),
		"elections won":           c.events.elections,
		"compactions":             c.events.compactions,
		"snapshots installed":     c.events.snapshotInstalls,
	} {
		for range n {
			c.sweep.Outcome(name)
		}
	}
}

// converge commits a new entry, and waits until all members have applied it and have equal states.
func (c *cluster) converge() error {
	var lastIndex raft.Index
	err := c.await("a new entry commits", func() bool {
		n := c.leader()
		if n == nil {
			return false
		}
		ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
		defer cancel()
		_, err := n.ProposeWait(ctx, kv.AppendGet(nil, []byte("end")))
		lastIndex = n.Status().LastIndex
		return err == nil
	})
	if err != nil {
		return err
	}

	var mismatch error
	err = c.await("the states are equal", func() bool {
		mismatch = c.checkStatesEqual(lastIndex)
		return mismatch == nil
	})
	return errors.Join(err, mismatch)
}

// checkStatesEqual returns nil if all members are running, have applied lastIndex, and have the same state.
func (c *cluster) checkStatesEqual(lastIndex raft.Index) error {
	leader := c.leader()
	if leader == nil {
		return errors.New("no leader")
	}

	var wantIndex raft.Index
	var want kv.Hash
	for i, m := range leader.Status().Configuration.Members {
		n := c.node(m.ID)
		if n == nil {
			return fmt.Errorf("member %d is not running", m.ID)
		}
		index, hash, err := n.stateMachine.Hash()
		if err != nil {
			return fmt.Errorf("node %d: %w", m.ID, err)
		}
		if i == 0 {
			wantIndex = index
			want = hash
		}
		if index < lastIndex || index != wantIndex || hash != want {
			return fmt.Errorf("node %d has hash %v at index %d, another member has %v at %d; want equal states at index >= %d",
				m.ID, hash, index, want, wantIndex,
				lastIndex)
		}
	}
	return nil
}
