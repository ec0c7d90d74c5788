package main

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/system/ownnodes"
	"github.com/raftmark/raftmark/storage/faultfs"
)

// Healing an injected fault must remove only the fault rules that the same ownnodes.System added. Package ownnodes
// injects faults into raftmark nodes. The test is in package main because only this test binary can run as a node.
func TestHealingFaultsKeepsUnrelatedFaultRules(t *testing.T) {
	t.Parallel()
	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	o := cluster.Options{Nodes: 1, Dir: t.TempDir(), Binary: executable, ReadyTimeout: 2 * time.Minute}
	o.Config.EnableFaults, o.Config.DiskFaults = true, []faultfs.Rule{ownnodes.SyncCounter()}
	ctx := t.Context()
	c, err := cluster.Start(ctx, o)
	if err != nil {
		t.Fatal(err)
	}

	healedSystem := &ownnodes.System{Cluster: c, Rules: "own"}
	otherSystem := &ownnodes.System{Cluster: c, Rules: "other"}
	defer func() { _ = healedSystem.Release() }()
	wantRules := func(diskRules, linkRules int, errs ...error) {
		t.Helper()
		faults, err := c.Control().Faults(ctx, c.Node(1).AdminAddr())
		if err = errors.Join(append(errs, err)...); err != nil || len(faults.Rules) != diskRules ||
			len(faults.Links) != linkRules ||
			faults.Rules[0].After != faultfs.CountMax || faults.Links[0].Name != "other" {
			t.Fatalf("got faults %+v and error %v, want %d disk rules and %d link rules", faults, err, diskRules, linkRules)
		}
	}

	wantRules(2, 2, otherSystem.CutLinks(ctx, 1, fault.LinkCut{Send: true}),
		healedSystem.DelayLinks(ctx, time.Millisecond),
		healedSystem.BreakDisk(ctx, 1, fault.DiskFault{Delay: time.Millisecond}))
	wantRules(1, 1, healedSystem.DelayLinks(ctx, 0), healedSystem.HealDisk(ctx, 1))
	if _, _, err := healedSystem.Kill(ctx, 9); err == nil || healedSystem.Running(9) {
		t.Error("node 9 is not a member, so Kill must fail and Running must return false")
	}
}
