package server

import (
	"context"
	"fmt"
	"net/http"
	"time"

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
	// A node compacts its state machine if dead values occupy at least reclaimBytesMin and 1/reclaimPart of its files.
	// That bounds the bytes rewritten per byte freed. If disk space is low, any dead value triggers a compaction.
	reclaimBytesMin = 16 << 20
	reclaimPart     = 4
	// reclaimPoll is the interval between checks for dead values. If a compaction leaves some behind, retries back off
	// exponentially, up to reclaimRetryMax. The limit is reclaimRetryMaxLow if disk space is or was too low.
	reclaimPoll        = time.Second
	reclaimRetryMax    = time.Hour
	reclaimRetryMaxLow = time.Minute
	// A compaction of the state machine leaves at least 1/reclaimKeepsPart of the reserve free.
	reclaimKeepsPart = 4
)

// reclaimDue reports whether a compaction is worth its cost.
func reclaimDue(deadBytes, totalBytes uint64, low bool) bool {
	return deadBytes >= max(reclaimBytesMin, totalBytes/reclaimPart) || (low && deadBytes > 0)
}

// reclaimSchedule keeps a node from repeating a compaction that cannot free the dead values.
type reclaimSchedule struct {
	left    uint64 // bytes of dead values that the last compaction left
	lacked  bool   // whether the last compaction failed
	endedAt time.Time
	pause   time.Duration // between endedAt and the next retry
}

// due reports whether to compact now. New dead values that are worth a compaction by themselves end the backoff.
func (s *reclaimSchedule) due(now time.Time, deadBytes, totalBytes uint64, low bool) bool {
	s.left = min(s.left, deadBytes)
	if reclaimDue(deadBytes-s.left, totalBytes, low) {
		s.pause = 0
		return true
	}

	pause := s.pause
	if low || s.lacked {
		pause = min(pause, reclaimRetryMaxLow)
	}
	return reclaimDue(deadBytes, totalBytes, low) && now.Sub(s.endedAt) >= pause
}

// ended records the outcome of a compaction.
func (s *reclaimSchedule) ended(now time.Time, leftBytes uint64, err error) {
	s.left = leftBytes
	s.lacked = err != nil
	s.endedAt = now
	s.pause = min(2*max(s.pause, reclaimPoll), reclaimRetryMax)
}

// watchDeadValues frees the space of deleted and overwritten values until the replica stops. Pebble compacts only as
// new writes fill its levels, so it would keep that space if the node is idle or full, or if the writes are small.
func (n *Node) watchDeadValues() {
	m, ok := n.machine.(reclaimer)
	if !ok {
		return
	}

	tick := time.NewTicker(reclaimPoll)
	defer tick.Stop()

	meter := m.NewDeadMeter()
	var schedule reclaimSchedule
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

		total := m.DiskUsage().Total
		worthMeasuring := reclaimDue(total, total, disk.Low)
		if !worthMeasuring || !schedule.due(time.Now(), meter.Step(disk.Low), total, disk.Low) {
			continue
		}

		// Closing the state machine ends the compaction after its current step.
		err := n.reclaimMachine(context.Background(), m)
		if err != nil && !n.stopping.Load() {
			n.config.Logger.Warn("cannot reclaim the space of dead values", "node", uint64(n.config.Node), "err", err)
		}
		schedule.ended(time.Now(), meter.Step(disk.Low), err)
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
