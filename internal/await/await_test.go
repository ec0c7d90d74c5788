package await

import (
	"context"
	"testing"
	"time"
)

// unfiredTimerContext is a context that has a deadline but is not canceled, as if its timer had not fired yet.
type unfiredTimerContext struct {
	context.Context
	deadline time.Time
}

func (c unfiredTimerContext) Deadline() (time.Time, bool) { return c.deadline, true }

func TestExpiredDoesNotWaitForTheTimer(t *testing.T) {
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	for ctx, want := range map[context.Context]bool{
		t.Context(): false,
		canceled:    true,
		unfiredTimerContext{t.Context(), time.Now()}:                true,
		unfiredTimerContext{t.Context(), time.Now().Add(time.Hour)}: false,
	} {
		if got := Expired(ctx); got != want {
			t.Errorf("Expired(%v) = %t, want %t", ctx, got, want)
		}
	}
}
