package sim

import (
	"bytes"
	"errors"
	"time"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// machine adapts the production in-memory state machine to simworld.Machine.
type machine struct{ *kv.Mem }

func newMachine() simworld.Machine { return machine{kv.NewMem()} }

// State returns the serialized state.
func (m machine) State() ([]byte, error) {
	view, err := m.Snapshot()
	if err != nil {
		return nil, err
	}
	var state []byte
	return state, errors.Join(view.Stream(func(b []byte) error {
		state = append(state, b...)
		return nil
	}), view.Close())
}

// Restore loads a state that State returned.
func (m machine) Restore(index raft.Index, state []byte) error {
	return m.Mem.Restore(index, bytes.NewReader(state))
}

// Hash returns the applied index and a hash of the state.
func (m machine) Hash() (raft.Index, string, error) {
	index, hash, err := m.Mem.Hash()
	return index, string(hash[:]), err
}

// work is the scheduling state of a server's state machine. The state machine persists lazily, so a crash rolls it
// back.
type work struct {
	busy      bool
	results   [][]byte
	persistAt time.Duration // time of the next persist
}

// startApply starts the state machine's next job.
func (w *world) startApply(n *node) {
	if n.machine.busy || len(n.Jobs) == 0 || (n.Jobs[0].Restore != nil && !n.CanRestore()) {
		return
	}
	n.machine.busy = true
	took := expDuration(w.serverRand, w.plan.applyMean)
	if w.healed {
		took = min(took, 50*time.Microsecond)
	}
	w.later(n, took, event{kind: eventApplied})
}

// applied completes a job of the state machine.
func (w *world) applied(n *node) {
	n.machine.busy = false
	job := simworld.Pop(&n.Jobs)
	if job.Restore != nil {
		w.restore(n, job.Restore)
	} else if !w.apply(n, job.Apply) {
		return
	}
	if !n.Up() {
		return
	}
	if n.machine.persistAt <= w.now {
		n.machine.persistAt = w.now + expDuration(w.serverRand, w.plan.persistMean)
		w.persistMachine(n)
	}

	n.Core.Applied(n.Applied)
	w.read(n)
	w.compact(n)
	if !n.Up() {
		return
	}

	w.turn(n)
	w.startApply(n)
}

// persistMachine makes the state durable.
func (w *world) persistMachine(n *node) {
	if w.MakeDurable(&n.Node) {
		w.cov.Persists++
	}
}

// apply applies entries and replies to the clients that wait for them.
func (w *world) apply(n *node, a raft.Apply) bool {
	span, may := w.ToApply(&n.Node, a)
	for may && len(span.Entries) > 0 {
		part := span
		if next := (part.Prev.Index/hashEvery + 1) * hashEvery; next < part.LastIndex() {
			part = raft.Span{Prev: part.Prev, Entries: part.Entries[:next-part.Prev.Index]}
		}
		w.applyPart(n, part)
		span = span.After(part.LastIndex())
	}
	return may
}

func (w *world) applyPart(n *node, span raft.Span) {
	m := &n.machine
	var results [][]byte
	if len(n.pending) > 0 {
		for len(m.results) < len(span.Entries) {
			m.results = append(m.results, nil)
		}
		results = m.results[:len(span.Entries)]
	}
	if !w.Apply(&n.Node, span, results) {
		return
	}

	w.cov.Applied += uint64(len(span.Entries))
	if n.Applied > n.Disk.Log.LastIndex() {
		w.cov.AppliedUnsynced++
	}
	if results != nil {
		w.answer(n, span, results)
	}

	clear(results)
	if n.Applied%hashEvery == 0 {
		w.Check.SameState(&n.Node)
	}
}

// answer replies to the clients that wait for entries in span. If the entry at a proposal's index has a different term,
// the proposal has definitely failed.
func (w *world) answer(n *node, span raft.Span, results [][]byte) {
	for i := range span.Entries {
		index := span.Prev.Index + raft.Index(i) + 1
		p, ok := n.pending[index]
		if !ok {
			continue
		}
		delete(n.pending, index)
		if p.term != span.Entries[i].Term {
			w.reply(n, p.op, p.attempt, answer{definite: true})
			continue
		}
		w.Check.Acknowledges(&n.Node, index)
		w.reply(n, p.op, p.attempt, answer{ok: true, result: results[i]})
	}
}

// hashEvery is the interval, in entries, at which the states of all servers are compared.
const hashEvery = 512
