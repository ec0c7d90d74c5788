//go:build !linux

package calibrate

// placeOf returns no information on this platform, so the verdict depends only on the measured latency.
func placeOf(string) place { return place{} }
