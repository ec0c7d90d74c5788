package replica

import (
	"context"
	"errors"
	"fmt"

	"github.com/raftmark/raftmark/internal/logqueue"
	"github.com/raftmark/raftmark/raft"
)

// Stop shuts the replica down gracefully. It first tries to transfer leadership, as [Replica.TransferLeadership] does,
// until ctx is done.
func (r *Replica) Stop(ctx context.Context) error {
	if err := r.TransferLeadership(ctx); err != nil {
		r.logger.Info("leadership transfer failed; stopping anyway", "err", err)
	}
	return r.Halt()
}

// Halt stops the replica immediately and closes its log, transport, state machine and snapshot store. Proposals in
// flight fail with ErrUnknown. Halt returns any error that had already stopped the replica, and any error from closing.
func (r *Replica) Halt() error {
	r.stopped.Do(func() { close(r.stop) })
	<-r.done
	return r.err
}

// fail stops the replica after a fatal error, such as a failed write (fail-stop). The replica neither retries nor
// replies afterwards.
func (r *Replica) fail(err error) {
	r.failed.Do(func() {
		r.cause.Store(&err)
		r.logger.Warn("replica stopping after an error", "err", err) // the caller of Start handles the error
		r.stopped.Do(func() { close(r.stop) })
	})
}

// stopping reports whether the replica is stopping.
func (r *Replica) stopping() bool {
	select {
	case <-r.stop:
		return true
	default:
		return false
	}
}

// awaitStop waits for the stop signal, then stops all goroutines and releases the replica's resources.
func (r *Replica) awaitStop() {
	<-r.stop
	r.inbox.close()
	r.writes.close()
	r.durable.close()
	r.fetches.close()
	r.snapshotTasks.close()

	compactions := r.compactions.close()
	r.failTasks(r.applies.close(), ErrUnknown) // other goroutines wait for some of these tasks
	r.running.Wait()
	for _, c := range compactions {
		c.abandon()
	}

	r.failQueuedRequests()
	r.err = errors.Join(r.Err(), r.closePorts())
	logqueue.Flush(r.logger)
	close(r.done)
}

// failQueuedRequests fails the requests that are still in the inbox.
func (r *Replica) failQueuedRequests() {
	var w work
	r.inbox.take(&w)
	for _, p := range w.proposals {
		p.complete(raft.ErrClosed)
	}
	r.failReads(w.reads, raft.ErrClosed)
}

func (r *Replica) closePorts() error {
	err := errors.Join(r.transport.Close(), r.log.Close(), r.machine.Close(), r.snapshots.port.Close())
	if err != nil {
		return fmt.Errorf("close: %w", err)
	}
	return nil
}
