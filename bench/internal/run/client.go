package run

import (
	"context"
	"errors"
	"time"

	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/internal/await"
)

// clientEvery is the interval at which a run checks its client for a failure.
const clientEvery = 100 * time.Millisecond

// cancelOnClientFailure cancels the run if its client fails permanently, for example if a client process prints
// malformed output. Otherwise the failure would be measured as an outage of the system.
func (r *Run) cancelOnClientFailure(ctx context.Context, cancel context.CancelCauseFunc) (stop func() error) {
	client, ok := r.Target.(system.FailureReporter)
	if !ok {
		return func() error { return nil }
	}

	ctx, end := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for await.Pause(ctx, clientEvery) == nil {
			if err := client.Err(); err != nil {
				cancel(err)
			}
		}
	}()

	return func() error { end(); <-done; return client.Err() }
}

// including joins cause and err, unless err already wraps cause.
func including(err, cause error) error {
	if cause == nil || errors.Is(err, cause) {
		return err
	}
	return errors.Join(cause, err)
}
