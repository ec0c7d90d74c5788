// Package diagnosis attributes a run's latency to causes, and recommends changes. The method is described in
// docs/explanation/diagnosis.md and docs/contributing/diagnosis.md.
//
//	node telemetry ────┬─► Digest ─► Recording ─► Diagnose ─► Diagnosis ─► Advise
//	client operations ─┘
//
// [Encode] and [Load] store and read the recordings of a result, and [Trace] exports their slowest requests.
//
// Example:
//
//	recordings, err := diagnosis.Load(result)
//	d := diagnosis.Diagnose(recordings[arm.Name])
//	d.Advise(diagnosis.SettingsOf(arm.Config))
//	fmt.Println(d.Headline())
//
// [Digest] and [Diagnose] are pure functions of measurements: a [Recording] has no field for a setting or an injected
// fault. Only [Diagnosis.Advise] reads settings, and it does not change the attribution.
//
// Each request's latency is split into consecutive segments, and each segment is attributed (charged) to causes, so the
// shares of a metric add up to 1. Time without a measured cause is [Unknown]. The causes of [Health] and [Conditions]
// are measured directly, and have no share.
//
// Package collect gathers the input from a running cluster. A journal is one process's telemetry, and a mark is a
// timestamped record in a journal.
//
// # Attribution
//
// A write's critical path runs through the follower that completed the majority, or through the leader's own log write
// if that finished later but before the apply. A read's path is the quorum's confirmation of the leader, which counts
// as time between nodes, and the wait for the state machine. Each segment of a path is divided in three steps:
//
//  1. Its undisturbed time, the 10th percentile of that stage, goes to the resource that the stage uses.
//  2. The excess goes to concurrent disturbances on the nodes involved, in proportion to their overlap.
//  3. The rest goes to the resource again. Between the client and the leader it is unknown.
//
// A full window is often a symptom. window or batching therefore gets only the time of a median round trip, and the
// cause that delayed the round trip gets the rest. Likewise, backpressure in the client connection is divided like the
// commit. Background compactions and snapshots count only if they overlap the slowest writes twice as much as faster
// ones.
//
// A node that serves large reads sends its ACKs late, so its peers retransmit without any loss. With large-reads,
// link-loss is therefore named only if that node meets the rule for it, or a peer does with more than one
// retransmission per 10 MB read.
package diagnosis
