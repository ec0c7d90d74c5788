package segments

import (
	"slices"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// batchBytesKept is the maximum size of the batch buffer that is retained between appends.
const batchBytesKept = 4 << 20

// batch holds the records of one append, which are written together.
type batch struct {
	bytes   []byte
	records []record
}

// record is a record in a batch, or one read from a segment.
type record struct {
	header
	at      int64           // offset in batch.bytes or in the segment
	next    watermark.Chain // chain hash after this record
	payload []byte
}

// add adds a record. The payload function appends the record's body.
func (b *batch) add(h header, payload func(dst []byte) []byte) {
	b.records = append(b.records, record{header: h, at: int64(len(b.bytes))})
	b.bytes = payload(append(b.bytes, make([]byte, headerBytes)...))
}

// seal fills in the record headers. Sequence numbers and the hash chain continue from end.
func (b *batch) seal(end watermark.End) {
	for i := range b.records {
		r := &b.records[i]
		upto := int64(len(b.bytes))
		if i+1 < len(b.records) {
			upto = b.records[i+1].at
		}
		r.seq = end.Seq + uint64(i) + 1
		r.chain = end.Chain
		r.final = i == len(b.records)-1
		r.next = r.seal(b.bytes[r.at:upto])
		r.payload = b.bytes[r.at+headerBytes : upto]
		end.Chain = r.next
	}
}

// begin starts a batch of about size bytes. It switches to the next segment if the active one is full and the next is
// ready. mu must be held.
func (l *Log) begin(size int) {
	if cap(l.batch.bytes) > batchBytesKept {
		l.batch.bytes = nil
	}

	l.batch = batch{bytes: l.batch.bytes[:0], records: l.batch.records[:0]}
	current := l.writes[len(l.writes)-1]
	if current.used > 0 && current.used+int64(size) > l.segmentBytes() {
		if next, ready := l.allocator.takeExisting(); ready {
			l.segments, l.writes = append(l.segments, next.segment), append(l.writes, next)
			current = next
		}
	}
	if current.used == 0 {
		s := l.contents.state
		h := header{kind: kindBegin, prev: s.First, last: s.Last, salt: uint32(storage.NewNonce())}
		l.batch.add(h, func(dst []byte) []byte { return appendBegin(dst, s) })
	}
}

func (l *Log) segmentBytes() int64 { return int64(l.options.MemTableBytes) }

// write writes the batch. If synced is set, the returned wait function blocks until the batch is durable and, if the
// vote changed, until the watermark file is durable. mu must be held.
func (l *Log) write(synced bool) (wait func() error, err error) {
	to := l.writes[len(l.writes)-1]
	if to.used == 0 {
		// All earlier segments must be durable before the first record is written to a new segment.
		if err := l.syncFull(); err != nil {
			return nil, err
		}
	}

	l.batch.seal(l.contents.end)
	if _, err := to.file.WriteAt(l.batch.bytes, to.used); err != nil {
		return nil, err
	}
	if err := l.failure.Get(); err != nil {
		return nil, err
	}

	before := l.contents.state.HardState
	for _, r := range l.batch.records {
		r.at += to.used
		if err := l.contents.apply(r, to.segment); err != nil {
			return nil, err // Load would reject the record too
		}
	}

	to.used += int64(len(l.batch.bytes))
	if !synced {
		return func() error { return nil }, nil
	}

	m := watermark.NewMark(l.contents.end, l.contents.state.HardState)
	urgent := m.HardState() != watermark.NewMark(m.End, before).HardState()
	return func() error {
		if err := l.sync(m.Seq); err != nil {
			return err
		}
		return l.watermark.Note(m, urgent)
	}, nil
}

// syncFull syncs the segments before the active one, unless they are already durable. mu must be held.
func (l *Log) syncFull() error {
	if l.durable.Load() >= l.contents.end.Seq {
		return nil
	}

	full := l.writes[:len(l.writes)-1]
	for _, w := range full {
		if err := w.file.SyncData(); err != nil {
			return err
		}
	}

	if l.options.Sync == storage.SyncFsync {
		return nil // Log.sync closes the full segments later
	}

	for _, w := range full {
		if err := w.file.Close(); err != nil {
			return err
		}
	}

	l.writes = slices.Clone(l.writes[len(full):])
	return nil
}

// sync blocks until all records up to seq are durable. It also syncs any records written since.
func (l *Log) sync(seq uint64) error {
	l.syncing.Lock()
	defer l.syncing.Unlock()

	if l.durable.Load() >= seq {
		return l.failure.Get()
	}

	l.mu.RLock()
	upto := l.contents.end.Seq
	files := l.writes
	l.mu.RUnlock()

	for _, w := range files {
		if err := w.file.SyncData(); err != nil {
			return l.failure.Set(err)
		}
	}

	// An earlier failure may have left a hole before these records.
	if err := l.failure.Get(); err != nil {
		return err
	}

	l.durable.Store(upto)
	if len(files) == 1 {
		return nil
	}

	full := files[:len(files)-1]
	l.mu.Lock()
	l.writes = slices.Clone(l.writes[len(full):])
	l.mu.Unlock()

	for _, w := range full {
		if err := w.file.Close(); err != nil {
			return l.failure.Set(err)
		}
	}
	return nil
}

// lose durably writes hs after the log has lost its tail. The sequence numbers of the lost records are not reused.
func (l *Log) lose(hs raft.HardState, after watermark.End) (watermark.End, error) {
	l.begin(0)
	l.contents.end.Seq = after.Seq
	l.batch.add(header{kind: kindHardState, last: l.contents.state.Last}, func(dst []byte) []byte {
		return appendHardState(dst, hs)
	})
	if _, err := l.write(false); err != nil {
		return watermark.End{}, err
	}
	err := l.writes[len(l.writes)-1].file.SyncData()
	if err == nil {
		err = l.failure.Get()
	}
	return l.contents.end, err
}
