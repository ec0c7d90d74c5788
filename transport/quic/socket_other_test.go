//go:build !linux

package quic

// segmentControlMessage returns nil, because UDP segmentation offload is available only on Linux.
func segmentControlMessage(int) []byte { return nil }
