package rafttest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// Validate reports all errors in the order of the node IDs, so its message is deterministic.
func TestDiskValidationErrorsAreOrdered(t *testing.T) {
	o := Options{Nodes: 3, Disks: map[raft.NodeID]Disk{}}
	want := ""
	for id := raft.NodeID(4); id < 14; id++ {
		o.Disks[id] = Disk{}
		want += fmt.Sprintf("\nDisks: [] of node %d; want 1 to 3", id)
	}
	if err := o.Validate(); err == nil || "\n"+err.Error() != want {
		t.Errorf("got\n%v\nwant%s", err, want)
	}
}

// The invariant checker must report a message that is modified in flight. The tests in package simworld cover the other
// invariants.
func TestCheckerDetectsModifiedMessage(t *testing.T) {
	c, err := New(Options{})
	if err != nil {
		t.Fatal(err)
	}
	c.Timeout(1)
	for c.Leader() == nil {
		c.settleOnce()
	}
	for i := range c.net.packets {
		if entries := c.net.packets[i].message.Span.Entries; len(entries) > 0 {
			entries[0].Kind = raft.EntryConfig
		}
	}
	c.Settle()
	if err := c.Err(); err == nil || !strings.HasPrefix(err.Error(), string(simworld.RuleUnchanged)) {
		t.Errorf("got %v, want a violation of %q", err, simworld.RuleUnchanged)
	}
}

// TestClusterIsDeterministic compares the traces of two runs with identical calls.
func TestClusterIsDeterministic(t *testing.T) {
	run := func() string {
		var b strings.Builder
		c, err := New(Options{Nodes: 5, Trace: func(line string) { b.WriteString(line + "\n") }})
		if err != nil {
			t.Fatal(err)
		}
		for range 200 {
			for _, n := range c.Nodes() {
				c.Tick(n.ID())
				c.Propose(n.ID(), "x")
			}
			c.settleOnce()
		}
		return b.String()
	}

	first := run()
	if !strings.Contains(first, "commits up to 100") {
		t.Error("the run committed too few entries to be a useful test")
	}
	if run() != first {
		t.Error("identical calls produced different traces")
	}
}
