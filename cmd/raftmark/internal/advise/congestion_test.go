package advise

import (
	"math"
	"strings"
	"testing"
)

// The rates are closed-loop capacities in the network lab, in writes of 1 KiB per second.
func TestLossLimitsMatchNetworkLab(t *testing.T) {
	for _, c := range []struct {
		network     Network
		cubic, quic float64
	}{
		{Network{RoundTrip: 50 * ms, Loss: 0.001}, 1345, 1532},
		{Network{RoundTrip: 150 * ms, Loss: 0.001}, 523, 544},
		{Network{RoundTrip: 10 * ms, Loss: 0.01}, 1414, 2000}, // QUIC barely carried the offered 2,000
		{Network{RoundTrip: 50 * ms, Loss: 0.01}, 285, 420},
		{Network{RoundTrip: 150 * ms, Loss: 0.01}, 113, 169},
	} {
		cubic, quic := c.network.lossLimits()
		cubic = cubic / 1024
		quic = quic / 1024
		if math.Abs(cubic/c.cubic-1) > 0.25 || math.Abs(quic/c.quic-1) > 0.25 {
			t.Errorf("%+v: got %.0f writes per second with CUBIC and %.0f with QUIC, want them within 25%%", c, cubic, quic)
		}
	}
}

func TestAdviceNamesCongestionWindowOnlyIfItIsTheLimit(t *testing.T) {
	for _, c := range []struct {
		network      Network
		want, unwant string
	}{
		{Network{RoundTrip: 50 * ms, Loss: 0.01}, "about 0.35 MB/s over TCP or TLS with CUBIC, and 0.47 MB/s", "168 MB/s"},
		{Network{RoundTrip: 50 * ms, Loss: 0.01}, "set congestion: bbr", "inflight_bytes_max"},
		{Network{RoundTrip: 50 * ms, Loss: 0.01, Bandwidth: 1e9}, "only after that, set raft.inflight_bytes_max", "168"},
		{Network{RoundTrip: 50 * ms}, "168 MB/s", "congestion"},
		{Network{RoundTrip: 50 * ms, Loss: 0.01, Bandwidth: 1e5}, "keep the default", "congestion"},
	} {
		got := Answer{Options: Options{Network: c.network}}.window()
		if !strings.Contains(got, c.want) || strings.Contains(got, c.unwant) {
			t.Errorf("%+v: got %q, want %q without %q", c.network, got, c.want, c.unwant)
		}
	}
}
