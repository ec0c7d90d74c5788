package server

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
)

// ReclaimAnswer is the response to POST /reclaim.
type ReclaimAnswer struct {
	Node raft.NodeID `json:"node"`
	// FreeBytesBefore and FreeBytes are the free space on the data directory's file system before and after compaction.
	FreeBytesBefore int64 `json:"free_bytes_before"`
	FreeBytes       int64 `json:"free_bytes"`
}

const (
	// A node compacts its state machine if deleted data occupies at least reclaimBytesMin and 1/reclaimPart of its
	// files. If disk space is low, any deleted data or garbage in blob files triggers a compaction.
	reclaimBytesMin = 16 << 20
	reclaimPart     = 4
	// reclaimPoll is the interval between checks for deleted data. If a compaction leaves deleted data behind and no more
	// is deleted, retries back off exponentially, up to reclaimRetryMax.
	reclaimPoll     = time.Second
	reclaimRetryMax = time.Minute
	// A compaction of the state machine leaves at least 1/reclaimKeepsPart of the reserve free.
	reclaimKeepsPart = 4
)

// reclaimDue reports whether a compaction is worth its cost. The state machine bounds its garbage by itself, so that
// counts only if disk space is low.
func reclaimDue(usage kv.DiskUsage, low bool) bool {
	return usage.Deleted >= max(reclaimBytesMin, usage.Total/reclaimPart) || (low && reclaimable(usage) > 0)
}

func reclaimable(usage kv.DiskUsage) uint64 { return usage.Deleted + usage.Garbage }

// watchDeletes frees the space of deleted keys until the replica stops. Pebble compacts only as new writes fill its
// levels, so an idle or full node would otherwise keep that space.
func (n *Node) watchDeletes() {
	m, ok := n.machine.(reclaimer)
	if !ok {
		return
	}

	tick := time.NewTicker(reclaimPoll)
	defer tick.Stop()

	var left uint64 // bytes of deleted data left by the last compaction
	var retryAt time.Time
	pause := reclaimPoll
	for {
		select {
		case <-n.replica.Done():
			return
		case <-tick.C:
		}

		disk := n.space.disk()
		if disk.LacksInodes { // a compaction creates files before it removes any
			continue
		}

		usage := m.DiskUsage()
		if !reclaimDue(usage, disk.Low) || (reclaimable(usage) <= left && time.Now().Before(retryAt)) {
			continue
		}
		if reclaimable(usage) > left {
			pause = reclaimPoll
		}

		// Closing the state machine ends the compaction after its current step.
		if err := n.reclaimMachine(context.Background(), m); err != nil && !n.stopping.Load() {
			n.config.Logger.Warn("cannot reclaim the space of deleted keys", "node", uint64(n.config.Node), "err", err)
		}

		left = reclaimable(m.DiskUsage())
		pause = min(2*pause, reclaimRetryMax)
		retryAt = time.Now().Add(pause)
	}
}

// reclaimMachine compacts the state machine. Compactions run one at a time, because each may use all available space.
func (n *Node) reclaimMachine(ctx context.Context, m reclaimer) error {
	select {
	case n.space.reclaiming <- struct{}{}:
		defer func() { <-n.space.reclaiming }()
	case <-ctx.Done():
		return fmt.Errorf("wait for the compaction in progress: %w", ctx.Err())
	}

	keep := n.space.reserve / reclaimKeepsPart
	before := m.DiskUsage().Total
	lacking, err := m.Reclaim(ctx, func() uint64 { return n.space.freeAbove(keep) })
	if err != nil {
		return err
	}

	if lacking > 0 {
		return fmt.Errorf("%w: compacting part of the state machine needs up to %d bytes of temporary space, more "+
			"than was available; delete more keys or free space", replica.ErrDiskFull, lacking)
	}

	after := m.DiskUsage().Total
	n.config.Logger.Info("state machine compacted", "node", uint64(n.config.Node), "bytes_before", before, "bytes", after)
	return nil
}

// serveReclaim compacts the log and the state machine. It has no time limit of its own: a large state takes minutes.
func (n *Node) serveReclaim(w http.ResponseWriter, r *http.Request) {
	if !n.decodeRequest(w, r, &struct{}{}) {
		return
	}

	answer := ReclaimAnswer{Node: n.config.Node, FreeBytesBefore: clampBytes(n.space.freeAbove(0))}
	err := n.replica.Shrink(r.Context())
	if m, ok := n.machine.(reclaimer); ok && err == nil {
		err = n.reclaimMachine(r.Context(), m)
	}
	if err != nil {
		code, status := codeOf(err)
		n.refuse(w, code, status, err)
		return
	}

	answer.FreeBytes = clampBytes(n.space.freeAbove(0))
	writeJSON(w, answer)
}
