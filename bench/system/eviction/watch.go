package eviction

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/finding"
)

// pollEvery is the interval between readings. A restart resets evicted_keys.
const pollEvery = time.Second

// Watch counts the evictions during one run. A nil Watch has seen none.
type Watch struct {
	servers []Server
	cancel  context.CancelFunc
	polling sync.WaitGroup

	mu         sync.Mutex
	counters   map[string]int64 // the last evicted_keys of each process, which may have several addresses
	evicted    int64
	eligible   int64 // the evictions that can have hit the load's keys
	incomplete bool  // a server restarted, reset its counter or did not answer
	absent     int64 // the excused keys that were certainly absent
	excused    int64
}

// Start begins to watch the servers. It returns nil if none of them can evict keys.
func Start(ctx context.Context, servers []Server) *Watch {
	if !slices.ContainsFunc(readAll(ctx, servers, "memory"), Fields.canEvict) {
		return nil
	}

	w := &Watch{servers: servers, counters: map[string]int64{}}
	w.poll(ctx, true)
	ctx, w.cancel = context.WithCancel(ctx)
	w.polling.Go(func() {
		for await.Pause(ctx, pollEvery) == nil {
			w.poll(ctx, false)
		}
	})
	return w
}

// poll adds the evictions since the last reading. A process that it has not seen before starts a new count.
func (w *Watch) poll(ctx context.Context, first bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	current := map[string]Fields{}
	for i, r := range readAll(ctx, w.servers, "server", "memory", "stats") {
		if r == nil {
			w.incomplete = true
			continue
		}
		current[cmp.Or(r["run_id"], w.servers[i].Address)] = r
	}

	for process, r := range current {
		now := r.Number("evicted_keys")
		before, known := w.counters[process]
		w.counters[process] = now
		if !known || now < before {
			w.incomplete = w.incomplete || !first
			continue
		}

		w.evicted += now - before
		if !r.onlyExpiring() {
			w.eligible += now - before
		}
	}
}

// Excuse applies [RemoveEvicted] to a part of the history whose keys were just read back.
func (w *Watch) Excuse(ctx context.Context, part *check.History) {
	if w == nil {
		return
	}
	w.poll(ctx, false)

	w.mu.Lock()
	defer w.mu.Unlock()
	limit := w.eligible - w.absent
	if w.incomplete && w.eligible > 0 {
		limit = math.MaxInt64
	}
	absent, unverified := removeEvicted(part, limit)
	w.absent += absent
	w.excused += unverified
}

// ExcuseKeys reports whether keys whose history is too large for Excuse may have been evicted, and counts them if so.
func (w *Watch) ExcuseKeys(keys int64) bool {
	if w == nil {
		return false
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	if w.eligible > 0 {
		w.excused += keys
	}
	return w.eligible > 0
}

// Excused returns the number of keys that were excused so far.
func (w *Watch) Excused() int64 {
	if w == nil {
		return 0
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	return w.excused
}

// Stop ends the watch, and returns its findings for the given run.
func (w *Watch) Stop(ctx context.Context, run int) (findings []result.Finding) {
	if w == nil {
		return nil
	}
	w.cancel()
	w.polling.Wait()
	w.poll(context.WithoutCancel(ctx), false)

	if w.evicted > 0 {
		findings = append(findings, result.NewFinding(finding.ServerEvicted, run, finding.Values{"evicted": w.evicted}))
	}
	if w.excused > 0 {
		findings = append(findings, result.NewFinding(finding.KeysEvicted, run, finding.Values{"keys": w.excused}))
	}
	return findings
}
