package pebble

import (
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/runs"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// batchSlackBytes is the space reserved in a batch for its header, the hard state and the end record.
const batchSlackBytes = 256

// batchKeepBytesMax is the size up to which Pebble reuses the buffer of a batch, instead of its default of 1 MiB.
const batchKeepBytesMax = 8 << 20

// build writes hs and the planned changes into a new batch. It also returns the batch's end record, which holds the
// sequence number, hash chain and last entry of the log. If filtered is set, the new runs will pass the flushFilter.
func (l *Log) build(hs *raft.HardState, p runs.Plan, filtered bool) (*pebble.Batch, watermark.End, error) {
	come := l.cutter.Cut(p.Spans)
	defer l.cutter.Clear()

	size := batchSlackBytes
	for _, r := range come {
		size += r.Bytes + runHeaderBytes + runKeyBytes + 16
	}

	b := builder{batch: l.db.NewBatchWithSize(size, pebble.WithMaxRetainedSizeBytes(batchKeepBytesMax)), end: l.end}
	err := l.fill(&b, hs, p.Cut, come, filtered)
	if err == nil {
		var e watermark.End
		if e, err = b.finish(p.Last); err == nil {
			return b.batch, e, nil
		}
	}
	return nil, watermark.End{}, errors.Join(err, b.batch.Close())
}

func (l *Log) fill(b *builder, hs *raft.HardState, cut raft.Index, come []runs.Run, filtered bool) error {
	if hs != nil {
		if err := b.setHardState(*hs); err != nil {
			return err
		}
	}
	if cut < l.state.Last.Index {
		if err := l.fillCut(b, cut); err != nil {
			return err
		}
	}

	b.merges = filtered // only now, because fillCut overwrites a run
	for _, r := range come {
		h := runHeader{first: r.Prev.Index + 1, prevTerm: r.Prev.Term, lastTerm: r.Last.Term, count: r.Count()}
		if err := b.setRun(h, r.Bytes, r.AppendTo); err != nil {
			return err
		}
	}
	return nil
}

// fillCut adds the removal of all entries above index cut to the batch. If a run (a group of entries stored under one
// key) extends past that index, it is rewritten without those entries.
func (l *Log) fillCut(b *builder, cut raft.Index) error {
	end := l.state.Last.Index + 1
	if cut <= l.state.First.Index {
		return b.removeRuns(l.lowest, end)
	}

	if err := b.removeRuns(cut+1, end); err != nil {
		return err
	}
	return l.visitRun(cut, func(h runHeader, encoded []byte) error {
		entries, err := decodeEntries(h, encoded)
		if err != nil || h.last() == cut {
			return err
		}

		head := entries[:cut-h.first+1]
		h.count = len(head)
		h.lastTerm = head[len(head)-1].Term
		return b.setRun(h, raft.EncodedBytes(head), func(dst []byte) []byte { return raft.AppendEntries(dst, head) })
	})
}
