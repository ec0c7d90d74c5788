package run

import (
	"context"
	"time"

	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/transport"
)

// wireReading is a snapshot of the nodes' transport counters and of the commit index.
type wireReading struct {
	at       time.Duration
	answered int
	ok       bool // all nodes responded and have socket metrics
	commit   uint64
	messages uint64
	writes   map[uint64]uint64 // synced log writes, by node
	leader   uint64
	socket   transport.SocketMetrics // bytes are counted at the sender only
	fec      result.FEC
}

// readWire sums the counters of all nodes.
func (r *Run) readWire(ctx context.Context) wireReading {
	statuses := r.Look(ctx)
	reading := wireReading{ok: len(statuses) == r.Scenario.Nodes, answered: len(statuses), writes: map[uint64]uint64{}}
	reading.at = r.Clock.Now()
	if leader, ok := sut.LeaderOf(statuses); ok {
		reading.leader = leader.Node
	}

	for _, s := range statuses {
		reading.commit = max(reading.commit, s.Commit)
		reading.messages += s.MessagesSent
		reading.writes[s.Node] = s.Writes
		reading.socket.Sends += s.Socket.Sends
		reading.socket.Receives += s.Socket.Receives
		reading.socket.SendSegments += s.Socket.SendSegments
		reading.socket.SendBytes += s.Socket.SendBytes

		if f := s.FEC; f != nil {
			addFEC(&reading.fec, 1, result.FEC{
				SourcePackets: int64(f.SourcePackets),
				RepairPackets: int64(f.RepairPackets),
				OverheadBytes: int64(f.OverheadBytes),
				Repaired:      int64(f.Repaired),
				Unrepaired:    int64(f.Unrepaired),
				Congested:     int64(f.Congested),
			})
		}

		reading.ok = reading.ok && s.Socket != (transport.SocketMetrics{})
	}

	return reading
}

// addFEC adds factor times the counters of f to sum.
func addFEC(sum *result.FEC, factor int64, f result.FEC) {
	sum.SourcePackets += factor * f.SourcePackets
	sum.RepairPackets += factor * f.RepairPackets
	sum.OverheadBytes += factor * f.OverheadBytes
	sum.Repaired += factor * f.Repaired
	sum.Unrepaired += factor * f.Unrepaired
	sum.Congested += factor * f.Congested
}

// commitRate returns the entries committed per second between two readings, or 0 if no node answered. A reading
// needs no leader, because it has the highest commit index of all nodes.
func commitRate(before, after wireReading) float64 {
	if before.commit == 0 || after.commit <= before.commit || after.at <= before.at {
		return 0
	}
	return float64(after.commit-before.commit) / (after.at - before.at).Seconds()
}

// wireCost is the transport activity between two readings, with the number of entries committed meanwhile.
type wireCost struct {
	Commits, Messages, Bytes, Segments, Calls uint64
	FEC                                       result.FEC

	LogCommits, LogWrites, LeaderWrites uint64 // available even without socket metrics
}

// costBetween returns the activity of the given number of nodes between two readings, as far as it is known.
func costBetween(before, after wireReading, nodes int) wireCost {
	w := logWritesBetween(before, after, nodes)
	if !before.ok || !after.ok || after.commit <= before.commit || after.socket.SendBytes < before.socket.SendBytes {
		return w // a node did not respond, or has restarted
	}

	a := after.socket
	b := before.socket
	w.Commits = after.commit - before.commit
	w.Messages = after.messages - before.messages
	w.Bytes = a.SendBytes - b.SendBytes
	w.Segments = a.SendSegments - b.SendSegments
	w.Calls = a.Sends + a.Receives - b.Sends - b.Receives
	w.FEC = after.fec
	addFEC(&w.FEC, -1, before.fec)
	return w
}

// logWritesBetween returns the log syncs between two readings, if the leader and all processes stayed the same.
func logWritesBetween(before, after wireReading, nodes int) wireCost {
	if after.commit <= before.commit || before.leader == 0 || before.leader != after.leader ||
		before.answered != nodes || after.answered != nodes {
		return wireCost{}
	}

	var all uint64
	for node, writes := range after.writes {
		was, known := before.writes[node]
		if !known || writes < was {
			return wireCost{} // the node has restarted
		}
		all += writes - was
	}

	return wireCost{
		LogCommits:   after.commit - before.commit,
		LogWrites:    all,
		LeaderWrites: after.writes[after.leader] - before.writes[after.leader],
	}
}

func (w *wireCost) add(other wireCost) {
	w.Commits += other.Commits
	w.Messages += other.Messages
	w.Bytes += other.Bytes
	w.Segments += other.Segments
	w.Calls += other.Calls
	addFEC(&w.FEC, 1, other.FEC)
	w.LogCommits += other.LogCommits
	w.LogWrites += other.LogWrites
	w.LeaderWrites += other.LeaderWrites
}

// logWritesPerCommit returns the synced log writes per commit, or nil if they are unknown.
func (w wireCost) logWritesPerCommit() *result.LogWrites {
	if w.LogCommits == 0 {
		return nil
	}
	n := float64(w.LogCommits)
	return &result.LogWrites{
		Commits:         int64(w.LogCommits),
		PerCommit:       float64(w.LogWrites) / n,
		PerCommitLeader: float64(w.LeaderWrites) / n,
	}
}

// perCommit returns the network traffic per commit, or nil if it is unknown.
func (w wireCost) perCommit() *result.WirePerCommit {
	if w.Commits == 0 {
		return nil
	}

	n := float64(w.Commits)
	cost := &result.WirePerCommit{
		Commits:  int64(w.Commits),
		Messages: float64(w.Messages) / n,
		Bytes:    float64(w.Bytes) / n,
		Calls:    float64(w.Calls) / n,
	}

	if w.Segments > 0 {
		segments := float64(w.Segments) / n
		cost.Segments = &segments
	}
	if w.FEC.SourcePackets > 0 {
		cost.FEC = &w.FEC
	}
	return cost
}
