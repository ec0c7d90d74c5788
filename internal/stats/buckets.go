package stats

import (
	"encoding/binary"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Buckets holds the counts of a histogram in a few bytes per non-empty bucket, so that each of many runs can keep its
// own. It is a sequence of two varints: the distance of a bucket's value from the previous one, and its count.
type Buckets []byte

// BucketsOf returns the counts of h.
func BucketsOf(h *hdrhistogram.Histogram) (b Buckets) {
	var previous int64
	for _, bar := range h.Distribution() {
		if bar.Count > 0 {
			b = binary.AppendUvarint(b, uint64(bar.From-previous))
			b = binary.AppendUvarint(b, uint64(bar.Count))
			previous = bar.From
		}
	}
	return b
}

// AddTo adds the counts to h, which must have the range and precision of the histogram that they came from.
func (b Buckets) AddTo(h *hdrhistogram.Histogram) {
	next := func() int64 {
		n, size := binary.Uvarint(b)
		b = b[max(size, min(1, len(b))):] // corrupt data must not stop the loop from advancing
		return int64(n)
	}

	for value := int64(0); len(b) > 0; {
		value += next()
		_ = h.RecordValues(value, next()) // the value is within the range
	}
}
