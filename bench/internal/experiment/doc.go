// Package experiment holds the state that all kinds of experiment share: the arms and their records, the order of the
// runs, the data directories, and the progress reports.
//
//	EachRun ──ABBA──► arm, run, directory ──► the kind's procedure ──► Arm: trials, timeline, events, findings
//
// With a budget, [Experiment.EachRound] continues until [Experiment.Pairs] has no open comparison.
//
// The runs of a round have the same seed. In the network lab, the nth packet of a link therefore has the same fate.
//
// # Checkpoints
//
// Runs only append plain records, and a summary is a function of them. Each variable that holds such records is
// registered with [Track]. [Experiment.Undo] drops those of an unfinished round, and [Experiment.WriteRecords] stores
// the rest, from which [Experiment.Resume] continues.
//
// # Interleaved slices
//
// The runs of a round execute concurrently, and each passes its [Load] to [Participant.TakeTurns], in a balanced order.
// A slice follows an uncounted lead-in, and lasts for about 100 times the warm latency (30 in a closed loop through the
// client port, without emulated links). It is extended until any backlog has gone, so a stall delays as many requests
// as in a whole run. The next slice starts when the cluster uses less than a quarter of a core.
//
// If all loads have a [Load.Cluster], the waiting clusters are paused, together with their background work. The next
// slice then starts at once, and slices are a third as long, unless the lead-in exceeds 80 ms.
//
// A round is discarded and repeated if:
//
//   - a request fails, or an open loop has a backlog for 2 s;
//   - an open loop's median latency changes by 25% within most slices of the latest rounds, as near saturation;
//   - a running cluster works between its slices for over 10% of their length, or the lead-in would exceed 2 s.
//
// If the repeat fails too, whole runs follow for one round, and for twice as many after each further failure.
//
// With faults, a run takes one turn for its warm-up and its steady phase, and then one for each trial; see
// [Participant.TakeTrialTurns]. The waiting clusters are always paused, and the reasons above discard no round.
//
// The timeline, ops.csv.gz and intervals.hlog omit the time between the turns of an open loop. Histories and telemetry
// keep the host's clock. In an in-process closed loop, CPU time per command includes the idle clusters.
package experiment
