package exchange_test

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/exchange"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/transport/faults"
	"github.com/raftmark/raftmark/transport/transportkind"
)

func TestLocalRoundTripsOfEachTransport(t *testing.T) {
	for _, transport := range transportkind.Networked() {
		poll.Longer(t, "six round trips per lane over "+transport, 50*ms, func(duration time.Duration) bool {
			roundTrips, err := exchange.MeasureLocal(t.Context(), exchange.LocalOptions{
				Dir:       t.TempDir(),
				Transport: transport,
				SizeBytes: 128,
				Warmup:    5 * ms,
				Duration:  duration,
			})
			if err != nil {
				t.Fatal(err)
			}
			return roundTrips.Append.TotalCount() >= 6 && roundTrips.Heartbeat.TotalCount() >= 6 // enough for a median
		})
	}
}

// MeasureLocal applies the configured link delay in each direction, so a round trip includes it twice.
func TestLocalRoundTripsIncludeLinkDelay(t *testing.T) {
	const delay = 5 * ms
	roundTrips, err := exchange.MeasureLocal(t.Context(), exchange.LocalOptions{
		Transport: "tcp",
		SizeBytes: 128,
		Duration:  100 * ms,
		Links:     []faults.Rule{{Name: "arm", Direction: faults.Out, Action: faults.Delay, Delay: faults.Duration(delay)}},
	})
	if err != nil {
		t.Fatal(err)
	}

	for lane, roundTripMinNs := range map[string]int64{
		"append":    roundTrips.Append.Min(),
		"heartbeat": roundTrips.Heartbeat.Min(),
	} {
		// Allow for the histogram's 3-digit precision.
		if roundTripMin := time.Duration(roundTripMinNs); roundTripMin < 2*delay-delay/50 {
			t.Errorf("%s: got a minimum round trip of %v, want at least twice the link delay of %v", lane, roundTripMin, delay)
		}
	}
}

func TestMeasureLocalRejectsInvalidOptions(t *testing.T) {
	for _, o := range []exchange.LocalOptions{
		{Dir: t.TempDir(), Transport: "mem", Duration: ms}, {Transport: "quic", Duration: ms}, {Transport: "tcp"},
	} {
		if _, err := exchange.MeasureLocal(t.Context(), o); err == nil {
			t.Errorf("%+v: got no error", o)
		}
	}
}
