//go:build !linux

package calibrate

// placeOf returns no storage information on this platform, so the durability verdict depends only on the measured
// latency.
func placeOf(string) place { return place{} }
