//go:build !linux

package need

// TempOnDisk does nothing, because a benchmark recognizes volatile storage only on Linux.
func TempOnDisk() {}
