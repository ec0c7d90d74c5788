package server

import (
	"fmt"
	"time"
)

// diskStall describes the stall of this node's disk, or returns "" if there is none.
func (n *Node) diskStall() string {
	if !n.replica.Stalled() {
		return ""
	}
	if op := n.watch.Oldest(); op.Age() > time.Duration(n.config.DiskStallMax)/2 {
		return fmt.Sprintf("its disk is hung: %s of %s has taken %v", op.Name, op.Path, op.Age().Round(time.Millisecond))
	}
	return fmt.Sprintf("its disk or state machine is hung: a log write or Apply has taken more than %v",
		n.config.DiskStallMax)
}

// writesBlocked reports whether a log write or Apply has stalled. Proposals do not wait for other disk operations.
func (n *Node) writesBlocked() bool {
	m := n.replica.Metrics()
	return max(m.OldestWriteAge, m.ApplyAge) > time.Duration(n.config.DiskStallMax)
}

// releaseClients runs until the replica stops, and times out the requests that are blocked on a hung disk. If another
// node has become the leader, it times them out early, so that clients can switch to the new leader.
func (n *Node) releaseClients() {
	look := time.NewTicker(n.config.Heartbeat)
	defer look.Stop()
	for {
		select {
		case <-n.replica.Done():
			return
		case <-look.C:
		}
		if timeout := n.config.Client.RequestTimeout; n.replacedDuringStall() {
			n.clients.Expire(min(timeout, n.config.ElectionMin))
		} else if n.watch.Oldest().Age() > timeout {
			n.clients.Expire(timeout)
		}
	}
}

func (n *Node) replacedDuringStall() bool {
	return n.leader.Load() != 0 && !n.isLeader() && n.replica.Stalled()
}

// expiredAfter formats the timeout for the error reply to an expired request. It names a hung disk if that shortened
// the timeout.
func (n *Node) expiredAfter() string {
	timeout := n.config.Client.RequestTimeout
	if n.replacedDuringStall() {
		return min(timeout, n.config.ElectionMin).String() + ", because the disk of this node is hung"
	}
	return timeout.String()
}
