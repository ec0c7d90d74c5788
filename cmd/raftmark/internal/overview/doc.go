// Package overview runs the scenarios of raftmark bench overview, which are called parts, in sequence. The throughput
// of the part sustained sets the rates of the open loops that follow it:
//
//	latency ─► batching-pipelining ─► standard ─► sustained ─► capacity ─► failover-loaded
//
// The heavy loads come last, because deleting their data can stall the disk.
//
// If the user's file describes a network, the overview is that of a deployment. The first part chooses the transport
// of the others, and [Advice] gives all of them their election timeouts and priorities:
//
//	latency ─► standard ─► regions ─► region-loss
//
// Package bench/analysis/overview reads the results, and package reports renders their page.
package overview
