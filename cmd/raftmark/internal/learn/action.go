package learn

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/raft"
)

// Limits on user input.
const (
	actionsMax    = 60
	actionStepMax = 400
)

// action is a command, such as a crash or a write, from a lesson's script or from the user. Its text form is
// STEP.VERB[.A[.B]].
type action struct {
	step int
	verb string
	a, b int // node IDs, or a message ID for the verb "drop"
}

// arity is the number of arguments of each verb.
var arity = map[string]int{
	"write":   1,
	"crash":   1,
	"restart": 1,
	"timeout": 1,
	"slow":    1,
	"fast":    1,
	"isolate": 1,
	"drop":    1,
	"cut":     2,
	"heal":    0,
}

// parseActions parses actions that are separated by underscores, for a scene with the given number of nodes.
func parseActions(text string, nodes int) ([]action, error) {
	if text == "" {
		return nil, nil
	}
	if count := strings.Count(text, "_") + 1; count > actionsMax {
		return nil, fmt.Errorf("%d actions, want at most %d: restart the scene", count, actionsMax)
	}

	var actions []action
	earliest := 0
	for word := range strings.SplitSeq(text, "_") {
		a, err := parseAction(word, earliest, nodes)
		if err != nil {
			return nil, fmt.Errorf("action %.40q: %w", word, err)
		}
		actions = append(actions, a)
		earliest = a.step
	}

	return actions, nil
}

func parseAction(word string, earliest, nodes int) (a action, err error) {
	number := func(name, text string, low, high int) int {
		n, bad := strconv.Atoi(text)
		if err == nil && (bad != nil || n < low || n > high) {
			err = fmt.Errorf("%s must be %d to %d", name, low, high)
		}
		return n
	}

	fields := append(strings.Split(word, "."), "")
	a.step, a.verb = number("the step", fields[0], earliest, actionStepMax), fields[1]
	count, known := arity[a.verb]
	switch {
	case !known:
		return a, fmt.Errorf("unknown verb %.20q", a.verb)
	case len(fields)-3 != count:
		return a, fmt.Errorf("%s takes %d arguments", a.verb, count)
	case a.verb == "drop":
		a.a = number("the message", fields[2], 1, 1<<20)
	case count == 2:
		a.a, a.b = number("a node", fields[2], 1, nodes), number("a node", fields[3], 1, nodes)
	case count == 1:
		a.a = number("a node", fields[2], 1, nodes)
	}

	return a, err
}

// do performs an action. An action that does not apply to the current state has no effect.
func (s *simulation) do(a action) {
	switch a.verb {
	case "heal":
		clear(s.cut)
		s.note("All links work again.")
	case "cut":
		s.sever(raft.NodeID(a.a), raft.NodeID(a.b))
		s.note("The link between nodes %d and %d is cut.", a.a, a.b)
	case "drop":
		for i := range s.packets {
			if p := &s.packets[i]; p.id == a.a {
				p.lost = true
				s.note("The network drops %v from node %d to node %d.", p.Kind, p.From, p.To)
			}
		}
	default:
		s.doTo(s.node(raft.NodeID(a.a)), a.verb)
	}
}

func (s *simulation) doTo(n *node, verb string) {
	switch {
	case verb == "write":
		s.write(n)
	case verb == "timeout":
		s.timeOut(n)
	case verb == "crash" && n.Up():
		s.world.Crash(&n.Node, 0)
		n.flushing = 0
		s.note("Node %d crashes.", n.ID)
	case verb == "restart" && !n.Up():
		s.note("Node %d restarts from its disk.", n.ID)
		s.start(n)
	case verb == "slow" || verb == "fast":
		n.slow = verb == "slow"
		s.note("The disk of node %d is %s.", n.ID, verb)
	case verb == "isolate":
		for _, other := range s.nodes {
			s.sever(n.ID, other.ID)
		}
		s.note("Node %d is isolated.", n.ID)
	}
}

// sever cuts a link in both directions, and drops the messages in flight on it.
func (s *simulation) sever(a, b raft.NodeID) {
	if a == b {
		return
	}
	s.cut[between(a, b)] = true
	for i := range s.packets {
		p := &s.packets[i]
		p.lost = p.lost || s.cut[between(p.From, p.To)]
	}
}

func (s *simulation) write(n *node) {
	command := fmt.Sprintf("%c=%d", "xyz"[s.writes%3], s.writes+1)
	if !n.Up() || n.Core.Propose([]raft.Entry{{Data: []byte(command)}}) == 0 {
		s.note("Node %d is not the leader, so it does not accept the write.", n.ID)
		return
	}
	s.writes++
	s.note("A client sends %s to node %d.", command, n.ID)
	s.process(n)
}

// reconfigure makes the leader propose the same kind of membership change for several nodes at once.
func (s *simulation) reconfigure(kind raft.ChangeKind, ids ...raft.NodeID) {
	var changes []raft.Change
	for _, id := range ids {
		changes = append(changes, raft.Change{Kind: kind, ID: id})
	}
	leader := s.node(s.world.Leader().ID)
	if err := leader.Core.ChangeConfig(changes); err != nil {
		s.note("Node %d refuses: %v.", leader.ID, err)
		return
	}
	s.note("Node %d appends the configuration %v.", leader.ID, leader.Log.Configuration().Configuration)
	s.process(leader)
}
