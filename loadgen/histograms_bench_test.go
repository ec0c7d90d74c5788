package loadgen

import (
	"testing"
	"time"
)

// BenchmarkRecord measures the cost of recording one successful operation.
func BenchmarkRecord(b *testing.B) {
	h := NewHistograms()
	op := Op{Outcome: OK, Attempts: 1}
	b.ReportAllocs()
	for b.Loop() {
		op.Intended += 100 * time.Microsecond
		op.Dispatched = op.Intended
		op.Sent = op.Intended + 10*time.Microsecond
		op.Done = op.Sent + time.Duration(op.Seq%5000)*time.Microsecond
		op.Seq++
		h.Record(&op)
	}
	if got := h.stats.OK; got != int64(op.Seq) {
		b.Fatalf("recorded %d of %d operations", got, op.Seq)
	}
}
