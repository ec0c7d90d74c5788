//go:build !linux

package child

import "syscall"

// resumeWithoutParent does nothing, because only Linux has a parent-death signal. When the parent exits, the child's
// process group is orphaned, and POSIX then sends SIGHUP and SIGCONT if the child is paused.
func resumeWithoutParent(*syscall.SysProcAttr) {}
