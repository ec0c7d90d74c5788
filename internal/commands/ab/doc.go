// Package ab compares two builds of a server in one interleaved experiment, and stops as soon as the result is
// conclusive.
//
//	comparison          blocks, until [Decide] has an outcome or the time budget is exhausted
//	 └ block            three fresh clusters: baseline build, control (a second copy of it) and candidate build
//	    └ phase         one load: a single writer, then many clients, then an open loop on all clusters at once
//	       └ round      the same operations on each cluster, in random order
//	          └ turn    tens of milliseconds of load on one cluster
//
// Each level removes one kind of noise:
//
//   - Interference from other processes affects all turns of a round equally, and cancels in their ratio.
//   - The turns of a round have the same seed and the same number of operations. The clusters therefore flush and
//     compact at about the same time, and their counters include the same idle time.
//   - After a turn with many clients, package turns waits until the cluster is idle, so that its background work does
//     not slow down the next cluster. Counters cover the whole phase, and so include that work.
//   - The leader, the memory layout and the position of files on disk are fixed for a cluster's lifetime, so the
//     rounds of a block are not independent. The statistical unit is therefore the block, and the control measures
//     the noise between blocks.
//
// Pairing by round drops the turns that stall, so other metrics keep them: [TotalThroughput], [ResponseP99] and
// [Stalls]. They exclude only the time in which the host itself was paused.
//
// The caller provides a [Starter] for each build. A system must implement only [Cluster]; [Counter], [Tracer],
// [Delayer], [Profiler] and [Diagnoser] add metrics and explanations.
//
// The package does not inject failures or check for lost writes. Its clusters run for only seconds, so their state is
// small unless the workload has a preload.
package ab
