//go:build !linux

package hostinfo

// PlaceOf returns no storage information on this platform, so the durability verdict depends only on the measured
// latency.
func PlaceOf(string) Place { return Place{} }
