package need

import (
	"os"
	"os/exec"
	"syscall"
	"testing"
)

// Lab skips the test unless this user may create the namespaces and TUN devices of the network lab. See
// [LabGranted] for how to require the lab.
func Lab(tb testing.TB) {
	tb.Helper()
	cmd := exec.Command("sh", "-c", ":")
	// Unlike clone, unshare also fails if AppArmor allows a user namespace but denies its capabilities.
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNET}
	if os.Geteuid() != 0 {
		cmd.SysProcAttr.Cloneflags = syscall.CLONE_NEWUSER
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}}
	}
	LabGranted(tb, "network namespaces", cmd.Run())
	device, err := os.OpenFile("/dev/net/tun", os.O_RDWR, 0)
	LabGranted(tb, "TUN devices", err)
	_ = device.Close() // nothing was written
}
