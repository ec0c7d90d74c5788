//go:build !linux

package quic

// segmentMark returns nil, because UDP segmentation offload is available only on Linux.
func segmentMark(int) []byte { return nil }
