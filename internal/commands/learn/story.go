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
	// storyStepsMax bounds a story.
	storyStepsMax = 200
	// freeSteps is how long the simulation continues after the reader's last action.
	freeSteps = 80
)

type lesson struct {
	Title  string  `json:"title"`
	Scenes []scene `json:"scenes"`
}

// scene is an initial state and a story.
type scene struct {
	ID    string `json:"id"`
	Title string `json:"title"`
	Paper string `json:"paper"` // section number
	// Thesis is set if the section belongs to Ongaro's dissertation.
	Thesis bool `json:"thesis,omitempty"`
	// Code lists the core's implementing functions, each as FILE:NAME.
	Code []string `json:"code"`

	voters, joining int
	config          raft.Config
	disks           []disk
	leader          raft.NodeID // elected before the first step, unless it is None
	// HeldTimers stops the election timers during the story, which then chooses the candidates.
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

// beat is one part of a story. It occurs in the first step after the previous beat in which its condition holds.
type beat struct {
	when condition // nil: at once
	do   string    // actions without a step, separated by spaces
	call func(*simulation)
	// say is the explanation, in which {leader}, {term}, {step} and {messages} are replaced by their current values.
	say string
}

type condition func(*simulation) bool

// has holds if the node has the role.
func has(id raft.NodeID, role raft.Role) condition {
	return func(s *simulation) bool { return s.node(id).Up() && s.node(id).Core.Role() == role }
}

// anyHas holds if some node has the role.
func anyHas(role raft.Role) condition {
	return func(s *simulation) bool {
		return slices.ContainsFunc(s.nodes, func(n *node) bool { return has(n.ID, role)(s) })
	}
}

// durable holds if the node's disk has an entry of the term at the index.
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

// flying holds if a message of the kind is in flight, and is a rejection or not.
func flying(kind raft.MessageKind, reject bool) condition {
	return func(s *simulation) bool {
		return slices.ContainsFunc(s.packets, func(p packet) bool { return p.Kind == kind && p.Reject == reject && !p.lost })
	}
}

// quiet holds if no message is in flight and no write is pending.
func quiet(s *simulation) bool {
	return len(s.packets) == 0 && !slices.ContainsFunc(s.nodes, func(n *node) bool { return n.flushing > 0 })
}

// settled holds if there is a leader, and each running member has acknowledged and applied its whole log.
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

// play returns one frame per step. The actions must be valid and sorted by step.
func (c *scene) play(actions []action) ([]frame, error) {
	s, err := newSimulation(c)
	if err != nil {
		return nil, err
	}
	var frames []frame
	story, end := c.story, storyStepsMax
	if len(actions) > 0 {
		end = actions[len(actions)-1].step + freeSteps
	}
	for {
		say := ""
		if !s.free && len(story) > 0 && (story[0].when == nil || story[0].when(s)) {
			say, story = s.perform(story[0]), story[1:]
		}
		for ; len(actions) > 0 && actions[0].step == s.step && !s.stopped(); actions = actions[1:] {
			s.free, say = true, ""
			s.do(actions[0])
		}
		frames = append(frames, s.frame(say))
		if s.stopped() || s.step >= end || (len(story) == 0 && len(actions) == 0 && !s.free) {
			break
		}
		s.advance()
	}
	// All frames have the same columns, so that entries do not move while the logs grow.
	columns := raft.Index(columnsMin)
	for i := range frames {
		columns = max(columns, frames[i].Upto-frames[i].After)
	}
	for i := range frames {
		frames[i].Upto = frames[i].After + columns
	}
	return frames, nil
}
