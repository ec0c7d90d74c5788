// Package whatif predicts the median latency that a benchmark would have with a different disk and network.
//
//	result.Result ──► BaselineOf ──┐
//	record.Probe ───► PathOf ──────┴─► Predict(Hardware) ──► Prediction, or an error if the model does not apply
//
// Example:
//
//	b, err := whatif.BaselineOf(r, arm, whatif.Raftmark())
//	p, err := whatif.Predict(b, whatif.Hardware{FsyncUs: 2000, RTTUs: 30000})
//
// A seeded simulation gives the time that a write spends on disks and links. The prediction adds the part of the
// measured median that the simulation does not explain. No parameter is fitted. validation.json records the measured
// error, and make test-what-if measures it again. docs/how-to/probe.md describes the method and its
// limitations.
//
// # The model
//
// Each node runs one fsync at a time, which with group commit covers all waiting writes. A write completes after the
// counted fsyncs on a majority, and the round trips. raftmark's leader is assumed to wait for its own disk only with
// raft.await_leader_sync, even in results of earlier releases, whose leader always waited. A negative unexplained part
// is not added.
package whatif
