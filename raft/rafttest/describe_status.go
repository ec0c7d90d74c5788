package rafttest

import (
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// describeNode formats a node's state and log as one line. The log is shown as the terms of its entries, with "c"
// marking configurations. The last compacted entry, if any, comes first, in brackets.
func describeNode(n *Node) string {
	var b strings.Builder
	disk := &n.server.Disk
	log := &n.server.Log
	if !n.Up() {
		log = &disk.Log
		fmt.Fprintf(&b, "%d  down          term %d", n.ID(), disk.Hard.Term)
	} else {
		fmt.Fprintf(&b, "%d  %-13v term %d", n.ID(), n.Core().Role(), n.Core().Term())
	}

	b.WriteString("  log")
	if log.First.Index > 0 {
		fmt.Fprintf(&b, " [%v]", log.First)
	}

	for _, e := range log.Entries {
		fmt.Fprintf(&b, " %d", e.Term)
		if e.Kind == raft.EntryConfig {
			b.WriteString("c")
		}
	}

	durable := min(disk.Log.LastIndex(), log.LastIndex())
	fmt.Fprintf(&b, "  durable %d", durable)
	if n.Up() {
		if still := n.Core().Status().DurableIndex; still < durable {
			fmt.Fprintf(&b, " but of the log now only %d", still)
		}
		fmt.Fprintf(&b, "  commit %d  applied %d", n.Core().CommitIndex(), n.Applied())
	}
	if now := log.Configuration(); now.Configuration.IsZero() {
		b.WriteString("  no config")
	} else if now.Index > 0 {
		fmt.Fprintf(&b, "  config %s of %d", simworld.DescribeConfiguration(now.Configuration), now.Index)
	}
	if lost := disk.Hard.Recover; lost != (raft.EntryID{}) {
		fmt.Fprintf(&b, "  had %v", lost)
	}

	if got := n.server.Store.Received; got != nil {
		fmt.Fprintf(&b, "  received %v", got.Name.Last)
	}
	if n.Up() && n.Core().TransferTo() != raft.None {
		fmt.Fprintf(&b, "  hands over to %d", n.Core().TransferTo())
	}
	return b.String()
}

// describePeers formats a leader's progress for each follower.
func describePeers(n *Node) []string {
	if !n.Up() || n.Core().Role() != raft.Leader {
		return nil
	}

	var lines []string
	for _, p := range n.Core().Status().Peers {
		line := fmt.Sprintf("   of %d: %s, match %d, next %d, %d in flight",
			p.ID, p.State, p.Match, p.Next, p.InflightMessages)
		if p.State == "snapshot" {
			line = fmt.Sprintf("   of %d: snapshot, match %d, %d bytes stored", p.ID, p.Match, p.SnapshotBytes)
		}
		if p.Learner {
			line += ", learner"
		}
		if p.Lost {
			line += ", lost what it had"
		}
		lines = append(lines, line)
	}

	return lines
}
