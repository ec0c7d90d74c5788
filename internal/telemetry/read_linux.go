package telemetry

import (
	"os"
	"syscall"
)

// readStart reads the start of a file with one system call. ReadAt would make a second call to detect EOF.
func readStart(f *os.File, buffer []byte) int {
	n, _ := syscall.Pread(int(f.Fd()), buffer, 0)
	return max(0, n)
}
