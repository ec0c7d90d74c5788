package spacetime

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/chronicle"
	"github.com/raftmark/raftmark/reports/plot"
)

// fill adds the roles, events and messages between d.From and d.To.
func fill(d *plot.SpaceTime, record chronicle.Record, unit func(time.Duration) float64) {
	lives := map[raft.NodeID]plot.RoleSpan{}
	end := func(id raft.NodeID, at float64, next plot.RoleSpan) {
		if was, is := lives[id]; is && at >= d.From && was.From <= d.To {
			was.To = min(at, d.To)
			was.From = max(was.From, d.From)
			d.Roles = append(d.Roles, was)
		}
		lives[id] = next
	}

	for _, s := range record.Steps {
		at := unit(s.At)
		if at > d.To {
			break
		}
		if s.Node != raft.None && !slices.Contains(d.Nodes, uint64(s.Node)) {
			d.Nodes = append(d.Nodes, uint64(s.Node))
		}

		was := lives[s.Node]
		span := plot.RoleSpan{Node: uint64(s.Node), From: at, Role: roleName(s.Role), Term: uint64(s.Term)}
		switch s.Kind {
		case chronicle.StepRole, chronicle.StepUp:
			end(s.Node, at, span)
		case chronicle.StepDown:
			span.Role = plot.RoleDown
			span.Term = 0
			end(s.Node, at, span)
		default:
		}

		if at >= d.From {
			addStep(d, s, at, was)
		}
	}

	for _, id := range slices.Sorted(func(yield func(raft.NodeID) bool) {
		for id := range lives {
			if !yield(id) {
				return
			}
		}
	}) {
		end(id, d.To, plot.RoleSpan{From: math.Inf(1)})
	}

	slices.Sort(d.Nodes)
	for i := range record.Messages {
		addMessage(d, &record.Messages[i], unit)
	}
}

// addStep adds a marker for one recorded step to the diagram.
func addStep(d *plot.SpaceTime, s chronicle.Step, at float64, was plot.RoleSpan) {
	mark := plot.SpaceMark{Node: uint64(s.Node), At: at}
	switch s.Kind {
	case chronicle.StepRole:
		mark.Kind, mark.Text = plot.MarkEvent, fmt.Sprintf("%s, t%d", s.Role, s.Term)
		if s.Role == raft.Leader {
			mark.Kind = plot.MarkElected
		}
		if s.Role == raft.Follower && was.Role == plot.RoleFollower {
			mark.Text = fmt.Sprintf("t%d", s.Term)
		}
	case chronicle.StepUp:
		if was.Role == "" { // the initial start, not a restart
			return
		}
		mark.Kind, mark.Text = plot.MarkHeal, fmt.Sprintf("up, t%d", s.Term)
	case chronicle.StepDown:
		mark.Kind = plot.MarkFault
		mark.Text = "crashes"
	case chronicle.StepNote:
		mark.Kind = plot.MarkFault
		mark.Text = s.Text
	case chronicle.StepAnswer:
		if s.Text != "unknown" {
			d.Answers = append(d.Answers, plot.SpaceAnswer{At: at, OK: s.Text == "ok"})
		}
		return
	case chronicle.StepCommit:
		if was.Role != plot.RoleLeader {
			return
		}
		if d.Scale != plot.TimeByRow && leaderCommitted(d, s.Node, was.From) {
			return
		}
		mark.Kind, mark.Text = plot.MarkCommit, fmt.Sprintf("commits %d", s.Index)
	}

	d.Marks = append(d.Marks, mark)
}

// leaderCommitted reports whether a leader's first commit is already marked, or may have occurred before the start of
// the diagram. The since parameter is the time of the leader's election.
func leaderCommitted(d *plot.SpaceTime, id raft.NodeID, since float64) bool {
	return since < d.From || slices.ContainsFunc(d.Marks, func(m plot.SpaceMark) bool {
		return m.Node == uint64(id) && m.Kind == plot.MarkCommit && m.At >= since
	})
}

func roleName(r raft.Role) string {
	return map[raft.Role]string{
		raft.Follower:     plot.RoleFollower,
		raft.PreCandidate: plot.RolePreCandidate,
		raft.Candidate:    plot.RoleCandidate,
		raft.Leader:       plot.RoleLeader,
	}[r]
}

func addMessage(d *plot.SpaceTime, m *chronicle.Message, unit func(time.Duration) float64) {
	sent := unit(m.Sent)
	ended := unit(m.Ended)
	if m.Fate == chronicle.InFlight || ended > d.To {
		ended = math.NaN()
	}
	if sent > d.To || ended < d.From || (math.IsNaN(ended) && sent < d.From) {
		return
	}

	family, reply := familyOf(m.Kind)
	if m.Kind == raft.MsgAppend && m.Entries == 0 {
		family = plot.FamilyHeartbeat
	}

	d.Messages = append(d.Messages, plot.SpaceMessage{
		From:   uint64(m.From),
		To:     uint64(m.To),
		Sent:   sent,
		Ended:  ended,
		Kind:   m.Kind.String(),
		Family: family,
		Term:   uint64(m.Term),
		Reply:  reply,
		Reject: m.Reject,
		Copy:   m.Copy,
		Lost:   m.Fate == chronicle.Lost,
	})
}

func familyOf(k raft.MessageKind) (family plot.MessageFamily, reply bool) {
	switch k {
	case raft.MsgPreVote, raft.MsgVote, raft.MsgTimeoutNow:
		return plot.FamilyVote, false
	case raft.MsgPreVoteReply, raft.MsgVoteReply:
		return plot.FamilyVote, true
	case raft.MsgAppend:
		return plot.FamilyAppend, false
	case raft.MsgAppendReply:
		return plot.FamilyAppend, true
	case raft.MsgHeartbeat:
		return plot.FamilyHeartbeat, false
	case raft.MsgHeartbeatReply:
		return plot.FamilyHeartbeat, true
	case raft.MsgSnapshot:
		return plot.FamilySnapshot, false
	case raft.MsgSnapshotReply:
		return plot.FamilySnapshot, true
	case raft.MsgReadIndexReply:
		return plot.FamilyOther, true
	default:
		return plot.FamilyOther, false
	}
}
