package sim

import (
	"fmt"
	"strings"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// Violation is a broken invariant.
type Violation = simworld.Violation

// Result is the result of one run.
type Result struct {
	Options   Options
	Hash      uint64     // hash of all events, in order
	Violation *Violation // nil if the run passed
	Coverage  Coverage
	// Tail holds the last trace lines of a failed run.
	Tail []string
}

// Run executes one simulation. The same options give the same result. It returns an error only if they are invalid.
func Run(o Options) (Result, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return Result{}, fmt.Errorf("configure the simulation: %w", err)
	}
	w := newWorld(o, drawPlan(o))
	w.guarded(w.runPhases)
	return w.result(o), nil
}

func (w *world) result(o Options) Result {
	w.cov.Simulated, w.cov.Checks, w.cov.Committed = w.now, w.Check.Checked, uint64(w.Check.Committed())
	return Result{Options: o, Hash: w.hash, Violation: w.Check.Violation, Coverage: w.cov}
}

// runPhases runs the fault phase, the recovery phase and the final checks.
func (w *world) runPhases() {
	for _, n := range w.nodes {
		w.start(n)
	}
	w.nextArrival()
	w.startFaults()
	w.runUntil(w.plan.duration)
	if w.Check.Violation != nil {
		return
	}
	w.heal()
	if w.recovers() {
		w.settle()
	}
}

// heal ends all faults.
func (w *world) heal() {
	w.Tracef("all faults end")
	w.Events.Note(raft.None, "all faults end")
	w.healed = true
	for _, row := range w.net.links {
		for _, l := range row {
			l.blocked = 0
			l.clogged = 0
		}
	}
	for _, n := range w.nodes {
		n.disk.failing = false
		n.setRate(w.now, 1)
		w.start(n)
	}
}

// electionTimeout returns the maximum election timeout of any server.
func (w *world) electionTimeout() time.Duration {
	ticks := w.config.ElectionTicksMax
	for _, n := range w.nodes {
		ticks = max(ticks, n.settings.electionMax, n.quiet)
	}
	return time.Duration(ticks) * w.plan.tick * w.priorityLevels()
}

// priorityLevels returns the number of distinct priorities. A server skips one election timeout per higher priority.
func (w *world) priorityLevels() time.Duration {
	used := [256]bool{}
	count := time.Duration(0)
	for _, m := range w.membersNow().Members {
		if !used[m.Priority] {
			used[m.Priority] = true
			count++
		}
	}
	return max(1, count)
}

// recovers checks liveness after all faults have ended: a leader must commit an entry of its term within 10 election
// timeouts, and all clients must get a reply within 20 election timeouts.
func (w *world) recovers() bool {
	timeout := w.electionTimeout()
	if !w.await("a leader that has committed in its term", 10*timeout+w.backlog(), func() bool {
		l := w.leader()
		return l != nil && l.Core.TermCommitted()
	}) {
		return false
	}
	w.runUntil(w.now + timeout)
	w.clients.ended = true
	return w.await("an answer to each client", 20*timeout+8*attemptTimeout+w.backlog(), func() bool {
		return w.clients.open == 0
	})
}

// backlog returns a generous bound on the time that the slowest server needs to catch up, one message at a time.
func (w *world) backlog() time.Duration {
	least := w.Check.Committed()
	most := w.Check.Committed()
	for _, n := range w.nodes {
		if w.isMember(n) {
			most = max(most, n.Disk.Log.LastIndex())
			least = min(least, n.Disk.Log.LastIndex(), n.Applied)
		}
	}
	return time.Duration(most-least) * 4 * (w.plan.disk.syncMin + w.plan.applyMean + 4*time.Millisecond)
}

// await advances time until done returns true. It reports a violation if that takes longer than atMost.
func (w *world) await(what string, atMost time.Duration, done func() bool) bool {
	end := w.now + atMost
	for w.Check.Violation == nil {
		if done() {
			return true
		}
		if w.now >= end {
			w.Check.Breach(simworld.RuleLiveness, "no %s within %v: %s", what, atMost, w.state())
			return false
		}
		w.runUntil(w.now + w.plan.tick)
	}
	return false
}

// settle waits for all members to converge, and checks the client history.
func (w *world) settle() {
	if !w.await("agreement of all members", 20*w.electionTimeout()+w.backlog(), w.converged) {
		return
	}

	for _, n := range w.nodes {
		if w.isMember(n) {
			w.Check.SameState(&n.Node)
		}
	}

	w.await("an answer to each read", 20*w.electionTimeout(), func() bool {
		for _, n := range w.nodes {
			if n.Up() && len(n.reads.asked) > 0 {
				return false
			}
		}
		return true
	})

	if r, err := checkHistory(w.clients.ops); err != nil {
		w.Check.Breach(r, "%v", err)
	}
}

// isMember reports whether a server is in the latest committed configuration and is not permanently gone.
func (w *world) isMember(n *node) bool {
	if n.gone {
		return false
	}
	_, is := w.membersNow().Member(n.ID)
	return is
}

// converged reports whether all members have the same log and have applied it.
func (w *world) converged() bool {
	l := w.leader()
	if l == nil {
		return false
	}
	last := l.Log.Last()
	for _, n := range w.nodes {
		if !w.isMember(n) {
			continue
		}
		if !n.Up() || n.Disk.Log.Last() != last || n.Core.CommitIndex() != last.Index || n.Applied != last.Index {
			return false
		}
	}
	return last.Index == w.Check.Committed()
}

// state describes all servers in one line.
func (w *world) state() string {
	var text strings.Builder
	for _, n := range w.nodes {
		switch {
		case n.gone:
			fmt.Fprintf(&text, "%d gone; ", n.ID)
		case !n.Up():
			fmt.Fprintf(&text, "%d down; ", n.ID)
		default:
			c := n.Core
			fmt.Fprintf(&text, "%d %v term %d commit %d last %v durable %v applied %d; ", n.ID, c.Role(), c.Term(),
				c.CommitIndex(), n.Log.Last(), n.Disk.Log.Last(), n.Applied)
			if c.Role() == raft.Leader {
				fmt.Fprintf(&text, "%+v; ", c.Status().Peers)
			}
		}
	}

	return text.String() + fmt.Sprintf("%d operations open", w.clients.open)
}
