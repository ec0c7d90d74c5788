//go:build !linux

package telemetry

import "os"

// readStart reads the start of a file. Package replica imports this package, so it must compile on every platform.
func readStart(f *os.File, buffer []byte) int {
	n, _ := f.ReadAt(buffer, 0)
	return n
}
