package main

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/internal/harness/ownnodes"
	"github.com/raftmark/raftmark/storage/faultfs"
)

// This tests package ownnodes. It is in package main because only this test binary can run as a node.
func TestHealingKeepsUnrelatedFaultRules(t *testing.T) {
	t.Parallel()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	o := cluster.Options{Nodes: 1, Dir: t.TempDir(), Binary: self, ReadyTimeout: 2 * time.Minute}
	o.Config.EnableFaults, o.Config.DiskFaults = true, []faultfs.Rule{ownnodes.SyncCounter()}
	ctx := t.Context()
	c, err := cluster.Start(ctx, o)
	if err != nil {
		t.Fatal(err)
	}
	own, other := &ownnodes.System{Cluster: c, Rules: "own"}, &ownnodes.System{Cluster: c, Rules: "other"}
	defer func() { _ = own.Release() }()
	wantRules := func(disk, links int, errs ...error) {
		t.Helper()
		now, err := c.Control().Faults(ctx, c.Node(1).AdminAddr())
		if err = errors.Join(append(errs, err)...); err != nil || len(now.Rules) != disk || len(now.Links) != links ||
			now.Rules[0].After != faultfs.CountMax || now.Links[0].Name != "other" {
			t.Fatalf("got faults %+v and error %v, want %d disk rules and %d link rules", now, err, disk, links)
		}
	}
	wantRules(2, 2, other.CutLinks(ctx, 1, fault.LinkCut{Send: true}), own.DelayLinks(ctx, time.Millisecond),
		own.BreakDisk(ctx, 1, fault.DiskFault{Delay: time.Millisecond}))
	wantRules(1, 1, own.DelayLinks(ctx, 0), own.HealDisk(ctx, 1))
	if _, _, err := own.Kill(ctx, 9); err == nil || own.Running(9) {
		t.Error("killing node 9 succeeded, or the node counts as running, but it is not a member")
	}
}
