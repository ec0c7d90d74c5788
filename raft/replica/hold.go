package replica

import "time"

// hold delays new requests until the replication or heartbeat round in flight completes, as Nagle's algorithm delays
// small segments. This produces larger batches under load, when CPU time is the bottleneck. No timer is needed, because
// the end of the round, the next request and the next tick each wake the event loop. See Options.HoldMax.
type hold struct {
	max time.Duration // maximum delay; 0 disables holding

	// Only one round is timed at a time. A round is identified by an increasing number: a log index or a read token.
	timing bool
	end    uint64
	began  time.Duration
	took   time.Duration // duration of the last timed round
}

// holdRequestsMin is the minimum number of requests in flight for new ones to be delayed. Below it, batching gains
// little.
const holdRequestsMin = 16

// begin starts timing the round with the given number, unless another round is being timed.
func (h *hold) begin(end uint64, now time.Duration) {
	if !h.timing {
		h.timing = true
		h.end = end
		h.began = now
	}
}

// reach records that all rounds up to the given number have completed.
func (h *hold) reach(number uint64, now time.Duration) {
	if h.timing && number >= h.end {
		h.timing = false
		h.took = now - h.began
	}
}

// shouldDelay reports whether new requests should be delayed. It reports false if rounds are slow, because a slow
// network or disk needs pipelining.
func (h *hold) shouldDelay(inFlight int, now time.Duration) bool {
	return inFlight >= holdRequestsMin && h.timing && h.took < h.max && now-h.began < h.max
}
