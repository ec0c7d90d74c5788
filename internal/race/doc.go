// Package race reports whether the race detector is enabled. The detector slows code about tenfold and allocates
// memory. Tests with time or allocation limits, and single-goroutine tests, use this package to do less work under it.
// [Pick] also reduces the work in the quick tier.
package race
