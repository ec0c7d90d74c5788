package need

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"runtime"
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

// requireLab names the environment variable by which the privileged CI job requires the network lab.
const requireLab = "RAFTMARK_REQUIRE_LAB"

// LabGranted is [Granted] for a capability that the network lab needs. If RAFTMARK_REQUIRE_LAB is set, a refusal fails
// the test.
func LabGranted(tb testing.TB, capability string, err error) {
	tb.Helper()
	if err != nil && os.Getenv(requireLab) != "" {
		tb.Fatalf("%s is set, but the host lacks %s: %v", requireLab, capability, err)
	} else {
		Granted(tb, capability, err)
	}
}

// Linux skips the test on other systems, which lack the named feature.
func Linux(tb testing.TB, feature string) {
	tb.Helper()
	if runtime.GOOS != "linux" {
		tb.Skipf("%s needs Linux", feature)
	}
}

// Loopback skips the test if the host lacks a loopback address. macOS has only 127.0.0.1 of 127.0.0.0/8.
func Loopback(tb testing.TB, ip string) {
	tb.Helper()
	listener, err := net.Listen("tcp", net.JoinHostPort(ip, "0"))
	if errors.Is(err, syscall.EADDRNOTAVAIL) {
		tb.Skipf("the host lacks the address %s", ip)
	} else if err != nil {
		tb.Fatal(err)
	}
	_ = listener.Close()
}

// Checkout skips the test in a downloaded module, which lacks the results in docs/results and in
// reports/testdata/releases. root is the module's directory.
func Checkout(tb testing.TB, root string) {
	tb.Helper()
	for _, name := range []string{"docs/results", ".git"} { // a look at .git would invalidate the test cache
		if _, err := os.Lstat(filepath.Join(root, name)); err == nil {
			return
		}
	}
	tb.Skip("a downloaded module has no published results")
}

// FullSuite skips the test in the quick tier, which is go test -short. Use it in a test that takes seconds, and in a
// helper that builds a program or starts node processes.
func FullSuite(tb testing.TB) {
	tb.Helper()
	if testing.Short() {
		tb.Skip("slow; make test-all runs them")
	}
}
