package silence

import (
	"testing"
	"testing/synctest"
	"time"
)

// Watch closes a connection whose peer stops replying to keep-alive probes. It checks for replies Looks times per
// timeout.
//
// In this test, the round-trip time exceeds the timeout. The first reply is therefore late, but Watch must keep the
// connection open. When the replies later stop, Watch must close the connection after one timeout, without waiting for
// an extra round trip.
func TestWatchAllowsExtraRoundTripOnlyForFirstReply(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const timeout, roundTrip, lastReplyAt = 500 * time.Millisecond, 800 * time.Millisecond, 5 * time.Second
		start := time.Now()
		replyCount := func() uint64 {
			return uint64(max(0, min(time.Since(start), lastReplyAt)-roundTrip) / (timeout / Looks))
		}
		closedAt := make(chan time.Duration)
		defer Watch(timeout, roundTrip, Looks, replyCount, func() { closedAt <- time.Since(start) })()
		if closeTime := <-closedAt; closeTime < lastReplyAt || closeTime > lastReplyAt+timeout+timeout/Looks {
			t.Errorf("the connection was closed at %v, want it closed about one timeout (%v) after the last reply at %v",
				closeTime, timeout, lastReplyAt)
		}
	})
}
