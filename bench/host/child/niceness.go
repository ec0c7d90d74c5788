package child

import (
	"runtime"
	"syscall"
)

// Niceness returns the nice value of this process, which its children inherit, or nil if it is unknown.
func Niceness() *int {
	value, err := syscall.Getpriority(syscall.PRIO_PROCESS, 0)
	if err != nil {
		return nil
	}
	if runtime.GOOS == "linux" { // the raw system call returns 20 minus the nice value
		value = 20 - value
	}
	return &value
}
