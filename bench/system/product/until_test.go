package product

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestUntilRetriesUntilSuccessOrDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		attemptsLeft := 3
		errRefused := errors.New("refused")
		attempt := func() error {
			attemptsLeft--
			if attemptsLeft > 0 {
				return errRefused
			}
			return nil
		}
		if err := Until(t.Context(), attempt); err != nil || time.Since(began) != 2*tryEvery {
			t.Errorf("got %v after %v, want success on the third attempt, after %v", err, time.Since(began), 2*tryEvery)
		}

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		err := Until(ctx, func() error { return errRefused })
		if !errors.Is(err, context.DeadlineExceeded) || !errors.Is(err, errRefused) {
			t.Errorf("got %v, want the context's error and the last failure", err)
		}
	})
}
