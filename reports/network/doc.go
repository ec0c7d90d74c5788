// Package network renders a study that compares transports over a grid of emulated networks. Its main chart is a heat
// map of QUIC's tail latency relative to TCP's, by round-trip time and packet loss.
//
//	page, err := network.Render("results/network") // reads cells/*/, writes index.html and figures/
//
// A network is one combination of round-trip time and packet loss. A stack is one transport configuration, such as TLS
// over TCP with BBR.
//
// The page depends only on the networks whose measurement has finished. Each stack is compared with a reference, the
// TCP stack that was measured in the most networks, using the test described in package reports/versus. Confidence
// intervals are corrected for the number of networks or, with a budget, within each network. An overloaded stack is a
// result. An invalid network is hatched in the chart, listed with the reason, and excluded from all comparisons. If no
// network is valid, the page is marked INVALID.
package network
