package progress

import "testing"

// BenchmarkPipeline keeps a window of 64 messages full: one operation is one message sent and one acknowledged.
func BenchmarkPipeline(b *testing.B) {
	const window = 64
	p := New(0, window, 1<<20)
	p.Accepted(0) // leave the probe state
	sent := uint64(0)
	acked := uint64(0)
	b.ReportAllocs()
	for b.Loop() {
		for p.CanSend() {
			sent++
			p.Sent(sent, 128)
		}
		acked++
		if !p.Accepted(acked) {
			b.Fatalf("acknowledgement %d was treated as stale at match index %d", acked, p.Match)
		}
	}

	if p.State != Replicate || sent-acked >= window {
		b.Fatalf("got state %v, %d messages sent and %d acknowledged; want state Replicate and a free window slot", p.State,
			sent,
			acked)
	}
}
