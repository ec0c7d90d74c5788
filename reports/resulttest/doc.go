// Package resulttest writes small synthetic results. It models a cluster that serves a fixed rate, loses its leader in
// each trial and elects another. The numbers are generated from a seed, but are mutually consistent: as in a real run,
// the timeline, the trials and the summary are computed from the same operations.
//
//	Options (seed, trials, rate) ──► operations ──► trials, timeline, events, stages ──► summary ──► directory
//
// Use it to test code that reads result directories. None of its numbers are measurements.
package resulttest
