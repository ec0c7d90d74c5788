package replica_test

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// stallingLog is a log whose syncs can be stalled. While stalled is true, each sync waits to receive from resume.
type stallingLog struct {
	*logmem.Log
	stalled atomic.Bool
	resume  chan struct{}
}

func (l *stallingLog) Append(hs *raft.HardState, spans []raft.Span) (func() error, error) {
	wait, err := l.Log.Append(hs, spans)
	return func() error {
		if l.stalled.Load() {
			<-l.resume
		}
		return wait()
	}, err
}

// withStalledLeader runs test on a cluster in which the leader's disk has just stalled. Nodes may apply committed
// entries before syncing them locally (ApplyUnsynced).
func withStalledLeader(t *testing.T, stallMax time.Duration, test func(*cluster, *node, *stallingLog)) {
	o := replica.Options{Core: raft.Config{ApplyUnsynced: true}, DiskStallMax: stallMax}
	withClusterOptions(t, 3, logmem.Options{}, o, func(c *cluster) {
		disk := &stallingLog{resume: make(chan struct{})}
		defer close(disk.resume)
		_, leader := c.newLeaderWithOptions(func(o *replica.Options, _ raft.NodeID, log *logmem.Log) {
			disk.Log, o.Log = log,
				disk
		})
		c.mustPropose(leader, "before")
		synctest.Wait()
		disk.stalled.Store(true)
		test(c, leader, disk)
	})
}

func TestLeaderWithStalledDiskServesUntilTransfer(t *testing.T) {
	withStalledLeader(t, 100*time.Millisecond, func(c *cluster, leader *node, _ *stallingLog) {
		for i := 0; ; i++ {
			start := time.Now()
			_, err := leader.ProposeWait(c.t.Context(), fmt.Append(nil, i))
			if elapsed := time.Since(start); elapsed > 10*time.Millisecond || i > 200 {
				c.t.Fatalf("proposal %d: got latency %v (error %v), want at most 10ms and a redirect within 200 proposals",
					i, elapsed, err)
			}
			if redirect := (replica.ErrNotLeader{}); errors.As(err, &redirect) && redirect.Leader != raft.None && i > 90 {
				return
			} else if err != nil {
				c.t.Fatalf("proposal %d: %v", i, err)
			}
			time.Sleep(time.Millisecond)
		}
	})
}

func TestStateMachineWaitsUntilTheLogIsDurable(t *testing.T) {
	withStalledLeader(t, replica.DiskStallIgnored, func(c *cluster, leader *node, disk *stallingLog) {
		proposeAndAwaitLog := func(command string) <-chan error {
			c.mustPropose(leader, command)
			done := make(chan error, 1)
			index := leader.Status().LastIndex
			go func() { done <- leader.stateMachine.awaitLog(index) }()
			synctest.Wait()
			if len(done) > 0 {
				c.t.Fatalf("awaitLog returned before entry %d was durable", index)
			}
			return done
		}

		firstResult := proposeAndAwaitLog("first")
		secondResult := proposeAndAwaitLog("second")
		disk.resume <- struct{}{}
		if err := <-firstResult; err != nil {
			c.t.Errorf("awaitLog after the sync: got %v, want nil", err)
		}

		go func() { _ = leader.Halt() }()
		if err := <-secondResult; !errors.Is(err, raft.ErrClosed) {
			c.t.Errorf("awaitLog after the replica stopped without a sync: got %v, want ErrClosed", err)
		}
	})
}
