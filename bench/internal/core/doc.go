// Package core is the experiment that measures a replicated log without network clients. All nodes run in this process,
// and commands are proposed directly. The same loops can measure other systems.
//
//	System ──► closed loop: n proposers, each with one command in flight ──► throughput, costs
//	       ──► open loop: commands at a constant rate ──► response time
//	       ──► stops: the leader is killed under an open loop ──► outage
//
// A point is the measurement at one concurrency level or rate. If one system cannot sustain a rate, only its point gets
// a warning. If no system can sustain that rate, the result is invalid.
package core
