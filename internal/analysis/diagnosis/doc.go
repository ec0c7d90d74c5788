// Package diagnosis attributes a run's latency to causes, and recommends changes. The method is described in
// docs/explanation/diagnosis.md.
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
package diagnosis
