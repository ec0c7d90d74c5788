// Package bench runs experiments on a Raft cluster. It applies a load, injects faults, checks that no acknowledged
// write was lost, and writes a result directory that others can verify.
//
//	Scenario ──Arms──► kindOf ──► trials, capacity, saturation,   one process per node
//	                          │    operational, safety
//	                          ├──► inproc                         all nodes in this process
//	                          └──► transports                     without Raft
//	                                 │ Measure ──► run ──► run ──► ...        all arms, interleaved
//	                                 │ Summarise, Write
//	                                 ▼
//	            bench/result: trials, timeline, operations, events, summary
//
// [Scenario] lists every setting of an experiment. An axis is a setting that the experiment varies, and an arm is one
// combination of axis values. A course is an operational scenario, such as a membership change under load. The lab is
// an emulated network of Linux namespaces. A system file describes how to start and access another system under test.
//
// # Goals
//
//   - Measure throughput, latency and outages as clients see them, with enough trials to estimate a distribution, and
//     break the latency down into stages.
//   - Record every reason to doubt a measurement in the result, and mark an invalid result as such.
//
// # Non-goals
//
// The package neither renders nor compares results; package reports does. By default, clients and nodes share one host,
// so absolute numbers do not carry over to other hardware.
//
// # Adding a kind of experiment
//
// Add a package under internal that runs and summarizes the experiment, a case in kindOf, and a section in package
// scenario. The documentation of package scenario lists the remaining steps.
//
// # The election study
//
// [RunElections] simulates Figure 16 of the Raft paper in virtual time and starts no processes. The scenario
// elections-real repeats that measurement with real processes.
//
// # Invariants
//
//  1. Outages are computed only from acknowledgements, never from timeouts or operation latencies (see T12 in
//     docs/contributing/testing.md).
//  2. A failed operation never lowers a latency, a latency debt or an outage.
//  3. No process outlives Run, and no measurement is deleted. The nodes' data is removed only after a successful run
//     without a safety violation.
//  4. Run n uses the same seed in every arm, and so the same arrivals, keys, and order and timing of faults.
package bench
