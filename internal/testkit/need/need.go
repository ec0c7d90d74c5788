package need

import (
	"errors"
	"slices"
	"syscall"
	"testing"
)

// Refused reports whether a system call failed because the kernel lacks a feature or denies it to this process. For
// namespaces, EINVAL means that the kernel was built without them, and ENOSPC means that their limit is 0.
func Refused(err error) bool {
	var errno syscall.Errno
	return errors.As(err, &errno) && slices.Contains([]syscall.Errno{
		syscall.EPERM, syscall.EACCES, syscall.EROFS, syscall.ENOENT, syscall.ENODEV, syscall.ENOSYS, syscall.EINVAL,
		syscall.ENOSPC,
	}, errno)
}

// Granted checks the error of a system call that requires a capability. It skips the test if [Refused] reports true for
// err, and fails the test on any other error.
func Granted(tb testing.TB, capability string, err error) {
	tb.Helper()
	if Refused(err) {
		tb.Skipf("the host lacks %s: %v", capability, err)
	} else if err != nil {
		tb.Fatalf("%s: %v", capability, err)
	}
}
