package resp

import (
	"bufio"
	"testing"
	"testing/synctest"
)

// A handler may build the reply to a read early, before a later write takes effect. The memory that it takes with
// Call.Reserve and Call.Charge counts toward the in-flight limits until the reply is sent.
func TestReservedReplyMemoryIsHeldUntilReplyIsSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newBatchHandler()
		s, c := startOnPipe(t, h, Options{InflightBytesMax: 100_000, InflightBytesAllMax: 150_000})
		other := dialPipe(t, s)
		total := s.ReplyBytesAvailable()
		check := func(when string, wantBuilt, wantInflight int) {
			t.Helper()
			synctest.Wait()
			built, inflight := total-s.ReplyBytesAvailable(), int(s.InflightBytes())
			if built != wantBuilt || inflight/1000 != wantInflight/1000 { // the requests add a few bytes
				t.Errorf("%s: got %d bytes charged for replies and %d bytes in flight, want %d and %d", when, built, inflight,
					wantBuilt, wantInflight)
			}
		}
		send(t, c, "R a\n")
		first := <-h.started
		send(t, other, "R b\n")
		second := <-h.started
		if first.call.Reserve(110_000) || !first.call.Reserve(90_000) || second.call.Reserve(90_000) {
			t.Error(
				"want Reserve to fail above the per-connection limit, succeed within both limits, and fail above the shared limit")
		}
		check("after Reserve", 0, 90_000)
		first.call.Charge(20_000)
		check("after Charge", 20_000, 110_000)
		first.call.Complete(0)
		expect(t, bufio.NewReader(c), "+a")
		check("after the reply was sent", 0, 0)
		first.call.Reserve(10_000)
		first.call.Charge(10_000)
		check("after Reserve and Charge on a finished call", 0, 0)
	})
}
