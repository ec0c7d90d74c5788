package sim

import (
	"bytes"
	"errors"
	"time"

	"github.com/raftmark/raftmark/internal/node/simworld"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
)

// machine is the state machine of the product, in memory.
type machine struct{ *kv.Mem }

func newMachine() simworld.Machine { return machine{kv.NewMem()} }

// State returns a stream of the whole state.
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

// Restore reads what State has written.
func (m machine) Restore(index raft.Index, state []byte) error {
	return m.Mem.Restore(index, bytes.NewReader(state))
}

// Hash returns the index of the state, and a sum over it.
func (m machine) Hash() (raft.Index, string, error) {
	index, hash, err := m.Mem.Hash()
	return index, string(hash[:]), err
}

// work is what a server's state machine is doing. It becomes durable lazily, and so comes back older than it was.
type work struct {
	busy      bool
	results   [][]byte
	persistAt time.Duration // when it becomes durable next
}

// startApply gives the machine its next job.
func (w *world) startApply(n *node) {
	if n.machine.busy || len(n.Jobs) == 0 || n.Jobs[0].Restore != nil && !n.CanRestore() {
		return
	}
	n.machine.busy = true
	took := expDuration(w.serverRand, w.plan.applyMean)
	if w.healed {
		took = min(took, 50*time.Microsecond)
	}
	w.later(n, took, event{kind: eventApplied})
}

// applied ends a job of the machine.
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

// apply gives entries to the machine, and answers who waits for them.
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

// answer tells the clients that wait for entries what became of them. An entry of another term in the place of a
// proposal says that the proposal is in no log that counts, for ever.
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

// hashEvery is how many entries lie between the points where the states of all servers are compared.
const hashEvery = 512
