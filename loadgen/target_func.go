package loadgen

import (
	"context"
	"sync"
)

// TargetFunc returns a [Target] that calls f for each operation in a new goroutine. The operation completes when f
// returns. f may execute op or any other work to be measured.
//
// If f returns nil, the outcome is OK. If it returns an error, the outcome is Unknown, unless f has set op.Outcome to
// Failed to indicate that nothing was applied. ctx is canceled at the operation's deadline and by Close, which waits
// for f to return.
func TargetFunc(f func(ctx context.Context, op *Op) error) Target {
	ctx, cancel := context.WithCancel(context.Background())
	return &targetFunc{call: f, open: ctx, cancel: cancel}
}

type targetFunc struct {
	call   func(context.Context, *Op) error
	open   context.Context // canceled by Close
	cancel func()
	calls  sync.WaitGroup
}

// Submit implements Target.
func (t *targetFunc) Submit(op *Op, done func(*Op)) {
	t.calls.Go(func() {
		ctx, cancel := context.WithTimeout(t.open, op.Deadline-op.Dispatched)
		defer cancel()
		op.Attempts = 1
		op.Err = t.call(ctx, op)
		if op.Err != nil && op.Outcome == OK {
			op.Outcome = Unknown
		}
		done(op)
	})
}

// Close implements Target.
func (t *targetFunc) Close() error {
	t.cancel()
	t.calls.Wait()
	return nil
}
