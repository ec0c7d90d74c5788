// Package network turns a study of transports over networks into one page: a map, by round trip and loss, of the ratio
// of QUIC's tail latency to TCP's, with confidence intervals.
//
//	DIR/cells/NAME/summary.json ... ──► Read ──► Study ──► Write ──► DIR/index.html
//	                                              └► Title       └─► DIR/figures/*.svg *.csv
//
// Smallest use:
//
//	page, err := network.Render("results/network")
//
// What holds:
//
//  1. The page is a pure function of the finished networks (L8). Those that are missing leave their cells empty.
//  2. Each stack is compared with the same reference, the TCP stack that most networks have. The run is the unit of
//     observation ([stat.EstimateRatio]).
//  3. A stack is called faster only if its interval excludes 1 after correction for the number of networks. Every other
//     comparison is called inconclusive, never equal.
//  4. A network that is stored as invalid is hatched, listed with its reason, and has no ratio. If no network is valid,
//     the page is stamped (L9).
package network
