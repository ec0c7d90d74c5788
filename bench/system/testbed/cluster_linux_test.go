package testbed

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/fusedisk"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/supervisor"
	"github.com/raftmark/raftmark/internal/quantity"
)

func TestMain(node *testing.M) {
	children := map[string]func(io.Reader, io.Writer) error{program.Keep: supervisor.Main, program.Disk: fusedisk.Main}
	if len(os.Args) == 2 && children[os.Args[1]] != nil {
		if err := children[os.Args[1]](os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(node.Run())
}

// idleCluster is a cluster whose nodes do nothing, and report that node 1 leads.
type idleCluster struct{ product.Cluster }

func (idleCluster) Commands(product.Node) ([]product.Command, error) {
	return []product.Command{{Program: "sleep", Args: []string{"600"}}}, nil
}

func (idleCluster) State(_ context.Context, n product.Node) (product.State, error) {
	return product.State{Leads: n.ID == 1, Follows: n.ID != 1}, nil
}

func (idleCluster) Form(context.Context) error { return nil }
func (idleCluster) Close() error               { return nil }

// startIdleCluster starts three idle nodes. If withDisks is true, each node has a FUSE disk that can simulate a power
// loss.
func startIdleCluster(t *testing.T, withDisks bool) *Cluster {
	t.Helper()
	c, err := Start(t.Context(), Options{
		Dir:   t.TempDir(),
		Disks: withDisks,
		Product: product.Product{
			Name:    "idle",
			Nodes:   3,
			Ports:   1,
			Version: func(context.Context) (string, error) { return "1.0", nil },
			New:     func(product.Place) (product.Cluster, error) { return idleCluster{}, nil },
		},
	})
	if errors.Is(err, fusedisk.ErrUnavailable) {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func TestSyncDelayPersistsAfterPowerLoss(t *testing.T) {
	c := startIdleCluster(t, true)
	c.nodes[0].delay = quantity.Spread{Max: time.Millisecond}
	if _, _, err := c.KillAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := c.RestartAll(t.Context()); err != nil {
		t.Fatal(err)
	}

	for id, want := range map[uint64]uint64{1: 1, 2: 0} {
		f, err := os.Create(c.nodes[id-1].at.Path("log"))
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(f.Sync(), f.Close()); err != nil {
			t.Fatal(err)
		}
		if got, err := c.DiskCounts(id); got.HeldSyncs != want || err != nil {
			t.Errorf("node %d: got %d delayed syncs (error: %v), want %d", id, got.HeldSyncs, err, want)
		}
	}
}

func TestPowerLossInterruptsASync(t *testing.T) {
	c := startIdleCluster(t, true)
	node := c.nodes[0]
	if err := errors.Join(node.disk.Slow(quantity.Fixed(time.Hour)),
		os.WriteFile(node.at.Path("log"), []byte("data"), 0o600)); err != nil {
		t.Fatal(err)
	}

	// The node's main thread blocks in fsync, so SIGSTOP cannot pause the process before the power loss.
	err := errors.Join(node.end((*supervisor.Node).Kill), node.start(t.Context(), syncingCluster{}))
	for counts := (fusedisk.Counts{}); err == nil && counts.Waiting == 0; {
		counts, err = node.disk.Counts()
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := c.KillAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := c.RestartAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	if data, _ := os.ReadFile(node.at.Path("log")); len(data) > 0 {
		t.Errorf("after the power loss: got file content %q, want an empty file", data)
	}
}

// syncingCluster is a cluster whose nodes call fsync on the file named "log".
type syncingCluster struct{ product.Cluster }

func (syncingCluster) Commands(product.Node) ([]product.Command, error) {
	return []product.Command{{Program: "dd", Args: []string{"if=/dev/null", "of=log", "conv=notrunc,fsync"}}}, nil
}

// CutPower pauses the node's processes instead of killing them, so peers do not see the node's connections close.
func TestCutPowerPausesProcessesAndDiscardsUnsyncedData(t *testing.T) {
	c := startIdleCluster(t, true)
	node := c.nodes[0]
	processes := node.run
	file := node.at.Path("unsynced")
	if err := os.WriteFile(file, []byte("data"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, _, err := c.CutPower(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	if paused, err := processes.Paused(); !paused || err != nil || c.Running(1) {
		t.Errorf("after CutPower: got paused = %v, running = %v and error %v; "+
			"want paused processes and a node that is not running", paused, c.Running(1), err)
	}
	if err := c.Restart(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	if data, _ := os.ReadFile(file); len(data) > 0 || !c.Running(1) {
		t.Errorf("after Restart: got file content %q and running = %v, want an empty file and a running node", data,
			c.Running(1))
	}
}

// Cluster.Look caches the states of the nodes. If Look returned states from before a fault, a rolling restart would
// stop the next node before the previous node serves again.
func TestFaultInvalidatesCachedNodeStates(t *testing.T) {
	c := startIdleCluster(t, false)
	c.asked += time.Hour // keeps the cache from expiring, however slow the test is
	if _, _, err := c.Stop(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	if runningNodes := c.Look(t.Context()); len(runningNodes) != 2 {
		t.Errorf("got running nodes %+v, want nodes 1 and 3", runningNodes)
	}
}
