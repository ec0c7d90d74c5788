package forksafe

import (
	"errors"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestBindRetriesOnlyWhileAddressIsInUse(t *testing.T) {
	for _, c := range []struct {
		failure   error
		failures  int
		wantCalls int
		wantErr   error
	}{
		{syscall.EADDRINUSE, 3, 4, nil},
		{syscall.EADDRINUSE, 1000, bindAttemptsMax, syscall.EADDRINUSE},
		{syscall.EACCES, 3, 1, syscall.EACCES},
	} {
		synctest.Test(t, func(t *testing.T) {
			start, calls := time.Now(), 0
			got, err := Bind(func() (int, error) {
				if calls++; calls <= c.failures {
					return calls, c.failure
				}
				return calls, nil
			})
			if elapsed := time.Since(start); got != c.wantCalls || !errors.Is(err, c.wantErr) || elapsed > time.Second {
				t.Errorf("%+v: got %d calls and error %v after %v, want at most 1s", c, got, err, elapsed)
			}
		})
	}
}
