package replica

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// loadedReplica returns a replica without a loop, which polls contexts. Proposals stay in its inbox.
func loadedReplica() *Replica {
	r := &Replica{started: time.Now(), inbox: newInbox(1000, 1<<20)}
	r.waiters.noteLoad(pollPendingMin)
	return r
}

func TestPolledProposeWaitObeysItsContext(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct{ deadline, cancel, want time.Duration }{
		{time.Hour, 1 * ms, pollInterval},
		{time.Hour, 41 * ms, 41 * ms},
		{3 * ms, time.Hour, 3 * ms},
		{83 * ms, time.Hour, 83 * ms},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := loadedReplica()
			ctx, cancel := context.WithTimeout(t.Context(), c.deadline)
			defer cancel()
			defer time.AfterFunc(c.cancel, cancel).Stop()

			_, err := r.ProposeWait(ctx, nil)
			if took := time.Since(r.started); !errors.Is(err, ErrUnknown) || took != c.want {
				t.Errorf("%+v: got %v after %v", c, err, took)
			}

			time.Sleep(2 * pollInterval)
			synctest.Wait()
			if n := len(r.waiters.polled); n > 0 {
				t.Errorf("%+v: %d waiters are still polled", c, n)
			}
		})
	}
}

func TestProposeWaitReturnsResultAfterPollingEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := loadedReplica()
		time.AfterFunc(time.Second, func() {
			var w work
			r.inbox.take(&w)
			w.proposals[0].Result = []byte("done")
			w.proposals[0].complete(nil)
		})
		if got, err := r.ProposeWait(t.Context(), nil); string(got) != "done" || err != nil {
			t.Errorf("got %q, %v, want the result", got, err)
		}
		if r.waiters.loaded.Load() {
			t.Error("polling is still enabled with one caller")
		}
	})
}

// If the result and the end of polling coincide, the waiter's next caller must receive neither.
func TestWaiterIsEmptyAfterResultAndPollCoincide(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ws waiters
		w := ws.get()
		go func() {
			synctest.Wait()
			w.mu.Lock()
			defer w.mu.Unlock()
			w.proposal.complete(nil)
			w.ctx = nil
			w.done <- false
		}()
		if complete := ws.waitPolled(t.Context(), w); !complete || len(w.done) > 0 {
			t.Errorf("got complete %t and %d queued signals, want true and none", complete, len(w.done))
		}
	})
}
