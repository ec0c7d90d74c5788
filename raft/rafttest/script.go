package rafttest

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/chronicle"
	"github.com/raftmark/raftmark/raft/simworld"
)

// Script runs a cluster from text. A file is a list of directives:
//
//	cluster [nodes=3] [joining=0] [LIMIT=n ...]
//	                       start; input lines give disk contents: "1: term=4 vote=2 commit=1 log=1,1c(1 2 +3),4"
//	do [quiet]             run the commands in the input, and print the trace
//	status                 print all nodes, and the leader's progress for each follower
//	packets                print the messages in flight
//	check-invariants       print the first invariant violation
//
// The commands of do follow, where N is a node ID or "all":
//
//	timeout N              expire N's election timeout
//	tick N [count]         advance N's time by count ticks
//	clock N nanos          set N's clock
//	propose N WORD ...     propose commands
//	change N CHANGE ...    change the configuration: add=4 promote=4 demote=2 remove=2 priority=2:5
//	transfer N [M]         transfer leadership, optionally to M
//	read N                 request a read index
//	step-down N            make a leader step down
//	disconnected N M       tell N that its connections to M broke
//	deliver [FILTER]       deliver the messages in flight, oldest first
//	duplicate [FILTER]     deliver copies of them
//	drop [FILTER]          drop them
//	sync N [count]         make the oldest count writes durable (default all)
//	crash N [count]        stop N; its oldest count writes become durable (default none)
//	restart N              start N from its disk
//	wipe N                 erase the disk of N, which must be down
//	lose N index           truncate the stored log of N, which must be down; N detects the loss
//	cut A>B | cut N        cut one direction of a link, or all links of N
//	heal [A>B | N]         restore a link, all links of N, or all links
//	hold N, release N      defer or resume N's Ready
//	fetch N [error]        complete or fail N's oldest fetch
//	compact N [index]      compact N's log up to index (default the applied index)
//	chunk N [error]        complete or fail N's oldest snapshot chunk read
//	store N [error]        complete or fail N's pending snapshot chunk stores
//	install N [1]          restore N's state machine and discard the snapshot; with 1, run only one step
//	settle                 deliver, sync and process all other pending work until none is left
//	pass count             tick all nodes count times, and settle after each tick
//
// A FILTER is any of A>B, A>, >B, the kind of a message, and "oldest" or "newest" for one message only.
// Committed entries are applied at once. See describeNode for the log format in status lines.
type Script struct {
	// Chronicle, if not nil, records the run for a diagram, with one row per command and per delivered message.
	Chronicle *chronicle.Recorder

	cluster *Cluster
	trace   []string
}

// Run runs one directive and returns what it prints.
func (s *Script) Run(directive string, args []string, input string) (string, error) {
	s.trace = nil
	if directive == "cluster" {
		return "", s.begin(args, input)
	}
	if s.cluster == nil {
		return "", errors.New("the first directive must be cluster")
	}

	switch directive {
	case "do":
		for line := range strings.Lines(input) {
			if err := s.line(strings.Fields(line)); err != nil {
				return "", fmt.Errorf("%q: %w", strings.TrimSpace(line), err)
			}
			s.apply()
		}
		if len(args) == 1 && args[0] == "quiet" {
			s.trace = nil
		}
	case "status":
		for _, n := range s.cluster.nodes {
			s.trace = append(append(s.trace, describeNode(n)), describePeers(n)...)
		}
	case "packets":
		for _, p := range s.cluster.net.packets {
			s.trace = append(s.trace, fmt.Sprintf("%d → %d  %s", p.message.From, p.message.To, simworld.Describe(&p.message)))
		}
	case "check-invariants":
		if err := s.cluster.Err(); err != nil {
			return "", err
		}
		return "all hold\n", nil
	default:
		return "", fmt.Errorf("unknown directive %q", directive)
	}

	if len(s.trace) == 0 {
		return "", nil
	}
	return strings.Join(s.trace, "\n") + "\n", nil
}

// apply runs after each script line. It applies all committed entries and records the logs.
func (s *Script) apply() {
	for _, n := range s.cluster.nodes {
		for n.Applies() > 0 {
			s.cluster.Apply(n.ID())
		}
		s.cluster.recordLog(n)
	}
}

func (s *Script) line(words []string) error {
	if len(words) == 0 {
		return nil
	}

	c := s.cluster
	s.Chronicle.Row(strings.Join(words, " "), true)
	switch command, args := words[0], words[1:]; command {
	case "deliver":
		return s.packets(args, c.Deliver, false)
	case "drop":
		return s.packets(args, c.Drop, false)
	case "duplicate":
		return s.packets(args, c.Duplicate, true)
	case "cut":
		return s.links(args, c.Cut)
	case "heal":
		if len(args) == 0 {
			c.HealAll()
			return nil
		}
		return s.links(args, c.Heal)
	case "settle":
		c.Settle()
		return nil
	case "pass":
		for range count(args, 1) {
			for _, n := range c.nodes {
				c.Tick(n.ID())
			}
			c.Settle()
		}
		return nil
	default:
		return s.nodeCommand(command, args)
	}
}

// nodeCommand runs a command whose first argument is a node or "all".
func (s *Script) nodeCommand(command string, args []string) error {
	if len(args) == 0 {
		return errors.New("want a node, or all")
	}

	var ids []raft.NodeID
	for _, n := range s.cluster.nodes {
		if args[0] == "all" || args[0] == strconv.Itoa(int(n.ID())) {
			ids = append(ids, n.ID())
		}
	}

	if len(ids) == 0 {
		return fmt.Errorf("no node %s", args[0])
	}

	for _, id := range ids {
		if err := s.onNode(id, command, args[1:]); err != nil {
			return err
		}
	}
	return nil
}

// packets calls the given function for each packet in flight that matches the filter. keeps is set if the function
// leaves its packet in flight.
func (s *Script) packets(args []string, do func(int), keeps bool) error {
	f, err := newFilter(args)
	if err != nil {
		return err
	}

	var found []int
	for i, p := range s.cluster.net.packets {
		if f.matches(p.message) {
			found = append(found, i)
		}
	}

	switch {
	case len(found) == 0:
		s.cluster.tracef("nothing is under way")
	case f.oldest:
		found = found[:1]
	case f.newest:
		found = found[len(found)-1:]
	}

	for gone, i := range found {
		if !keeps {
			i -= gone
		}
		do(i)
	}
	return nil
}
