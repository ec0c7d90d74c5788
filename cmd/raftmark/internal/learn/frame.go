package learn

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/clusterview"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// The minimum and maximum number of log positions that are drawn.
const columnsMin, columnsMax = 6, 14

// frame is the state of the simulation after one step.
type frame struct {
	clusterview.View
	Say    string   `json:"say,omitempty"` // explanation that starts at this step
	Events []string `json:"events,omitempty"`
	Checks uint64   `json:"checks"` // number of invariant checks so far
	// Violated is the name of the violated safety property, if any, and Violation is the checker's error message.
	Violated  string `json:"violated,omitempty"`
	Violation string `json:"violation,omitempty"`
}

// property is one of the five safety properties in Figure 3 of the Raft paper.
type property struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

var properties = []property{
	{nameOf(simworld.RuleElectionSafety), "A term has at most one leader."},
	{nameOf(simworld.RuleAppendOnly), "A leader never changes or deletes its own entries."},
	{nameOf(simworld.RuleLogMatching), "Logs that share an index and its term are equal up to there."},
	{nameOf(simworld.RuleLeaderCompleteness), "Every later leader has all committed entries."},
	{nameOf(simworld.RuleStateMachineSafety), "All nodes apply the same command at an index."},
}

// nameOf returns a rule's name without its number.
func nameOf(r simworld.Rule) string {
	_, name, _ := strings.Cut(string(r), " ")
	return name
}

func (s *simulation) frame(say string) frame {
	f := frame{Say: say, Events: s.events, Checks: s.world.Check.Checked}
	if v := s.world.Check.Violation; v != nil {
		f.Violated, f.Violation = nameOf(simworld.Rule(v.Rule)), v.Error()
	}

	for _, n := range s.nodes {
		f.Upto = max(f.Upto, n.log().LastIndex())
	}
	f.After = f.Upto - min(f.Upto, columnsMax)
	for _, n := range s.nodes {
		f.Nodes = append(f.Nodes, s.viewOf(n, f.After))
		for _, other := range s.nodes[n.ID:] {
			if s.cut[between(n.ID, other.ID)] {
				f.Links = append(f.Links, clusterview.Link{From: n.ID, To: other.ID, State: clusterview.LinkCut})
			}
		}
	}

	if leader := s.world.Leader(); leader != nil && !s.stopped() {
		for _, p := range leader.Core.Status().Peers {
			f.Nodes[p.ID-1].Progress = clusterview.ProgressOf(p, leader.Core.LastIndex())
		}
	}

	for i := range s.packets {
		f.Messages = append(f.Messages, s.packets[i].view())
	}
	return f
}

// log returns a node's in-memory log, or the log on its disk if the node is down.
func (n *node) log() *simworld.Log {
	if n.Up() {
		return &n.Log
	}
	return &n.Disk.Log
}

func (s *simulation) viewOf(n *node, after raft.Index) clusterview.Node {
	log := n.log()
	hard := n.Disk.Hard
	v := clusterview.Node{
		ID:      n.ID,
		Role:    clusterview.Down,
		Term:    hard.Term,
		Vote:    hard.Vote,
		Commit:  hard.Commit,
		Last:    log.LastIndex(),
		Durable: log.LastIndex(),
		Applied: n.Applied,
	}

	for i := after; i < v.Last; i++ {
		v.Log = append(v.Log, clusterview.Run{After: i, Upto: i + 1, Term: log.Entries[i].Term, Label: label(log.Entries[i])})
	}
	if n.slow {
		v.Fault = "slow disk"
	}

	configuration := log.Configuration().Configuration
	if s.scene.joining > 0 && !configuration.IsZero() {
		v.Facts = append(v.Facts, "members "+configuration.String())
	} else if state := stateOf(log.Entries[:n.Applied]); state != "" && len(s.scene.disks) == 0 {
		v.Facts = append(v.Facts, "state "+state)
	}
	if !n.Up() {
		return v
	}

	now := n.Core.Status()
	v.Role = now.Role.String()
	v.Term = now.Term
	v.Vote = now.Vote
	v.Commit = now.CommitIndex
	v.Durable = now.DurableIndex

	switch member, known := configuration.Member(n.ID); {
	case !known:
		v.Role = "joining"
	case member.Learner:
		v.Role = "learner"
	case !n.Leads():
		elapsed, timeout := n.Core.ElectionTimer()
		v.Timer = float64(100*max(0, timeout-elapsed)/timeout) / 100
	}
	return v
}

func label(e raft.Entry) string {
	switch e.Kind {
	case raft.EntryNoop:
		return "no-op"
	case raft.EntryConfig:
		if c, err := raft.DecodeConfiguration(e.Data); err == nil && c.Joint() {
			return "joint"
		}
		return "config"
	default:
		return string(e.Data)
	}
}

// stateOf formats the state machine's variables after applying the given entries.
func stateOf(applied []raft.Entry) string {
	variables := map[byte]string{}
	for _, e := range applied {
		if e.Kind == raft.EntryCommand && len(e.Data) > 0 {
			variables[e.Data[0]] = string(e.Data)
		}
	}
	return strings.Join(slices.Sorted(maps.Values(variables)), " ")
}

func (p *packet) view() clusterview.Message {
	v := clusterview.Message{ID: p.id, From: p.From, To: p.To, Sent: p.sent, Due: p.due, Lost: p.lost, Kind: "heartbeat"}
	detail := ""
	switch {
	case p.Kind == raft.MsgPreVote || p.Kind == raft.MsgVote:
		v.Kind = "ask"
		v.Label = "vote?"
		if p.Kind == raft.MsgPreVote {
			v.Label = "pre-vote?"
		}
		detail = fmt.Sprintf(": last entry has index %d, term %d", p.Last.Index, p.Last.Term)
	case p.Kind == raft.MsgAppend:
		for _, e := range p.Span.Entries {
			v.Kind, v.Terms = "entries", append(v.Terms, e.Term)
		}
		entries := fmt.Sprint(len(v.Terms), " entries")
		if len(v.Terms) == 1 {
			entries = "1 entry"
		}
		detail = fmt.Sprintf(": %s after index %d of term %d", entries, p.Span.Prev.Index, p.Span.Prev.Term)
	case p.Reject:
		v.Kind = "no"
		v.Label = "no"
		detail = ": rejected"
	case p.Kind == raft.MsgAppendReply:
		v.Kind, v.Label, detail = "yes", fmt.Sprint("ack ", p.Match), fmt.Sprint(": durable up to index ", p.Match)
	case p.Kind == raft.MsgPreVoteReply || p.Kind == raft.MsgVoteReply:
		v.Kind = "yes"
		v.Label = "yes"
		detail = ": granted"
	}

	v.Text = fmt.Sprintf("%v (term %d)%s", p.Kind, p.Term, detail)
	return v
}
