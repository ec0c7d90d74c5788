package child

import (
	"fmt"
	"runtime"
	"syscall"
)

// NicenessMax is the maximum nice value, which is the lowest scheduling priority.
const NicenessMax = 19

// LowerPriority sets the nice value of a process group to this process's value plus niceness, at most NicenessMax.
func LowerPriority(group, niceness int) error {
	if niceness == 0 {
		return nil
	}
	own, err := niceValue(0)
	if err == nil {
		err = syscall.Setpriority(syscall.PRIO_PGRP, group, nicer(own, niceness))
	}
	if err != nil {
		return fmt.Errorf("lower the priority of process %d: %w", group, err)
	}
	return nil
}

// Niceness returns the nice value of this process, which its children inherit, or nil if it is unknown.
func Niceness() *int {
	value, err := niceValue(0)
	if err != nil {
		return nil
	}
	return &value
}

// nicer returns own plus niceness, capped at NicenessMax. The result is never below own, which would require root.
func nicer(own, niceness int) int { return min(own+niceness, NicenessMax) }

// niceValue returns the nice value of a process. A pid of 0 means the calling process.
func niceValue(pid int) (int, error) {
	value, err := syscall.Getpriority(syscall.PRIO_PROCESS, pid)
	if runtime.GOOS == "linux" { // the raw system call returns 20 minus the nice value
		value = 20 - value
	}
	return value, err
}
