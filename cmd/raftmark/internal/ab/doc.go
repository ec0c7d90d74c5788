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
// A block drops the lowest and the highest fifth of its ratios, and with them the turns that stall, so other metrics
// keep those: [metric.TotalThroughput], [metric.ResponseP99] and [metric.Stalls]. They exclude only the host's pauses
// and disk stalls in which the cluster completed no operation. A metric passes only if it also passes with that time.
//
// The open loop has Poisson arrivals at 5% of the base's throughput, between 1 and 400 per second. It observes
// every cluster without a gap. The output warns if it has too few operations for a p99. To count fsyncs or round trips
// in series, the package delays each of them, and divides the added latency by the delay. All raftmark nodes therefore
// run with fault injection enabled.
//
// # The test
//
// A block yields two logarithmic ratios per metric: the candidate to both copies of the base, and one copy to the
// other. The column A/A is the root mean square of the second. The interval is a confidence sequence, which assumes
// normally distributed blocks: with a probability of at least 95%, it contains the true ratio after every block, from
// the third on. Half of the error probability is reserved for a narrower t interval when the budget is spent. The first
// block is always completed. A regression must also exclude 1 after correction for the number of metrics.
//
// [metric.Stalls] has its own test, because most of its values are 0. A regression takes at least eight blocks in which
// the candidate stalls alone. A pass takes 35 s under load, and a share that is within the limit by one standard error.
// If the limit names this metric, its 95% confidence interval must be within the limit. That interval is not corrected
// for repeated looks, and assumes stalls of 100 ms if none was seen.
//
// # Systems
//
// The caller provides a [Starter] for each build. A system must implement only [Cluster]; [Counter], [Tracer],
// [Delayer], [Profiler] and [Diagnoser] add metrics and explanations.
//
// The package does not inject failures or check for lost writes. Its clusters run for only seconds, so their state is
// small, apart from the keys that a preload writes for the reads.
package ab
