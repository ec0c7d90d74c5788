package replica

import (
	"github.com/raftmark/raftmark/raft"
)

// fetched is the result of a raft.Fetch request.
type fetched struct {
	fetch raft.Fetch
	span  raft.Span
	err   error
}

// runFetcher reads entries for slow followers from the log, concurrently with the event loop.
func (r *Replica) runFetcher() {
	for fetches := range r.fetches.batches() {
		for _, f := range fetches {
			span, err := r.log.Read(f.After, f.Upto, f.BytesMax)
			if err != nil {
				r.logger.Warn("cannot read the log for a slow follower", "peer", f.To, "index", f.After, "err", err)
			}
			r.inbox.post(func(w *work) { w.fetched = append(w.fetched, fetched{fetch: f, span: span, err: err}) })
		}
	}
}
