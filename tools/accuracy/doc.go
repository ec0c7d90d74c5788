//go:build linux

// Command accuracy compares the numbers of a raftmark program with known answers. make accuracy runs it.
//
//	raftmark ──requests──► accuracy serve ──► record ──► truth ──┐
//	   └──► JSON, exit code ─────────────────────────────────────┴──► error, tolerance
//
//	accuracy [-program bin/raftmark] [-cases REGEXP] [-busy] [-out DIR]
//	accuracy serve -record FILE -write 20ms -spread 0.5    the reference server; -h lists its flags
//	accuracy neighbor bursty|constant                      CPU load on half of the CPUs
//
// # The truth
//
// The reference server speaks RESP and HTTP, and works on all requests concurrently. A request's true latency runs from
// the kernel's receive timestamp to the write of its reply. It thus includes the server's own scheduling delays, and
// none of the client's. A connection carries replies in order. The wait for an earlier request's reply is subtracted,
// because the client chose to share that connection.
//
// # The host error
//
// No client can report the truth, because the loopback round trip and the wake-up of its thread take time. During each
// run of a latency case, a minimal client in this command measures that error, and the tolerance of the p50 begins
// there. The table still shows raftmark's whole error.
//
// # Invariants
//
//  1. The command imports no package of this module, and no histogram library. Package tidy enforces that.
//  2. No truth is derived from raftmark's output, not even the bounds of the measured phase.
//  3. A number that raftmark does not report is a miss.
//
// It needs Linux. It does not measure raftmark's own nodes, whose true latency is unknown.
package main
