// Package experiment holds the state that all kinds of experiment share: the arms and their records, the order of the
// runs, the data directories, and the progress reports.
//
//	EachRun ──ABBA──► arm, run, directory ──► the kind's procedure ──► Arm: trials, timeline, events, findings
//
// With a budget, [Experiment.EachRound] continues until [Experiment.Pairs] has no open comparison.
//
// In interleaved slices, the runs of a round execute concurrently, and each passes its [Load] to
// [Participant.TakeTurns].
package experiment
