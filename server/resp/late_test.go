package resp

import (
	"bufio"
	"strings"
	"testing"
	"testing/synctest"
)

// earlyBatcher is a batcher whose reads have Call.BuildsEarly.
type earlyBatcher struct{ batcher }

func (h earlyBatcher) Serve(c *Conn, args [][]byte) {
	h.batcher.Serve(c, args)
	c.open.BuildsEarly = c.open.ReadOnly
}

// A write reserves the estimated size of the replies to the reads before it, and waits if they do not fit.
func TestWriteReservesRepliesOfEarlierReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newBatcher()
		_, c := startOnPipe(t, earlyBatcher{h}, Options{InflightBytesMax: 1000})
		r := bufio.NewReader(c)
		key := strings.Repeat("k", 200)
		send(t, c, "R "+key+"\n")
		h.want(t, key)()
		expect(t, r, "+"+key)

		send(t, c, "R a\nR b\nR c\nR d\nR e\nW x\n")
		h.want(t, "abcde")()
		expect(t, r, "+a", "+b", "+c", "+d", "+e")
		h.want(t, "x")()
		expect(t, r, "+x")

		send(t, c, "R a\nR b\nW x\n")
		h.want(t, "ab x")()
		expect(t, r, "+a", "+b", "+x")
	})
}

func TestChargeCountsUntilRepliesAreSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const charged = 100_000
		h := newBatcher()
		s, c := startOnPipe(t, earlyBatcher{h}, Options{})
		total := s.ReplyBytesAvailable()
		check := func(when string, want int) {
			t.Helper()
			synctest.Wait()
			built, inflight := total-s.ReplyBytesAvailable(), int(s.InflightBytes())
			if built != want || inflight/1000 != want/1000 {
				t.Errorf("%s: %d bytes built and %d in flight, want %d", when, built, inflight, want)
			}
		}
		send(t, c, "R a\n")
		b := <-h.started
		b.call.Charge(charged)
		check("before the reply", charged)
		b.call.Complete(0)
		expect(t, bufio.NewReader(c), "+a")
		check("after the reply", 0)
		b.call.Charge(charged)
		check("after a late charge", 0)
	})
}
