package observe

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
)

func TestWallClockRestoresTheTimeBetweenSlices(t *testing.T) {
	const s = time.Second
	stitch := NewStitch([]hostwatch.Span{{From: s, To: 2 * s}, {From: 5 * s, To: 6 * s}, {From: 9 * s, To: 10 * s}})
	c := Clock{}.Next(s, time.Minute).Dated(2, Wall{Boot: time.Hour, Stitch: stitch})
	for _, host := range []time.Duration{s, 2*s - 1, 5 * s, 5500 * ms, 9 * s, 10 * s} {
		if got, want := c.UnixUs(stitch.At(host)), (time.Hour + host).Microseconds(); got != want {
			t.Errorf("at %v on the host's clock: got %d, want %d", host, got, want)
		}
	}
}
