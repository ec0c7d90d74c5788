package etcdclient

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// leaderTracker tracks the leader from the status that each server reports.
type leaderTracker struct {
	leader atomic.Pointer[server]

	mu    sync.Mutex
	terms map[*server]uint64 // terms of the servers that claim leadership
}

func newLeaderTracker() *leaderTracker { return &leaderTracker{terms: map[*server]uint64{}} }

// update records one server's status. If several servers claim leadership, the highest term wins.
func (b *leaderTracker) update(s *server, leads bool, term uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.terms, s)
	if leads {
		b.terms[s] = term
	}
	var best *server
	for one, its := range b.terms {
		if best == nil || its > b.terms[best] {
			best = one
		}
	}
	b.leader.Store(best)
}

// poll queries the status of s periodically until ctx is done.
func (b *leaderTracker) poll(ctx context.Context, s *server, pause, timeout time.Duration) {
	ticker := time.NewTicker(pause)
	defer ticker.Stop()
	for {
		leads, term := s.leads(ctx, timeout)
		b.update(s, leads, term)
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}
