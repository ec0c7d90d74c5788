// Package loadgen is a protocol-independent load generator. It decides when each operation is due and what it does, and
// measures latency from the intended start, which avoids coordinated omission. A [Target] executes the operations, and
// a [Recorder] stores their outcomes.
//
//	Schedule ──due time───► Generator ──Submit(Op)──► Target (RESP, in process, ...)
//	                          ▲ │ ▲                     │
//	Workload ──operation──────┘ │ └──────done(Op)───────┘
//	                            └──► Recorder (Histograms, Trace, Tee) and Counters
//
// # Requirements for the caller
//
//  1. Call Run once. It returns when every operation has completed, or with [ErrStuck].
//  2. Keep the Target open until Run returns, and then close it.
//  3. A Recorder must copy any data that it retains. The generator reuses the Op and its buffers.
//
// # Invariants
//
//  1. Every scheduled operation completes exactly once, as ok, failed, unknown or shed. Only the warm-up skips
//     operations: those beyond its slow start, and those that are still overdue when it ends.
//  2. The intended start (Op.Intended) depends only on the schedule and on [Generator.Pause]. A late operation is
//     sent immediately, and the delay counts as response time.
//  3. The content and the due time of operation n depend only on the seed and n. The exception is CAS: it expects the
//     value that the generator last saw for the key, and becomes a SET if there is none.
//  4. The measured phase starts a new schedule, so no backlog carries over from the warm-up. The warm-up runs at the
//     schedule's initial rate.
//  5. INCR counters use separate keys. Every other value starts with a unique ID.
//
// # Latency
//
//   - Response time is Done - Intended: the latency that a user sees.
//   - Service time is Done - Sent: from the first attempt written to a socket, including retries.
//   - Send lag is Dispatched - Intended: the generator's own delay.
//
// Between Dispatched and Sent, an operation waits in the client: in the backlog, for a leader or for a free connection.
// An unsuccessful operation enters the response histogram as a censored sample, measured up to its completion or its
// deadline, whichever is later. Errors, timeouts and shed operations can therefore only raise a percentile.
// Stats.Capped counts the samples beyond the histogram's range.
//
// # Overload
//
// If the acknowledgements of an open loop show a growing queue that threatens the timeout, further writes wait in a
// backlog, and count in Stats.Held. They are submitted at the pace of the target's replies, and are shed after half of
// their timeout. Reads overtake them. All operations of an open loop are submitted by one goroutine. See
// docs/explanation/overload.md.
//
// # Several origins
//
// A [Split] divides one load between several targets, such as a driver per region. Op.Origin says which one it chose.
//
// # Non-goals
//
// The package opens no sockets, writes no files and draws no charts. [Stats.Invalid] checks the measurement for
// unserved operations, send lag and clock steps (see [Self]). It does not check the correctness of the cluster.
//
// Package leader follows the leader of any system. Package resp is the driver for raftmark's nodes and for Redis. The
// drivers for other servers, over HTTP, gRPC, RESP or a client process, are in bench/system/driver, because system
// files define their requests.
package loadgen
