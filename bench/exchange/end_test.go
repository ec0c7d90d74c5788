package exchange

import (
	"testing"

	"github.com/raftmark/raftmark/transport"
)

func TestNoFrameRepeatsAPayload(t *testing.T) {
	frameBytes := transport.Options{}.WithDefaults().BatchBytesMax
	for _, size := range []int{256, 4 << 10, 60 << 10} {
		distinct := map[string]bool{}
		for _, span := range spansOf(size) {
			distinct[string(span.Encoded)] = true
		}
		const messageOverhead = 100 // a sender counts more than this per message when it fills a frame
		if perFrame := frameBytes / (size + messageOverhead); len(distinct) < perFrame {
			t.Errorf("%d B: got %d different payloads, want one for each of the %d messages of a frame",
				size, len(distinct), perFrame)
		}
	}
}
