// Package exchange measures a transport without Raft. Two processes exchange messages on loopback, each with the
// transport that a node of the same configuration would use. The driver endpoint sends requests and times them, and the
// echo endpoint replies. A lane is an independent, ordered channel of the transport.
//
//	bench ──┬── commands, results ──► driver (node 1)
//	        │                           ║ transport under test
//	        └── commands, results ──► echo (node 2)
//
// Each endpoint is this program, started with a hidden command. It is controlled over standard input and output, so
// that the network carries only measured traffic. It exits when its input closes.
//
// [MeasureLocal] is a shorter measurement for calibration. It runs both endpoints in the calling process with one
// message in flight, and measures only latency.
//
// Example:
//
//	config := server.Config{Transport: "quic"}
//	pair, err := exchange.Start(ctx, exchange.Options{Executable: "raftmark", Dir: dir, Config: config})
//	defer pair.Close()
//	cell, err := pair.Loop(ctx, exchange.Loop{Mode: exchange.Echo, SizeBytes: 256, InFlight: 16, Duration: time.Second})
//
// # Modes
//
//	echo        an append with one entry of the given size, returned unchanged, with a fixed number in flight
//	stream      the same append with a small reply, as from a follower; the window is a leader's default of 8 MiB,
//	            and at most 1024 messages
//	heartbeat   one per millisecond on the control lane, while another lane is idle or saturated
//	connect     a new connection to a peer, until the handshakes of its first two lanes are complete
//
// The loops are closed: each delivery triggers the next send. The times are round trips from Send to delivery. They are
// service times, not the response times of an open loop.
//
// # Resource usage
//
// CPU time, heap allocations and socket counters of both endpoints are read before and after each command. The
// differences are divided by the number of messages sent during the command, including the warm-up. An echo counts as
// one message. CPU time covers the two processes; softirq time is reported separately.
//
// # Invariants
//
//  1. A value that is not known is absent, never zero or estimated.
//  2. A lost or dropped message fails the measurement.
//  3. No endpoint outlives Close or the process that started it.
//
// # The scenario transport
//
// Each point runs for 250 ms per transport, in rotating order, in each of six runs with fresh processes. Medians have
// 95% confidence intervals from order statistics, and ratios are computed within a run. Latencies cover every message
// sent in the window, even if it completes later.
//
// Heartbeats run on an idle connection, next to a saturated append lane, next to 64 MiB snapshots, and inside the
// saturated lane, as without lanes.
//
// A row (one point of one run) is excluded if other processes used more than 20% of the CPUs, of which at most 16
// count. The result is invalid if exclusions exceed a tenth of a transport's rows or a third of a point's runs, if a
// message was lost or dropped, or if a point has fewer than six round trips.
package exchange
