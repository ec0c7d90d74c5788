package loadgen

import "time"

// ClosedWork counts the successful operations of a closed loop in the window [From, To), for its throughput. Each
// counts by the share of its duration that lies in the window. A count of replies would be off by up to one per client,
// because clients that start together get their replies in waves.
//
// The first operations of the clients start at once, and so find a shorter queue than later ones. Each of them is
// spread over at least the mean duration of the later ones, up to its reply. Otherwise, a window that begins before
// they end would overstate the throughput of a server that queues.
//
// A ClosedWork is not safe for concurrent use.
type ClosedWork struct {
	From, To time.Duration

	first      []interval // the operations that started before any reply
	firstReply time.Duration

	later          float64 // the number of all other operations
	laterNs        float64 // their total duration
	within, beyond float64 // their shares in and after the window
}

type interval struct{ start, end time.Duration }

// Add counts a successful operation. Pass all of them, including those of the warm-up and of the drain, in the order of
// their starts or of their ends.
func (w *ClosedWork) Add(start, end time.Duration) {
	op := interval{start, end}
	if len(w.first) == 0 || end < w.firstReply {
		w.firstReply = end
	}
	if len(w.first) == 0 || start < w.firstReply {
		w.first = append(w.first, op)
		return
	}

	w.later++
	w.laterNs += float64(end - start)
	w.within += op.shareIn(w.From, w.To)
	w.beyond += op.shareIn(w.To, Forever)
}

// Operations returns the number of operations in the window, and the number after it.
func (w *ClosedWork) Operations() (within, beyond float64) {
	within, beyond = w.within, w.beyond
	mean := time.Duration(w.laterNs / max(1, w.later))
	for _, op := range w.first {
		op.start = min(op.start, op.end-mean)
		within += op.shareIn(w.From, w.To)
		beyond += op.shareIn(w.To, Forever)
	}
	return within, beyond
}

// shareIn returns the share of the interval that lies in [from, to).
func (i interval) shareIn(from, to time.Duration) float64 {
	switch {
	case i.end < from || i.start >= to:
		return 0
	case i.start >= from && i.end <= to:
		return 1
	}
	return float64(min(i.end, to)-max(i.start, from)) / float64(i.end-i.start)
}
