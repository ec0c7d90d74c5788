package need

import (
	"errors"
	"io/fs"
	"syscall"
	"testing"
)

func TestOnlyTheErrnoOfARefusalCounts(t *testing.T) {
	for err, want := range map[error]bool{
		&fs.PathError{Op: "open", Path: "/dev/net/tun", Err: syscall.EACCES}: true,
		errors.New(syscall.EPERM.Error()):                                    false,
		syscall.EAGAIN:                                                       false, // a busy host
		syscall.ENOMEM:                                                       false,
		nil:                                                                  false,
	} {
		if got := Refused(err); got != want {
			t.Errorf("%v: got %t, want %t", err, got, want)
		}
	}
}
