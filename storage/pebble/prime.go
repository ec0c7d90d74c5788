package pebble

import (
	"errors"
	"fmt"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/internal/procs"
	"github.com/raftmark/raftmark/internal/stagger"
)

// What Prime leaves to the engine: WALs of full length, and behind them the memtables that it uses in turns.
const (
	primedWALsMin = 4
	// primePieces is in how many pieces a WAL is filled, of which the memtable holds all but one.
	primePieces = 32
)

// Prime writes about size bytes that mean nothing to an engine that was just opened with memtables of memTableBytes,
// and rotates WALs and memtables, so that it has files and memory to write to that were written to before. A sync that
// overwrites a file has no metadata to write, and an entry that is copied to memory which was used before meets no page
// fault: on a virtual machine whose host has yet to find the page, that costs more than all the rest of the append.
// Nothing of it is left in the store: key must be one that is never used.
//
// The memtable in use is left filled to a part that depends on the node, so that not all nodes write theirs to a table
// at the same moment.
func Prime(db *pebble.DB, key []byte, node uint64, memTableBytes, size int) error {
	return (&primer{db: db, key: key}).run(node, memTableBytes, size)
}

// primer does the work of [Prime]. It may run concurrently with appends, whose fsyncs then include its writes.
type primer struct {
	db           *pebble.DB
	key          []byte
	stop, failed <-chan struct{} // either ends the work with errPrimeStopped
}

var errPrimeStopped = errors.New("prefilling stopped")

func (p *primer) run(node uint64, memTableBytes, size int) error {
	full := min(size/primedWALsMin, memTableBytes)
	piece := make([]byte, max(1, full/primePieces))
	if err := p.fillWAL(piece, primePieces); err != nil { // the one there is
		return err
	}
	// The engine begins with a small memtable, and each is twice as large as the one before. One batch of half the
	// largest takes it there at once.
	if err := p.fillMemTable(make([]byte, full/2-full/primePieces)); err != nil {
		return err
	}
	if err := errors.Join(p.fillWAL(piece, primePieces/2), p.flush()); err != nil {
		return err
	}
	for range size/max(1, full) - primedWALsMin/2 {
		for range primePieces - 1 {
			if err := p.fillMemTable(piece); err != nil {
				return err
			}
		}
		if err := errors.Join(p.fillWAL(piece, 1), p.flush()); err != nil {
			return err
		}
	}
	for left := int(stagger.Share(node) * float64(full-len(piece))); left > 0; left -= len(piece) {
		if err := p.fillMemTable(piece[:min(left, len(piece))]); err != nil {
			return err
		}
	}
	return nil
}

// fillWAL writes to the WAL, and not to the memtable.
func (p *primer) fillWAL(piece []byte, times int) error {
	for range times {
		if err := p.givingWay(func() error { return p.db.LogData(piece, pebble.NoSync) }); err != nil {
			return err
		}
	}
	return nil
}

// fillMemTable writes to both. The same batch deletes it, so that it is never in a table, whenever the process ends.
func (p *primer) fillMemTable(piece []byte) error {
	b := p.db.NewBatch()
	if err := errors.Join(b.Set(p.key, piece, nil), b.SingleDelete(p.key, nil)); err != nil {
		return errors.Join(err, b.Close())
	}
	return errors.Join(p.givingWay(func() error { return b.Commit(pebble.NoSync) }), b.Close())
}

func (p *primer) flush() error {
	flushed, err := p.db.AsyncFlush()
	if err != nil {
		return err
	}
	select {
	case <-flushed:
		return nil
	case <-p.stop:
	case <-p.failed:
	}
	return errPrimeStopped
}

// giveWayMax bounds the pause after one piece of work: a disk that hangs needs no more of it.
const giveWayMax = 10 * time.Millisecond

// givingWay does a piece of work that nobody waits for, and pauses for as long as it took. Otherwise nodes with the
// same disk or the same processors would answer nobody meanwhile.
func (p *primer) givingWay(work func() error) error {
	began := time.Now()
	err := work()
	select {
	case <-time.After(min(time.Since(began), giveWayMax)):
		return err
	case <-p.stop:
	case <-p.failed:
	}
	return errPrimeStopped
}

// primeLater starts the prefilling that Open has left out, if any. It needs mu.
func (l *Log) primeLater() {
	if !l.unprimed {
		return
	}
	l.unprimed = false
	p, o := &primer{db: l.db, key: fillerKey(), stop: l.closing, failed: l.failure.Failed()}, &l.options
	l.priming.Go(func() {
		procs.Of(o.Procs).Borrow()
		defer procs.Of(o.Procs).Return()
		err, panicked := l.failure.Guard(func() error { return p.run(uint64(o.Node), o.MemTableBytes, o.WALPrimeBytes) })
		l.primePanicked = panicked
		if err != nil && !errors.Is(err, errPrimeStopped) {
			_ = l.failure.Set(fmt.Errorf("prefill write-ahead log: %w", err))
		}
	})
}
