// Package whatif predicts the median latency of a result for another disk and network.
//
//	result.Result ──► BaselineOf ──┐
//	record.Probe ───► PathOf ──────┴─► Predict(Hardware) ──► Prediction, or the reason for a refusal
//
// Example:
//
//	b, err := whatif.BaselineOf(r, arm, whatif.Raftmark())
//	p, err := whatif.Predict(b, whatif.Hardware{FsyncUs: 2000, RTTUs: 30000})
//
// A seeded simulation gives the time that a write spends on disks and links. The prediction adds the part of the
// measured median that it does not explain. No parameter is fitted. validation.json has the measured error, and make
// test-what-if measures it again. docs/explanation/critical-path.md has the method and its limits.
package whatif
