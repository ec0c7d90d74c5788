// Package overview runs the scenarios of raftmark bench overview, which are called parts, in sequence. It derives the
// rate of the last part from the result of the saturation search:
//
//	standard ─► throughput ─► batching-pipelining ─► failover-loaded
//	                 └──────── 70% of the sustained rate ────┘
//
// Package internal/analysis/overview reads the results, and package reports renders their page.
package overview
