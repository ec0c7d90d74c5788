// Package diagnosis says where the time of a run went, and what to change. The method is in
// docs/explanation/diagnosis.md.
//
//	journals of the nodes ─┬─► Digest ─► Recording ─► Diagnose ─► Diagnosis ─► Advise
//	client operations ─────┘                 ├─► Trace
//	                      result directory ◄─┴─► Encode, Load
//
// Example:
//
//	recordings, err := diagnosis.Load(result)
//	d := diagnosis.Diagnose(recordings[arm.Name])
//	d.Advise(diagnosis.SettingsOf(arm.Config))
//	fmt.Println(d.Headline())
//
// [Digest] and [Diagnose] are pure functions of measurements: a [Recording] has no field for a setting or an injected
// fault. Only [Diagnosis.Advise] sees settings, and it changes no share.
//
// Each request's time is divided into consecutive segments, and each segment among causes, so the shares of a metric
// add up to 1. Time without a measured cause is [Unknown].
//
// The package does not observe a cluster; package collect does.
package diagnosis
