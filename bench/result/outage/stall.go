package outage

import "time"

// Reaction is how long a system may take to react to a fault, once it serves clients again. It outlasts timers of one
// second, which are common in Raft libraries and their clients.
const Reaction = 1500 * time.Millisecond

// stallMax is the length from which a gap always counts as an outage. It could be an election that no node reported.
const stallMax = time.Second

// Quiet is the part of a trial in which its fault is active, but nothing changes: the system has reacted to the fault,
// and the healing has not begun. The zero value is empty.
type Quiet struct{ From, To time.Duration }

// QuietBetween returns the quiet period of a system that served clients at one time, and was healed at another.
func QuietBetween(served, healed time.Duration) Quiet {
	return Quiet{From: served + Reaction, To: healed}
}

// IsStall reports whether the gap between two acknowledgements is a stall, which does not count as the fault's outage.
func (q Quiet) IsStall(from, to time.Duration) bool {
	return from >= q.From && to < q.To && to-from < stallMax
}
