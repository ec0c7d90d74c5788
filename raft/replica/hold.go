package replica

import "time"

// hold makes batches larger under load, where CPU time is scarcer than round trips: new requests wait for the round in
// flight, like small segments in Nagle's algorithm. It needs no timer, because the end of the round, the next request
// and the next tick each wake the loop. See Options.HoldMax.
type hold struct {
	max time.Duration // 0: never hold

	// One round at a time is timed. Rounds are identified by a growing number: a log index, or a read token.
	timing bool
	end    uint64
	began  time.Duration
	took   time.Duration // duration of the last timed round
}

// holdRequestsMin is how many requests must be in flight before others wait. With fewer, a batch would gain little.
const holdRequestsMin = 16

// begin notes that the round that ends with the given number has begun.
func (h *hold) begin(end uint64, now time.Duration) {
	if !h.timing {
		h.timing, h.end, h.began = true, end, now
	}
}

// reach notes that all rounds up to the given number have ended.
func (h *hold) reach(number uint64, now time.Duration) {
	if h.timing && number >= h.end {
		h.timing, h.took = false, now-h.began
	}
}

// holds reports whether new requests wait. They do not if rounds are slow: a slow network or disk needs pipelining.
func (h *hold) holds(underWay int, now time.Duration) bool {
	return underWay >= holdRequestsMin && h.timing && h.took < h.max && now-h.began < h.max
}
