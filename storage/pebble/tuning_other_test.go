//go:build !linux

package pebble

import (
	"runtime"

	"golang.org/x/sys/unix"
)

// memoryFSType cannot detect memory-backed file systems on this platform.
func memoryFSType(string) (string, error) { return "", nil }

// peakResidentBytes returns the peak resident memory of this process.
func peakResidentBytes() (uint64, error) {
	var u unix.Rusage
	err := unix.Getrusage(unix.RUSAGE_SELF, &u)
	return uint64(u.Maxrss), err
}

// describeHost describes the host, for the header of the report.
func describeHost() string { return runtime.GOOS }
