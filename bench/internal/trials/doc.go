// Package trials injects faults repeatedly and measures their effect on clients.
//
//	settle ──► random delay ──► inject ──► verify ──► new leader answers ──► observe ──► heal ──► recover
//
// After a leader failure, a trial waits for a new leader. A disk fault or power loss lasts for the observation window.
// The cluster has settled, or recovered, once every node has applied the committed entries and the acknowledgements of
// the last 400 ms resemble those of the steady phase. If it does not settle, the remaining trials of the run are
// skipped. This check only paces the trials: the reported recovery time is computed from the recorded operations.
// A trial also waits for the operations that its fault delayed.
//
// If the arms of a round take turns, each trial is one turn, and the last 400 ms may include the end of the previous
// one. In paired rounds, the trials with the same number also get the same election timeouts; see electionDraws.
//
// A trial's outage is the longest gap between acknowledgements that belongs to its fault. A gap in the quiet period is
// reported as a stall instead; see package bench/result/outage.
//
// The delay before a fault is seeded and uniformly distributed over one heartbeat interval (see R10 in
// docs/contributing/rules.md). A fault's timestamp is the time at which it took effect (see R11 in
// docs/contributing/rules.md). The setting trial.recover is the timeout for each wait, and exceeding it is
// reported as a finding.
package trials
