package advise

import (
	"fmt"
	"math"
)

// Payload bytes per packet on a path with an MTU of 1500.
const tcpPacketBytes, quicPacketBytes = 1448, 1400

// lossLimits returns the bytes per second that the congestion window allows under random packet loss, for TCP with
// CUBIC and for QUIC. Both are infinite without loss.
//
// A sender that adds one packet per round trip, and keeps the fraction beta of its window after a loss, has a mean
// window of sqrt((1+beta) / (2*(1-beta)*loss)) packets. quic-go's NewReno has a beta of 0.7. CUBIC gets at least as
// much as a beta of 0.5, and more on a long link with rare losses (RFC 9438 §5).
func (n Network) lossLimits() (cubic, quic float64) {
	roundTrip := n.RoundTrip.Seconds()
	reno := func(beta float64) float64 { return math.Sqrt((1 + beta) / (2 * (1 - beta) * n.Loss)) }
	packets := max(reno(0.5), 1.054*math.Pow(roundTrip/n.Loss, 0.75))
	return packets * tcpPacketBytes / roundTrip, reno(0.7) * quicPacketBytes / roundTrip
}

// congestion returns the advice on the congestion window, or "" if the link or the in-flight window limits the rate
// first.
func (n Network) congestion() string {
	cubic, quic := n.lossLimits()
	limit := float64(n.Bandwidth)
	if limit == 0 {
		limit = windowBytes / n.RoundTrip.Seconds()
	}
	if min(cubic, quic) >= limit {
		return ""
	}
	return fmt.Sprintf("Congestion: packet loss keeps the congestion window small. Each follower can receive about %s "+
		"over TCP or TLS with CUBIC, and %s over QUIC. For a higher write rate, set congestion: bbr with the transport tcp "+
		"or tls on Linux. QUIC with quic_fec: true also avoids most retransmissions, "+
		"with bandwidth for at least twice the load.",
		megabytes(min(cubic, limit)), megabytes(min(quic, limit)))
}

// megabytes formats an estimated rate, with two significant digits below 100 MB/s.
func megabytes(perSecond float64) string {
	if perSecond >= 99.5e6 {
		return fmt.Sprintf("%.0f MB/s", perSecond/1e6)
	}
	return fmt.Sprintf("%.2g MB/s", perSecond/1e6)
}
