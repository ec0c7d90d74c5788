package watermark

import (
	"errors"
	"fmt"
	"log/slog"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// Options connect a watermark to its log.
type Options struct {
	// Log provides the data directory, durability class, sync interval and logger.
	Log storage.Options
	// FS is a fail-stop file system that records its first error in Failure.
	FS      vfs.FS
	Failure *storage.Failure
	// Created means that a complete log existed before, so a missing watermark is an error.
	Created bool
	// Lose is called if the log has lost its tail. It durably writes hs to the log, in a batch whose sequence number
	// exceeds after.Seq, and returns the log's new end.
	Lose func(hs raft.HardState, after End) (End, error)
}

// Open compares a loaded log with its watermark, the file that records how far the log was durable. See the package
// comment for the possible outcomes. The loaded state must already be durable.
func Open(o Options, end End, hs raft.HardState) (*Watermark, error) {
	f, err := openFile(o.FS, o.Log.Dir, end.Seq > 0 || o.Created)
	if err != nil {
		return nil, err
	}

	if f.damage != nil {
		o.Log.Logger.Warn("raft log watermark has a corrupt slot; using the intact ones",
			slog.Uint64("node", uint64(o.Log.Node)), slog.Any("err", f.damage))
	}

	w := newWatermark(f, o.Log.WatermarkSyncInterval, o.Failure)
	now := NewMark(end, hs)
	if end.Seq < f.newest.Seq {
		now, err = o.recordLoss(now, hs, f.newest)
	} else {
		err = checkHistory(now, f.newest)
	}
	if err == nil {
		err = w.set(now)
	}
	if err != nil {
		return nil, errors.Join(err, w.Close(nil))
	}
	if o.Log.Sync == storage.SyncFsync {
		w.start()
	}

	return w, nil
}

// checkHistory returns an error if the log and the watermark disagree about the same batch.
func checkHistory(now, durable Mark) error {
	if now.Seq != durable.Seq || now == durable {
		return nil
	}
	return corrupt("the log and its watermark belong to different histories: batch %d has chain %016x, ends at %v; "+
		"want %016x, %v",
		now.Seq, now.Chain, now.Last, durable.Chain, durable.Last)
}

// recordLoss durably records in the log that its tail was lost, and restores the term and vote from m. If the process
// crashes before this completes, the next start detects the loss again.
func (o Options) recordLoss(short Mark, hs raft.HardState, m Mark) (Mark, error) {
	after := afterLoss(hs, m)
	end, err := o.Lose(after, m.End)
	if err != nil {
		return Mark{}, fmt.Errorf("record the loss: %w", err)
	}
	o.Log.Logger.Error("raft log lost its end: it is shorter than its watermark; this server neither votes nor "+
		"campaigns until it has caught up", slog.Uint64("node", uint64(o.Log.Node)),
		slog.String("dir", o.Log.Dir), slog.Uint64("batches", short.Seq), slog.Uint64("batches_durable", m.Seq),
		slog.String("last", short.Last.String()), slog.String("last_durable", m.Last.String()),
		slog.Uint64("term", uint64(hs.Term)), slog.Uint64("term_durable", uint64(m.Term)),
		slog.String("salvage", o.FS.PathJoin(storage.LogDir(o.Log.Dir), SalvageName)))
	return NewMark(end, after), nil
}

// afterLoss merges hs, the hard state of a truncated log, with the newer mark m.
func afterLoss(hs raft.HardState, m Mark) raft.HardState {
	switch {
	case m.Term > hs.Term:
		hs.Term = m.Term
		hs.Vote = m.Vote
	case m.Term == hs.Term && hs.Vote == raft.None:
		hs.Vote = m.Vote
	}

	for _, id := range [...]raft.EntryID{m.Last, m.Lost} {
		if id.UpToDate(hs.Recover) {
			hs.Recover = id
		}
	}

	if hs.Recover == (raft.EntryID{}) {
		// The log was empty when the mark was written, and it is unknown which later entries were lost.
		hs.Recover = raft.EntryID{Term: max(1, hs.Term)}
	}
	return hs
}

// Forgotten returns the error for a log that was created but is now partly or wholly missing.
func Forgotten(what string) error {
	return corrupt("%s: the node has lost its record of votes; add a new node under a new id, or use raftmark restore "+
		"if no quorum is left", what)
}
