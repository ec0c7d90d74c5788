package exit

import (
	"errors"
	"fmt"
	"io"
	"testing"
)

// An error keeps its exit code when it is wrapped. The function Said reports whether an error has no message left to
// print, which is true only for nil and for an Error that has just an exit code.
func TestExitCodesAndMessages(t *testing.T) {
	for _, c := range []struct {
		err      error
		wantCode Code
		wantSaid bool
	}{
		{nil, OK, true},
		{io.EOF, RunError, false},
		{Usage(io.EOF), UsageError, false},
		{Error{Code: Invalid}, Invalid, true},
		{fmt.Errorf("load: %w", Error{Code: Unsafe}), Unsafe, true},
		{fmt.Errorf("load: %w", Error{Code: Storage, Err: io.EOF}), Storage, false},
	} {
		if Of(c.err) != c.wantCode || Said(c.err) != c.wantSaid {
			t.Errorf("error %v: got exit code %d and Said=%v, want exit code %d and Said=%v", c.err, Of(c.err), Said(c.err),
				c.wantCode, c.wantSaid)
		}
	}

	if err := Usage(io.EOF); !errors.Is(err, io.EOF) || err.Error() != "EOF" {
		t.Errorf("Usage(io.EOF) = %v, want it to wrap io.EOF and keep its message", err)
	}
	if got := (Error{Code: Invalid}).Error(); got != "exit code 5" {
		t.Errorf("got message %q, want \"exit code 5\"", got)
	}
}
