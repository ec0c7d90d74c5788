// Package run provides the common parts of experiments on multi-process clusters: a fresh cluster per run, the client
// load, and the recording of results. Each kind of experiment supplies a [Procedure]. If a run fails, its partial
// results are recorded.
//
//	sut.Start ──► Run: Procedure.Do ──► audit.Checker ──► Measurement ──► record, Procedure.Record
//	                       │
//	  UnderLoad: warm-up │ steady │ experiment steps │ drain       under one continuous load
//
// In interleaved slices, the warm-up and the steady phase run in turns with other arms instead; see slicedLoad.
// With faults, they form one turn, and each trial is another; see trialTurns.
//
// # Clocks
//
//   - The host's clock is monotonic, and shared by all processes of a host. A [Run] uses only this clock.
//   - The run's clock is the host's, except for an open loop in slices. There it is the stitched clock, which omits the
//     time between the slices. [Measurement] says which of the two each of its fields uses.
//   - The arm's clock starts at 0, and joins the runs of an arm. The result's timeline, events and operations use it;
//     see [observe.Clock]. It also gives each record its wall-clock time.
//
// # From one operation to summary.json
//
// This is the path of an open loop's steady phase. A closed loop and a saturation search compute their latencies from
// the traces in their own packages.
//
//  1. The generator passes the completed operation to the run's trace (newGenerator). Its response time is Done minus
//     Intended. An operation that did not succeed counts at least until its Deadline. The other recorders serve the
//     live page, the series and the waits of a run, and not the summary.
//  2. When the load has ended, endLoad makes the trace, without the preload, the run's Ops.
//  3. finish returns the Measurement. In slices, stitched first drops each operation that was due outside the warm-up
//     and the slices, and moves each remaining operation back by the gaps before its slice. Its latency is unchanged.
//  4. Unless the run is repeated, recordSteady appends an [observe.Period] with the operations that were due in
//     [SteadyFrom, SteadyTo). It has two sets of histograms: of all time, and of the undisturbed time.
//  5. [Clusters.Summarise] pools all runs, and takes the quantiles from one set; see [observe.Steady.Quotable]. Package
//     bench writes them as steady.response_us of the arm. The sample in ops.csv.gz and the timeline are not inputs.
//  6. The exports label each operation with the same window; see [observe.NewLabels]. Their steady phase therefore has
//     exactly the operations of step 4.
package run
