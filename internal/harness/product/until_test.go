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
		began, attemptsLeft, refused := time.Now(), 3, errors.New("refused")
		try := func() error {
			if attemptsLeft--; attemptsLeft > 0 {
				return refused
			}
			return nil
		}
		if err := Until(t.Context(), try); err != nil || time.Since(began) != 2*tryEvery {
			t.Errorf("got %v after %v, want success on the third attempt, after %v", err, time.Since(began), 2*tryEvery)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		err := Until(ctx, func() error { return refused })
		if !errors.Is(err, context.DeadlineExceeded) || !errors.Is(err, refused) {
			t.Errorf("got %v, want the context's error and the last failure", err)
		}
	})
}
