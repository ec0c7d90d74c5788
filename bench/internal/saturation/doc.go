// Package saturation is the experiment that searches for the knee: the highest rate that a cluster sustains.
//
//	rate ──► warm-up │ measure ──► drain ──► next rate ──► ... ──► confirmation ──► fractions of the knee
//
// Each rate is a separate open loop with its own keys, on the run's cluster. An attempt is held, missed by the system,
// or invalid because the generator was late. If the first attempt is not held, the best of three decides. The search
// climbs and then bisects, on a grid of rates that all runs and arms share. Each run has one knee, and the confidence
// interval is computed over runs. With saturation.confirm, the knee is then lowered until it lasts for that long. The
// writes are read back after the last point: all of them, or with a confirmation one key in 16.
package saturation
