package await

import (
	"context"
	"testing"
	"time"
)

// lateTimer is a context whose timer has not fired yet.
type lateTimer struct {
	context.Context
	deadline time.Time
}

func (c lateTimer) Deadline() (time.Time, bool) { return c.deadline, true }

func TestExpiredDoesNotWaitForTheTimer(t *testing.T) {
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	for ctx, want := range map[context.Context]bool{
		t.Context(): false, canceled: true,
		lateTimer{t.Context(), time.Now()}:                true,
		lateTimer{t.Context(), time.Now().Add(time.Hour)}: false,
	} {
		if got := Expired(ctx); got != want {
			t.Errorf("Expired(%v) = %t, want %t", ctx, got, want)
		}
	}
}
