package system

import (
	"slices"
	"sync/atomic"
)

// Turns chooses fault targets round-robin, for systems whose leader is unknown. The zero value starts with node 1.
type Turns struct{ taken atomic.Uint64 }

// Take returns the target of the next fault in a cluster of n nodes.
func (t *Turns) Take(n int) uint64 { return (t.taken.Add(1)-1)%uint64(n) + 1 }

// Mark returns a copy of seen in which the next fault target appears as the leader. A trial that waits for a new leader
// therefore waits until the next target is serving.
func (t *Turns) Mark(seen []Seen, n int) []Seen {
	seen = slices.Clone(seen)
	for i := range seen {
		seen[i].Leads, seen[i].Term = seen[i].Node == t.taken.Load()%uint64(n)+1, 0
	}
	return seen
}
