package replica

import (
	"cmp"
	"context"
	"fmt"

	"github.com/raftmark/raftmark/raft"
)

// WithView calls use with a view of the state machine and the last entry in it, and closes the view afterwards.
// Commands are applied concurrently. Call [Replica.ReadIndex] first if the view must contain all acknowledged commands.
//
// The context of use is canceled when ctx is, or when the replica stops. The replica does not close the state machine
// before use has returned.
func (r *Replica) WithView(ctx context.Context, use func(context.Context, raft.View, raft.EntryID) error) error {
	type taken struct {
		view raft.View
		last raft.EntryID
		err  error
	}
	answer := make(chan taken, 1)
	r.handOverApply(applyTask{view: func(view raft.View, last raft.EntryID, err error) {
		if err == nil {
			r.running.Add(1) // safe: only the applier passes a view, and it is still counted in running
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
				_ = t.view.Close() // it was not used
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
