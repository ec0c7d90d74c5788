package replica

import (
	"cmp"
	"context"
	"fmt"

	"github.com/raftmark/raftmark/raft"
)

// WithView calls the given function with a snapshot view of the state machine and the view's last entry, and closes the
// view afterwards. Commands continue to be applied during the call. Call [Replica.ReadIndex] first if the view must
// contain all acknowledged commands.
//
// The context passed to the function is canceled when ctx is canceled or the replica stops. The replica does not close
// the state machine before the function has returned.
func (r *Replica) WithView(ctx context.Context, use func(context.Context, raft.View, raft.EntryID) error) error {
	type taken struct {
		view raft.View
		last raft.EntryID
		err  error
	}

	answer := make(chan taken, 1)
	r.enqueueApply(applyTask{view: func(view raft.View, last raft.EntryID, err error) {
		if err == nil {
			r.running.Add(1) // safe: the applier goroutine runs this, and is itself counted in r.running
		}
		answer <- taken{view, last, err}
	}})

	var t taken
	select {
	case t = <-answer:
	case <-ctx.Done():
		go func() {
			if t := <-answer; t.err == nil {
				defer r.running.Done()
				_ = t.view.Close() // the view was never used, so the error is irrelevant
			}
		}()
		t.err = context.Cause(ctx)
	}
	if t.err != nil {
		return fmt.Errorf("view the state machine: %w", t.err)
	}
	defer r.running.Done()

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	go func() {
		select {
		case <-r.stop:
			cancel(raft.ErrClosed)
		case <-ctx.Done():
		}
	}()
	return cmp.Or(use(ctx, t.view, t.last), t.view.Close())
}
