package learn

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft"
)

const (
	// storyStepsMax is the maximum number of steps in a story.
	storyStepsMax = 200
	// freeSteps is the number of steps that the simulation runs after the user's last action.
	freeSteps = 80
)

type lesson struct {
	Title  string  `json:"title"`
	Scenes []scene `json:"scenes"`
}

// scene is an initial cluster state and a story: a scripted sequence of actions and explanations.
type scene struct {
	ID    string `json:"id"`
	Title string `json:"title"`
	Paper string `json:"paper"` // section number in the Raft paper
	// Thesis is set if Paper refers to a section of Ongaro's dissertation instead.
	Thesis bool `json:"thesis,omitempty"`
	// Code lists the functions of the Raft core that the scene demonstrates, each as FILE:NAME.
	Code []string `json:"code"`

	voters, joining int
	config          raft.Config
	disks           []disk
	leader          raft.NodeID // initial leader, or raft.None
	// HeldTimers freezes the election timers during the story, so that the story controls which nodes campaign.
	HeldTimers bool `json:"heldTimers,omitempty"`
	delay      int  // message delay, in steps
	delays     map[link]int
	story      []beat
}

type disk struct {
	hard    raft.HardState
	entries []raft.Entry
}

// stored returns a disk whose entries have the given terms.
func stored(term raft.Term, commit raft.Index, terms ...raft.Term) disk {
	d := disk{hard: raft.HardState{Term: term, Commit: commit}}
	for _, t := range terms {
		d.entries = append(d.entries, raft.Entry{Term: t, Kind: raft.EntryCommand})
	}
	return d
}

// beat is one element of a story. It runs after the previous beat, at the first simulation step in which its condition
// is true.
type beat struct {
	when condition // nil means no condition
	do   string    // space-separated actions, without the STEP prefix
	call func(*simulation)
	// say is the explanation, in which {leader}, {term}, {step} and {messages} are replaced by their current values.
	say string
}

type condition func(*simulation) bool

// has returns a condition that is true if the node is running and has the given role.
func has(id raft.NodeID, role raft.Role) condition {
	return func(s *simulation) bool { return s.node(id).Up() && s.node(id).Core.Role() == role }
}

// anyHas returns a condition that is true if any node has the given role.
func anyHas(role raft.Role) condition {
	return func(s *simulation) bool {
		return slices.ContainsFunc(s.nodes, func(n *node) bool { return has(n.ID, role)(s) })
	}
}

// durable returns a condition that is true if the node's disk holds the entry with the given index and term.
func durable(id raft.NodeID, index raft.Index, term raft.Term) condition {
	return func(s *simulation) bool {
		log := &s.node(id).Disk.Log
		return log.Reaches(index) && log.ID(index).Term == term
	}
}

func committed(index raft.Index) condition {
	return func(s *simulation) bool { return s.world.Check.Committed() >= index }
}

func reached(id raft.NodeID, term raft.Term) condition {
	return func(s *simulation) bool { return s.node(id).Up() && s.node(id).Core.Term() >= term }
}

// flying returns a condition that is true if a message with the given kind and Reject flag is in flight.
func flying(kind raft.MessageKind, reject bool) condition {
	return func(s *simulation) bool {
		return slices.ContainsFunc(s.packets, func(p packet) bool { return p.Kind == kind && p.Reject == reject && !p.lost })
	}
}

// quiet reports whether all messages have been delivered and all disk writes have completed.
func quiet(s *simulation) bool {
	return len(s.packets) == 0 && !slices.ContainsFunc(s.nodes, func(n *node) bool { return n.flushing > 0 })
}

// settled reports whether there is a leader, and every running member has acknowledged and applied the leader's log.
func settled(s *simulation) bool {
	leader := s.world.Leader()
	if leader == nil {
		return false
	}
	last := leader.Log.LastIndex()
	return leader.Applied == last && !slices.ContainsFunc(leader.Core.Status().Peers, func(p raft.PeerStatus) bool {
		return s.node(p.ID).Up() && (p.Match != last || s.node(p.ID).Applied != last)
	})
}

// perform runs a beat's actions and returns its explanation.
func (s *simulation) perform(b beat) string {
	for word := range strings.FieldsSeq(b.do) {
		a, err := parseAction("0."+word, 0, len(s.nodes))
		invariant.Check(err == nil, "scene %s: %s: %v", s.scene.ID, word, err)
		s.do(a)
	}
	if b.call != nil {
		b.call(s)
	}
	values := []string{"{step}", strconv.Itoa(s.step), "{messages}", strconv.Itoa(s.batches)}
	if leader := s.world.Leader(); leader != nil {
		values = append(values, "{leader}", fmt.Sprint(leader.ID), "{term}", fmt.Sprint(leader.Core.Term()))
	}
	return strings.NewReplacer(values...).Replace(b.say)
}

// play runs the scene and returns one frame per step. The actions must be valid and sorted by step.
func (c *scene) play(actions []action) ([]frame, error) {
	s, err := newSimulation(c)
	if err != nil {
		return nil, err
	}

	var frames []frame
	story := c.story
	end := storyStepsMax
	if len(actions) > 0 {
		end = actions[len(actions)-1].step + freeSteps
	}

	for {
		say := ""
		if !s.free && len(story) > 0 && (story[0].when == nil || story[0].when(s)) {
			say = s.perform(story[0])
			story = story[1:]
		}

		for ; len(actions) > 0 && actions[0].step == s.step && !s.stopped(); actions = actions[1:] {
			s.free = true
			say = ""
			s.do(actions[0])
		}

		frames = append(frames, s.frame(say))
		if s.stopped() || s.step >= end || (len(story) == 0 && len(actions) == 0 && !s.free) {
			break
		}
		s.advance()
	}

	// Give all frames the same number of log columns, so that entries do not move on screen as the logs grow.
	columns := raft.Index(columnsMin)
	for i := range frames {
		columns = max(columns, frames[i].Upto-frames[i].After)
	}

	for i := range frames {
		frames[i].Upto = frames[i].After + columns
	}
	return frames, nil
}
