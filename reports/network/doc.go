// Package network renders a study that compares transports over a grid of emulated networks. Its main chart names the
// stack to use for each round-trip time, packet loss and load.
//
//	page, err := network.Render("results/network") // reads cells/*/, writes index.html and figures/
//
// A network is one combination of round-trip time and packet loss. A stack is one transport configuration, such as TLS
// over TCP with BBR. The stack to use is the simplest one that carries the load, and whose p99 is shown to be at most
// 1.5 times that of every other. An overloaded stack is a result. An invalid one is listed with the reason, and leaves
// the choice undecided. The page depends only on the measurements that have finished.
//
// Studies of releases up to dd7037bf have one load per network and no capacity. Their page is a heat map of QUIC's tail
// latency relative to a reference, the TCP stack that was measured in the most networks, by the test described in
// package reports/versus. A difference must survive a correction for all networks or, with a budget, within its
// network. An invalid network is hatched, and excluded from all comparisons. That code is in legacy_*.go.
// A current study uses it only to write the data file of that heat map.
//
// If no network is valid, the page is marked INVALID.
package network
