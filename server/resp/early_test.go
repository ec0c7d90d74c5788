package resp

import (
	"bufio"
	"testing"
	"testing/synctest"
)

func TestEarlyRepliesCountUntilSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newBatcher()
		s, c := startOnPipe(t, h, Options{InflightBytesMax: 100_000, InflightBytesAllMax: 150_000})
		other := dialPipe(t, s)
		total := s.ReplyBytesAvailable()
		check := func(when string, wantBuilt, wantInflight int) {
			t.Helper()
			synctest.Wait()
			built, inflight := total-s.ReplyBytesAvailable(), int(s.InflightBytes())
			if built != wantBuilt || inflight/1000 != wantInflight/1000 { // the requests add a few bytes
				t.Errorf("%s: %d bytes built and %d in flight, want %d and %d", when, built, inflight, wantBuilt, wantInflight)
			}
		}
		send(t, c, "R a\n")
		first := <-h.started
		send(t, other, "R b\n")
		second := <-h.started
		if first.call.Reserve(110_000) || !first.call.Reserve(90_000) || second.call.Reserve(90_000) {
			t.Error("want only the reservation to succeed that fits both the connection's limit and the shared one")
		}
		check("after the reservation", 0, 90_000)
		first.call.Charge(20_000)
		check("after the charge", 20_000, 110_000)
		first.call.Complete(0)
		expect(t, bufio.NewReader(c), "+a")
		check("after the reply", 0, 0)
		first.call.Reserve(10_000)
		first.call.Charge(10_000)
		check("after late calls", 0, 0)
	})
}
