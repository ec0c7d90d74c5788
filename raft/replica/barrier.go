package replica

import "github.com/raftmark/raftmark/raft"

// Barrier is work that must see the state machine at the position of a [Proposal] in the log: after all earlier
// entries, and before the proposal's own. A read that arrived before the proposal was submitted is linearizable at that
// position, as if it had its own entry there. Several proposals may share a Barrier.
//
// Both methods are called on the goroutine that applies entries, so they delay all later commands.
type Barrier interface {
	// Pending reports whether Run still has work to do. If not, the entries are applied in one batch.
	Pending() bool
	// Run does the work. The state machine does not change until it returns.
	Run()
}

// applySpan passes span to the state machine, and splits it before each waiting proposal with a pending barrier.
func (a *applier) applySpan(span raft.Span, results [][]byte, waiting []*Proposal) error {
	for _, p := range waiting {
		if p.ID.Index > span.LastIndex() {
			break
		}
		if p.Barrier == nil || !p.Barrier.Pending() {
			continue
		}
		if n := p.ID.Index - span.Prev.Index - 1; n > 0 {
			if err := a.machine.Apply(raft.Span{Prev: span.Prev, Entries: span.Entries[:n]}, results[:n]); err != nil {
				return err
			}
			span = span.After(p.ID.Index - 1)
			results = results[n:]
		}
		p.Barrier.Run()
	}

	return a.machine.Apply(span, results)
}
