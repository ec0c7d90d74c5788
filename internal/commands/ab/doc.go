// Package ab compares two builds of a server in one interleaved experiment, and stops when it can decide.
//
//	comparison   blocks, until [Decide] has an outcome or the budget is spent
//	 └ block     three fresh clusters: base, control (the base again) and new
//	    └ phase  one closed-loop load: one writer, then many clients
//	       └ round   the same operations on each cluster, in random order
//	          └ turn    some tens of milliseconds on one cluster
//
// Each level removes one kind of noise:
//
//   - A busy neighbour affects the turns of a round alike, and cancels in their ratio.
//   - The turns of a round have the same seed and the same number of operations. The clusters therefore flush and
//     compact at about the same time, and their counts include the same idle time.
//   - After a concurrent turn, the runner waits until the cluster is idle, so that its background work does not slow
//     down the next cluster. Counts cover the whole phase, and so include that work.
//   - The leader, the memory layout and the position of files on disk last as long as a cluster, so the rounds of a
//     block are not independent. The statistical unit is therefore the block, and the control measures its noise.
//
// The caller provides a [Starter] for each build. [Cluster] is all that a system must implement; [Counter], [Tracer],
// [Delayer], [Profiler] and [Diagnoser] add metrics and explanations.
//
// The package does not inject failures or check for lost writes. Its clusters live for seconds, so it cannot see a
// regression that needs a large state.
package ab
