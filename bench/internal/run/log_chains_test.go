package run

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	logpebble "github.com/raftmark/raftmark/storage/pebble"
)

// corruptLogEntry corrupts the data of the n-th entry from the end of a stopped node's log. The term and index stay the
// same, so Raft does not notice.
func corruptLogEntry(t *testing.T, nodes *cluster.Cluster, node uint64, n raft.Index) raft.Index {
	t.Helper()
	log, err := logpebble.Open(storage.Options{
		Dir:     nodes.Node(raft.NodeID(node)).DataDir(),
		Cluster: "bench",
		Node:    raft.NodeID(node),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := log.Close(); err != nil {
			t.Error(err)
		}
	}()

	state, err := log.Load()
	if err != nil {
		t.Fatal(err)
	}

	lastIndex := state.Last.Index
	span, err := log.Read(lastIndex-n, lastIndex, 1<<20)
	if err != nil {
		t.Fatal(err)
	}

	span.Encoded = nil
	data := append([]byte{}, span.Entries[0].Data...)
	data[len(data)-1]++
	span.Entries[0].Data = data
	waitForSync, err := log.Append(nil, []raft.Span{span})
	if err == nil {
		err = waitForSync()
	}
	if err != nil {
		t.Fatal(err)
	}
	return lastIndex - n + 1
}

// corruptingProcedure corrupts one follower's log after the steady phase.
type corruptingProcedure struct {
	*Run
	t              *testing.T
	corruptedIndex raft.Index
}

func (c *corruptingProcedure) Do(ctx context.Context) error {
	if err := c.UnderLoad(ctx, func(context.Context) error { return nil }); err != nil {
		return err
	}

	faults := c.Cluster.Faults()
	if err := faults.AwaitCaughtUp(ctx); err != nil {
		return err
	}
	node, err := c.Follower(ctx)
	if err != nil {
		return err
	}

	if _, _, err := faults.Stop(ctx, node); err != nil {
		return err
	}
	c.corruptedIndex = corruptLogEntry(c.t, c.Cluster.Own(), node, 5)
	return faults.Restart(ctx, node)
}

func (*corruptingProcedure) Record(*Measurement, *experiment.Arm) Notes { return Notes{} }

func (*corruptingProcedure) KeepsAllOps(time.Duration) bool { return false }

// A one-byte difference in one node's log is detected, and the index of the entry is reported. This holds even if the
// state machine applied the correct entry and no client was affected.
func TestDivergentLogIsReportedAsSafetyViolation(t *testing.T) {
	need.FullSuite(t)
	s := scenario.Default()
	s.Load.Rate, s.Warmup, s.Steady = 200, scenario.Duration(500*time.Millisecond), scenario.Duration(500*time.Millisecond)
	s.Load.KeyDist = "sequential"
	program := benchtest.Program(t, t.TempDir())
	dir := t.TempDir()
	need.Cluster(t)
	clk := clock.New()
	progress := experiment.StartProgress(nil, time.Minute, 1)
	defer progress.Stop()

	r := New(s, 1, clk, progress)
	p := &corruptingProcedure{Run: r, t: t}
	err := r.execute(t.Context(), func(ctx context.Context) (*sut.Cluster, error) {
		e := &experiment.Experiment{Executable: program, Clock: clk}
		return sut.Start(ctx, e, dir, experiment.NewArm(scenario.Arm{Scenario: s}), 1)
	}, p)
	if err != nil {
		t.Fatal(err)
	}

	safety := r.checker.Outcome().Safety
	if want := fmt.Sprintf("from %d to %[1]d", p.corruptedIndex); safety.Logs != "violation" ||
		!strings.Contains(benchtest.Text(r.Findings()), want) {
		t.Errorf("got safety result %+v and findings %q, want a log violation that contains %q", safety, r.Findings(), want)
	}
	if safety.Lost != 0 || safety.Linearizable != "ok" || safety.LogEntries < 50 {
		t.Errorf("got %+v, want no lost writes, a linearizable history and at least 50 compared entries", safety)
	}
}
