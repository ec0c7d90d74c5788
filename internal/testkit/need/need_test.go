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
		// transient; only means that the host is busy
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

// If the environment requires the network lab (the tests with network namespaces), a missing permission must fail the
// test instead of skipping it.
func TestMissingPermissionFailsIfNetworkLabIsRequired(t *testing.T) {
	for _, c := range []struct {
		required string
		err      error
		want     string
	}{{"", syscall.EPERM, "skip"}, {"1", syscall.EPERM, "fail"}, {"1", nil, ""}} {
		t.Setenv(requireLab, c.required)
		o := &outcomeRecorder{TB: t}
		LabGranted(o, "TUN devices", c.err)
		if o.got != c.want {
			t.Errorf("%s=%q, error %v: got %q, want %q", requireLab, c.required, c.err, o.got, c.want)
		}
	}
}
