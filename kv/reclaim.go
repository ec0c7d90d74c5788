package kv

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

// FreesSpace reports whether a node should accept command on a full disk: it deletes keys, with or without a session,
// or it opens the session that a client needs to delete keys.
func FreesSpace(command []byte) bool {
	op, err := decodeHeader(command)
	if err == nil && op == OpSession {
		op, err = decodeHeader(inner(command))
	}
	return err == nil && (op == OpDel || op == OpOpenSession)
}

// inner returns the command that a session command wraps. The result is meaningless if data is malformed.
func inner(data []byte) []byte {
	d := decoder{rest: data[2:]}
	for range 3 {
		d.uvarint("number")
	}
	return d.rest
}

// DiskUsage is the disk space of a [Pebble] state machine, in bytes.
type DiskUsage struct {
	Total   uint64 // of the tables and the blob files
	Deleted uint64 // the engine's estimate of what flushed deletes will free when they are compacted
	Garbage uint64 // of overwritten and deleted values in blob files, after their keys were compacted
}

// DiskUsage returns the current disk space, or zero after Close or a failure.
func (m *Pebble) DiskUsage() (usage DiskUsage) {
	if m.enter() != nil {
		return usage
	}
	defer m.mu.RUnlock()

	_ = m.engine(func() error { // the error is sticky
		metrics := m.db.Metrics()
		usage.Total = metrics.Table.Local.LiveSize + metrics.BlobFiles.LiveSize
		usage.Deleted = metrics.Table.Garbage.PointDeletionsBytesEstimate
		usage.Garbage = blobGarbage(metrics)
		return nil
	})
	return usage
}

// reclaimStepBytes is how much of the lowest level one step of Reclaim rewrites, unless one table is larger.
const reclaimStepBytes = 128 << 20

// Reclaim compacts the tables and then rewrites the blob files, which frees the space of deleted and overwritten values
// that no open snapshot view needs. It returns once the old files are deleted. It may be called concurrently with
// Apply, but not with itself.
//
// A compaction writes its output before it deletes its input, so Reclaim compacts one key range at a time. Before each
// step, it calls the function available to learn how many bytes it may write, and skips the step if that is not enough.
// It returns the largest space requirement of any skipped step. Requirements are estimates that ignore open views;
// Options.KeepFreeBytes is the hard limit, and the only one for the rewrite of a blob file.
func (m *Pebble) Reclaim(ctx context.Context, available func() uint64) (lacking uint64, err error) {
	m.procs.Borrow()
	defer m.procs.Return()
	defer m.backlog.suspendPacing()()
	m.blobs.reclaims.Add(1)
	defer m.blobs.reclaims.Add(-1)

	err = m.flush()
	if err == nil {
		err = m.markRetained()
	}
	for from := appliedKey(); err == nil && from != nil; {
		var need uint64
		from, need, err = m.reclaimStep(ctx, from, available())
		lacking, err = max(lacking, need), cmp.Or(err, ctx.Err())
	}
	if err == nil {
		var need uint64
		need, err = m.dropGarbage(ctx)
		lacking = max(lacking, need)
	}
	if err == nil {
		err = m.awaitDeletions(ctx)
	}
	if err != nil {
		return 0, fmt.Errorf("compact the state machine: %w", err)
	}
	return lacking, nil
}

// reclaimStep compacts one key range, starting at the given key. next is the start of the next range, or nil at the
// end.
func (m *Pebble) reclaimStep(
	ctx context.Context, from []byte, available uint64,
) (next []byte, lacking uint64, _ error) {
	levels, err := m.levels()
	if err != nil {
		return nil, 0, err
	}

	step := tableSpan{first: from, last: []byte{prefixEnd}}
	bottom := levels[tableLevel]
	for i, t := range bottom[:max(0, len(bottom)-1)] {
		if bytes.Compare(t.last, from) <= 0 {
			continue
		}
		step.bytes += t.bytes
		if step.bytes+bottom[i+1].bytes > min(reclaimStepBytes, available/4) {
			step.last, next = t.last, append(slices.Clone(t.last), 0)
			break
		}
	}

	inputs := compactionInputs(levels, step)
	if len(inputs) == 0 {
		return next, 0, nil
	}
	if err := m.enter(); err != nil {
		return nil, 0, err
	}
	defer m.mu.RUnlock()

	err = m.engine(func() error {
		for _, input := range inputs {
			if input.bytes <= available {
				continue
			}
			// The output may still fit, if most of the input is deleted.
			live, err := liveBytes(m.db, input)
			if err != nil {
				return err
			}
			live += live / 8
			if live > available { // add 12.5% for indexes and filters
				lacking = min(live, input.bytes)
				return nil
			}
		}

		fits, err := m.compact(ctx, step)
		if !fits {
			lacking = slices.MaxFunc(inputs, func(a, b tableSpan) int { return cmp.Compare(a.bytes, b.bytes) }).bytes
		}
		return err
	})

	return next, lacking, err
}

// stepAbortsMax is the number of aborted compactions after which Reclaim gives up on a step. Pebble runs automatic
// compactions before manual ones and before rewrites of blob files, and may retry a level 0 compaction indefinitely.
const stepAbortsMax = 4

// compact compacts the keys of step, and reports false if that failed for lack of space.
func (m *Pebble) compact(ctx context.Context, step tableSpan) (fits bool, _ error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	go func() {
		select {
		case <-m.rewriteParked: // it may occupy the engine's only slot for a compaction
			cancel()
		case <-ctx.Done():
		}
	}()

	var stuck atomic.Bool
	defer m.space.afterAborts(stepAbortsMax, func() { stuck.Store(true); cancel() })()

	err := m.db.Compact(ctx, step.first, step.last, false)
	switch {
	case errors.Is(err, errCompactionSpace):
		return false, nil
	case err != nil && errors.Is(err, ctx.Err()):
		return !stuck.Load(), nil
	default:
		return true, err
	}
}

// tableSpan holds the inclusive key range and the total size of one or more tables, without their blob files.
type tableSpan struct {
	first, last []byte
	bytes       uint64
}

func (s tableSpan) overlaps(other tableSpan) bool {
	return bytes.Compare(s.first, other.last) <= 0 && bytes.Compare(other.first, s.last) <= 0
}

// expand returns the span that covers s and the tables that overlap it, with the size of those tables.
func (s tableSpan) expand(tables []tableSpan) tableSpan {
	all := tableSpan{first: s.first, last: s.last}
	for _, t := range tables {
		if !s.overlaps(t) {
			continue
		}
		if bytes.Compare(t.first, all.first) < 0 {
			all.first = t.first
		}
		if bytes.Compare(t.last, all.last) > 0 {
			all.last = t.last
		}
		all.bytes += t.bytes
	}
	return all
}

// compactionInputs estimates the input of each compaction that moves the keys of step down by one level.
func compactionInputs(levels [][]tableSpan, step tableSpan) (inputs []tableSpan) {
	for i, level := range levels[:tableLevel] {
		upper := step.expand(level)
		for i == 0 && upper.expand(level).bytes > upper.bytes { // the tables of level 0 overlap each other
			upper = upper.expand(level)
		}

		if upper.bytes == 0 {
			continue
		}

		input := upper
		if j := slices.IndexFunc(levels[i+1:], func(l []tableSpan) bool { return len(l) > 0 }); j >= 0 {
			input = upper.expand(levels[i+1+j])
			if j > 0 {
				input.bytes = min(input.bytes, splitOverlapBytes(levels[i+1+j]))
			}
			input.bytes += upper.bytes
		}
		inputs = append(inputs, input)
	}

	return inputs
}

// splitOverlapBytes returns an upper bound on the bytes in level that a table overlaps after it was compacted into the
// empty level above. Pebble splits such a table when its overlap reaches ten times the target table size. The target
// size is 4 MiB for a level of up to 64 MiB, and doubles each time the level size grows tenfold. The bound includes a
// safety factor of two.
func splitOverlapBytes(level []tableSpan) uint64 {
	target := uint64(4 << 20)
	for above := (tableSpan{last: []byte{prefixEnd}}).expand(level).bytes / 10; above > 64<<20; above /= 10 {
		target *= 2
	}
	return 20 * target
}

// blobHandleBytes is an upper bound on the size of a table's reference to a value in a blob file.
const blobHandleBytes = 16

// liveBytes returns the size of the keys in s, and of those values that a compaction would copy.
func liveBytes(db *pebble.DB, s tableSpan) (size uint64, _ error) {
	iter, err := db.NewIter(&pebble.IterOptions{LowerBound: s.first, UpperBound: append(slices.Clone(s.last), 0)})
	if err != nil {
		return 0, err
	}
	for valid := iter.First(); valid; valid = iter.Next() {
		size += uint64(len(iter.Key()))
		if value := iter.LazyValue(); value.Fetcher != nil && value.Fetcher.BlobFileID != 0 {
			size += blobHandleBytes
		} else {
			size += uint64(value.Len())
		}
	}
	return size, iter.Close()
}

// levels returns the tables of each level.
func (m *Pebble) levels() (levels [][]tableSpan, _ error) {
	if err := m.enter(); err != nil {
		return nil, err
	}
	defer m.mu.RUnlock()

	err := m.engine(func() error {
		all, err := m.db.SSTables()
		levels = make([][]tableSpan, len(all))
		for i, tables := range all {
			for _, t := range tables {
				levels[i] = append(levels[i], tableSpan{first: t.Smallest.UserKey, last: t.Largest.UserKey, bytes: t.Size})
			}
		}
		return err
	})

	return levels, err
}
