package system

import (
	"slices"
	"sync/atomic"
)

// Turns chooses the targets of faults in a system whose leader is unknown: each node in turn. The zero value starts
// with node 1.
type Turns struct{ taken atomic.Uint64 }

// Take returns the target of the next fault in a cluster of n nodes.
func (t *Turns) Take(n int) uint64 { return (t.taken.Add(1)-1)%uint64(n) + 1 }

// Mark sets Leads for the target of the next fault, if that node serves. A trial waits for a serving node other than
// its target to be marked, as it waits for a new leader.
func (t *Turns) Mark(seen []Seen, n int) []Seen {
	seen = slices.Clone(seen)
	for i := range seen {
		seen[i].Leads, seen[i].Term = seen[i].Node == t.taken.Load()%uint64(n)+1, 0
	}
	return seen
}
