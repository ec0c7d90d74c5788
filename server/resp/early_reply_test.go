package resp

import (
	"bufio"
	"testing"
	"testing/synctest"
)

// A handler may build the reply to a read early, before a later write takes effect. Call.Reserve requests memory for
// such a reply, and Call.Charge records memory that is already in use. Both amounts count toward the in-flight limits
// until the reply is sent.
func TestReservedReplyMemoryIsHeldUntilReplyIsSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newBatchHandler()
		s, c := startOnPipe(t, h, Options{InflightBytesMax: 100_000, InflightBytesAllMax: 150_000})
		secondConn := dialPipe(t, s)
		initialAvailable := s.ReplyBytesAvailable()
		checkMemory := func(stage string, wantCharged, wantInflight int) {
			t.Helper()
			synctest.Wait()
			chargedBytes := initialAvailable - s.ReplyBytesAvailable()
			inflightBytes := int(s.InflightBytes())
			if chargedBytes != wantCharged || inflightBytes/1000 != wantInflight/1000 { // the requests add a few bytes
				t.Errorf("%s: got %d bytes charged for replies and %d bytes in flight, want %d and %d", stage, chargedBytes,
					inflightBytes, wantCharged, wantInflight)
			}
		}

		send(t, c, "R a\n")
		firstBatch := <-h.startedBatches
		send(t, secondConn, "R b\n")
		secondBatch := <-h.startedBatches
		if firstBatch.call.Reserve(110_000) || !firstBatch.call.Reserve(90_000) || secondBatch.call.Reserve(90_000) {
			t.Error(
				"want Reserve to fail above the per-connection limit, succeed within both limits, and fail above the shared limit")
		}

		checkMemory("after Reserve", 0, 90_000)
		firstBatch.call.Charge(20_000)
		checkMemory("after Charge", 20_000, 110_000)
		firstBatch.call.Complete(0)
		expect(t, bufio.NewReader(c), "+a")
		checkMemory("after the reply was sent", 0, 0)
		firstBatch.call.Reserve(10_000)
		firstBatch.call.Charge(10_000)
		checkMemory("after Reserve and Charge on a finished call", 0, 0)
	})
}
