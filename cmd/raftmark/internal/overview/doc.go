// Package overview runs the scenarios of raftmark bench overview, which are called parts, in sequence. It derives the
// rate of the last part from the result of the saturation search:
//
//	latency ─► batching-pipelining ─► standard ─► throughput ─► failover-loaded
//
// The heavy loads come last, because deleting their data can stall the disk.
//
// Package bench/analysis/overview reads the results, and package reports renders their page.
package overview
