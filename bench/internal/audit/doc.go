// Package audit checks the safety of one run: that no acknowledged write was lost, that the clients' history is
// linearizable, and that the nodes have the same log and state (see R21 in docs/contributing/rules.md).
//
//	AddLoad ──► the loads fill their traces ──► EndLoads ──► Check ──► Outcome, WriteHistories
//
// A [Checker] owns the histories, their store and the verdict. All of its times are on the host's clock, also for a run
// in slices. Only a witness counts from the start of its run.
package audit
