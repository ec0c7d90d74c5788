package need

import (
	"errors"
	"io/fs"
	"syscall"
	"testing"
)

func TestRefusedMatchesOnlyMissingCapabilityErrors(t *testing.T) {
	for err, want := range map[error]bool{
		&fs.PathError{Op: "open", Path: "/dev/net/tun", Err: syscall.EACCES}: true,
		errors.New(syscall.EPERM.Error()):                                    false,
		syscall.EAGAIN:                                                       false,
		// ENOMEM and EAGAIN are transient: they only mean that the host is busy.
		syscall.ENOMEM: false,
		nil:            false,
	} {
		if got := Refused(err); got != want {
			t.Errorf("Refused(%v) = %t, want %t", err, got, want)
		}
	}
}

// outcomeRecorder is a testing.TB that records whether a test would skip or fail.
type outcomeRecorder struct {
	testing.TB
	got string
}

func (o *outcomeRecorder) Skipf(string, ...any)  { o.got += "skip" }
func (o *outcomeRecorder) Fatalf(string, ...any) { o.got += "fail" }

// The network lab is the set of tests that use network namespaces. If the environment variable RAFTMARK_REQUIRE_LAB is
// set, a missing permission must fail such a test instead of skipping it.
func TestMissingPermissionFailsIfNetworkLabIsRequired(t *testing.T) {
	for _, c := range []struct {
		envValue string
		err      error
		want     string
	}{{"", syscall.EPERM, "skip"}, {"1", syscall.EPERM, "fail"}, {"1", nil, ""}} {
		t.Setenv(requireLab, c.envValue)
		o := &outcomeRecorder{TB: t}
		LabGranted(o, "TUN devices", c.err)
		if o.got != c.want {
			t.Errorf("%s=%q, error %v: got outcome %q, want %q", requireLab, c.envValue, c.err, o.got, c.want)
		}
	}
}
