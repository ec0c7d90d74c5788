package rafttest

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/raft"
)

// onNode runs a command on one node.
func (s *Script) onNode(id raft.NodeID, command string, args []string) error {
	c, n := s.cluster, s.cluster.Node(id)
	switch command {
	case "timeout":
		c.Timeout(id)
	case "tick":
		for range count(args, 1) {
			c.Tick(id)
		}
	case "sync":
		c.Persist(id, count(args, n.Writes()))
		c.Report(id)
	case "crash":
		c.Crash(id, count(args, 0), n.Applied())
	case "restart":
		for _, arg := range args {
			if err := n.set(arg); err != nil {
				return err
			}
		}
		c.Restart(id)
	case "wipe":
		c.Wipe(id)
	case "lose":
		c.Lose(id, raft.Index(count(args, 0)))
	case "hold":
		c.Hold(id)
	case "release":
		c.Release(id)
	case "install":
		for range count(args, 2) {
			c.Install(id)
		}
	case "compact":
		c.Compact(id, raft.Index(count(args, 0)))
	default:
		return s.askNode(id, command, args)
	}

	return nil
}

// askNode runs a command that sends a request to a node, or that completes pending work and can fail.
func (s *Script) askNode(id raft.NodeID, command string, args []string) error {
	c, n := s.cluster, s.cluster.Node(id)
	switch command {
	case "propose":
		c.Propose(id, args...)
	case "change":
		changes, err := parseChanges(args)
		if err == nil {
			_ = c.Change(id, changes...) // the error is in the trace
		}
		return err
	case "transfer":
		_ = c.Transfer(id, raft.NodeID(count(args, 0))) // the error is in the trace
	case "read":
		c.Read(id)
	case "clock":
		c.SetClock(id, int64(count(args, 0)))
	case "step-down":
		c.StepDown(id)
	case "disconnected":
		c.Disconnected(id, raft.NodeID(count(args, 0)))
	case "fetch":
		c.Fetch(id, failure(args))
	case "chunk":
		c.ReadChunk(id, failure(args))
	case "store":
		for range n.ChunksToStore() {
			c.StoreChunk(id, failure(args))
		}
	default:
		return errors.New("unknown command")
	}

	return nil
}

// count parses the first argument as a number. It returns the given default if the argument is missing or invalid.
func count(args []string, otherwise int) int {
	if len(args) > 0 {
		if n, err := strconv.Atoi(args[0]); err == nil {
			return n
		}
	}
	return otherwise
}

var errScripted = errors.New("the disk failed")

func failure(args []string) error {
	if len(args) > 0 && args[0] == "error" {
		return errScripted
	}
	return nil
}

// set changes a node's setting for its next start: a cluster option, or its initial voters, as in voters=2,3.
func (n *Node) set(arg string) error {
	key, value, _ := strings.Cut(arg, "=")
	if key != "voters" {
		o := Options{Config: n.cfg}
		err := setOption(&o, key, value)
		n.cfg = o.Config
		return err
	}

	var voters []raft.NodeID
	for word := range strings.SplitSeq(value, ",") {
		id, err := parseNode(word)
		if err != nil {
			return err
		}
		voters = append(voters, id)
	}

	n.cfg.Voters, n.cfg.Bootstrap = nil, raft.NewConfiguration(voters...)
	return nil
}

// parseChanges parses membership changes, such as "add=4 promote=4 demote=3 remove=2 priority=2:5 name=7".
func parseChanges(words []string) ([]raft.Change, error) {
	kinds := map[string]raft.ChangeKind{
		"add":      raft.AddLearner,
		"promote":  raft.Promote,
		"demote":   raft.Demote,
		"remove":   raft.Remove,
		"priority": raft.Reprioritize,
		"name":     raft.NameCluster,
	}

	var changes []raft.Change
	for _, word := range words {
		key, value, _ := strings.Cut(word, "=")
		name, priority, hasPriority := strings.Cut(value, ":")
		id, err := parseNode(name)
		if err != nil || kinds[key] == 0 {
			return nil, fmt.Errorf("%q is not a valid membership change", word)
		}

		change := raft.Change{Kind: kinds[key], ID: id}
		if change.Kind == raft.NameCluster {
			change.ID = raft.None
			change.ClusterID = uint64(id)
		}

		if hasPriority {
			p, err := strconv.ParseUint(priority, 10, 8)
			if err != nil {
				return nil, err
			}
			change.Priority = uint8(p)
		}
		changes = append(changes, change)
	}

	return changes, nil
}
