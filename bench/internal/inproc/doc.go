// Package inproc benchmarks a replicated log without network clients. All nodes run in this process, and commands are
// proposed directly. Any implementation of [System] can be measured.
//
//	System ──► closed loop: n proposers, each with one command in flight ──► throughput, CPU time, allocations
//	       ──► open loop: commands at a constant rate ──► response time
//	       ──► failover trials: the leader is killed under an open loop ──► outage
//
// If a system cannot sustain an open-loop rate, its measurement at that rate gets a warning. If no system can sustain
// the rate, the result reports overload, unless a run was invalid for another reason.
package inproc
