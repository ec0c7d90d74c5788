package server

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

const (
	// readyApplyLagMax is the maximum number of committed but unapplied entries on a ready leader.
	readyApplyLagMax = 1000
	// readyLagMin is the lower bound on how long a ready follower may lag behind its leader. The limit is the greater of
	// readyLagMin and four heartbeat intervals.
	readyLagMin = time.Second
)

// removed reports whether the node was removed from the cluster. The leader stops replicating to a removed node, so the
// node's own log may not show the removal. In that case the peers' connection refusals show it.
func removed(s *raft.Status, refusedBy map[string]uint64) bool {
	_, member := s.Configuration.Member(s.ID)
	known := s.ConfigurationIndex <= s.CommitIndex && !s.Configuration.IsZero() && s.ID <= s.Configuration.LastID
	return (!member && known) || (s.Leader == raft.None && refusedBy[transport.RefusedRemoved.String()] > 0)
}

// notReady returns why the node is not ready, or "" if it is ready. Root causes take precedence: for example, an
// expired certificate is reported instead of the resulting loss of the leader.
func (n *Node) notReady(s *raft.Status, status *Status, now time.Time) string {
	oneWay := n.oneWayVoters.Load()
	certificate := status.Identity
	hasPeers := len(s.Configuration.Members) != 1
	switch stall := n.diskStall(); {
	case status.Removed:
		return transport.RefusedRemoved.Advice()
	case n.quarantine.silent():
		_, advice := n.quarantine.reason(n.restored.entries(s.LastIndex))
		return "quarantined: " + advice + n.awaited()
	case stall != "" && (s.Role != raft.Leader || n.writesBlocked()): // a slow deletion on all nodes leaves one ready
		return stall
	case certificate != nil && hasPeers && now.After(certificate.NotAfter):
		return fmt.Sprintf("its certificate expired at %s: renew it with raftmark certs renew",
			certificate.NotAfter.UTC().Format(time.RFC3339))
	case certificate != nil && hasPeers && now.Before(certificate.NotBefore):
		return fmt.Sprintf("its certificate is not valid before %s: check the clock",
			certificate.NotBefore.UTC().Format(time.RFC3339))
	case s.Recover != raft.EntryID{}:
		return fmt.Sprintf("its disk lost the end of the log, which went up to %v: it does not vote until it has caught up "+
			"with a leader, which the others must elect", s.Recover)
	case s.Leader == raft.None && s.Configuration.IsZero():
		return fmt.Sprintf("it is waiting to be added to a cluster: run raftmark ctl members add %d", s.ID) +
			n.refusals(status)
	case s.Leader == raft.None:
		return "no leader known" + n.refusals(status) + n.disconnected(s)
	case s.Role == raft.Leader:
		return n.leaderNotReady(s)
	case oneWay != nil && len(*oneWay) > 0:
		return fmt.Sprintf("it is connected to the voters %v in one direction only: check --peer on both sides", *oneWay)
	case status.Disk.Low:
		return "it cannot store new entries: " + status.Disk.NoRoom
	default:
		return n.config.followerNotReady(s)
	}
}

func (n *Node) leaderNotReady(s *raft.Status) string {
	switch {
	case n.stalledEntry.Load() > uint64(s.CommitIndex):
		return fmt.Sprintf("it is the leader, but no quorum has acknowledged entry %d within %v: probably %s",
			s.CommitIndex+1, n.config.replicationStallLimit(), replicationStallCauses)
	case !s.TermCommitted:
		return "it is the leader, but has not committed an entry of its term"
	case s.LastApplied+readyApplyLagMax < s.CommitIndex:
		return fmt.Sprintf("it has applied %d of %d committed entries", s.LastApplied, s.CommitIndex)
	default:
		return ""
	}
}

func (c Config) followerNotReady(s *raft.Status) string {
	if s.LagTicks <= uint64(max(readyLagMin, 4*c.Heartbeat)/c.TickInterval) {
		return ""
	}
	return fmt.Sprintf("it is catching up: it has applied %d of the leader's %d committed entries",
		s.LastApplied, s.LeaderCommit)
}

// trackLeaderLoss saves the transport's counters when the node loses its leader, so that readiness messages count only
// later connection refusals. It is called once per heartbeat interval, but reads the counters only when the leader is
// lost.
func (n *Node) trackLeaderLoss(hadLeader bool) (hasLeader bool) {
	hasLeader = n.leader.Load() != uint64(raft.None)
	if hadLeader && !hasLeader {
		n.atLeaderLoss.Store(new(n.transport.Metrics()))
	}
	return hasLeader
}

// refusals describes the connections that were refused, in either direction, since this node last had a leader.
func (n *Node) refusals(status *Status) string {
	var before transport.Metrics
	if m := n.atLeaderLoss.Load(); m != nil {
		before = *m
	}

	var text strings.Builder
	for reason := range transport.Refusal(transport.RefusalCount) {
		name := reason.String()
		if count := status.Transport.RefusedBy[name]; count > before.RefusedBy[name] {
			fmt.Fprintf(&text, "; peers refused %d connections (%s)", count-before.RefusedBy[name], name)
			if advice := reason.Advice(); advice != "" {
				text.WriteString(": " + advice)
			}
		}
	}

	for _, name := range slices.Sorted(maps.Keys(status.Transport.Refusals)) {
		if count := status.Transport.Refusals[name]; count > before.Refusals[name] {
			fmt.Fprintf(&text, "; it refused %d connections (%s): its log has details", count-before.Refusals[name], name)
		}
	}
	return text.String()
}

// disconnected names the voters that this node has no connection to.
func (n *Node) disconnected(s *raft.Status) string {
	connected := n.connectedPeers()
	var missing []raft.NodeID
	for i := range s.Configuration.Members {
		id := s.Configuration.Members[i].ID
		if id != s.ID && s.Configuration.IsVoter(id) && !slices.Contains(connected, id) {
			missing = append(missing, id)
		}
	}
	if len(missing) == 0 {
		return ""
	}
	return fmt.Sprintf("; not connected to the voters %v", missing)
}
