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

// releaseClients expires the requests that are blocked on a hung disk, until the replica stops. If another node is the
// leader, clients can switch to it without waiting for the request timeout.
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
	return n.leader.Load() != 0 && !n.leads() && n.replica.Stalled()
}

// expiredAfter returns how long an expired request has waited, and why, for its reply.
func (n *Node) expiredAfter() string {
	timeout := n.config.Client.RequestTimeout
	if n.replacedDuringStall() {
		return min(timeout, n.config.ElectionMin).String() + ", because the disk of this node is hung"
	}
	return timeout.String()
}
