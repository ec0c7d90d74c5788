// Package observe computes the results of a run from its records: client operations, and the events and traces of the
// nodes. It is deterministic: the same records give the same numbers.
//
//	Ops ──────────────┬──► Records ──► Observations of one period: outage, election, latency debt, recovery
//	[]Event ──────────┘
//	Ops ──────────────────► Steady, Timeline, intervals, quantiles, findings
//	node traces ──────────► Stages ──► the breakdown of commit latency
//
// Timestamps use the host's monotonic clock. A [Clock] converts them to the arm's clock for the result.
//
// # Invariants
//
//  1. Outages are computed from acknowledgements only, never from timeouts or latencies (see T12 in
//     docs/contributing/testing.md).
//  2. An unsuccessful operation never lowers a latency, a latency debt or an outage.
//  3. Operations are streamed. Only the assessment of a trial or a step holds values for each of its operations.
package observe
