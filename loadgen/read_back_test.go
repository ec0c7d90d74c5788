package loadgen

import (
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
)

// queueTarget is a server behind a network. It serves one read at a time, and rejects reads beyond a limit.
type queueTarget struct {
	trip, service time.Duration
	value         []byte
	limit         int // of reads in flight; 0 for none

	mu             sync.Mutex
	free           time.Time // when the queue is empty
	inflight, peak int
}

func (q *queueTarget) Submit(op *Op, done func(*Op)) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.inflight++
	q.peak = max(q.peak, q.inflight)
	op.Outcome = OK
	op.Value = q.value
	if q.limit > 0 && q.inflight > q.limit {
		op.Outcome = Failed
		op.Value = nil
	}
	wait := max(0, time.Until(q.free)) + q.service
	q.free = time.Now().Add(wait)
	time.AfterFunc(wait+q.trip, func() {
		q.mu.Lock()
		q.inflight--
		q.mu.Unlock()
		done(op)
	})
}

func (*queueTarget) Close() error { return nil }

func TestReadBackAdaptsItsWindow(t *testing.T) {
	const trip = 70 * time.Millisecond
	keys := make([]string, 20_000)
	for i := range keys {
		keys[i] = strconv.Itoa(i)
	}

	for name, c := range map[string]struct {
		target *queueTarget
		peak   int
		within time.Duration
	}{
		"distant":      {&queueTarget{trip: trip, service: 10 * time.Microsecond}, readWindowMax, 2 * time.Second},
		"large values": {&queueTarget{trip: trip, value: make([]byte, 32<<10)}, 256, 6 * time.Second},
		"huge values":  {&queueTarget{trip: trip, value: make([]byte, 1<<20)}, readWindowMin, 12 * time.Second},
		"saturated":    {&queueTarget{service: time.Millisecond}, 256, 21 * time.Second},
		"slow":         {&queueTarget{service: 50 * time.Millisecond}, readWindowMin, time.Hour},
		"rejecting":    {&queueTarget{trip: trip, limit: 300}, 512, 12 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				trace := NewTrace(1, 0)
				began := time.Now()
				if err := ReadBack(t.Context(), c.target, keys, 0, 10*time.Second, clock.New(), trace); err != nil {
					t.Fatal(err)
				}
				if took := time.Since(began); c.target.peak != c.peak || took > c.within {
					t.Errorf("got %d reads in flight and %v, want %d and at most %v", c.target.peak, took, c.peak, c.within)
				}
				read := map[uint64]bool{}
				for _, e := range trace.Entries() {
					if e.Outcome == OK {
						read[e.Seq] = true
					}
				}
				if len(read) != len(keys) || trace.Len() != len(keys) {
					t.Errorf("got %d keys in %d recorded reads, want %d of each", len(read), trace.Len(), len(keys))
				}
			})
		})
	}
}
