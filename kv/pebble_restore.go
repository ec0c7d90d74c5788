package kv

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
)

const (
	// tablesName is the subdirectory in which Restore builds tables. Its contents are temporary.
	tablesName = "restore"
	// tableBytesMax is the approximate maximum size of a table.
	tableBytesMax = 32 << 20
	// tableLevel is Pebble's last level, where tables are ingested if nothing overlaps them.
	tableLevel = 6
)

// Restore implements replica.Machine. It builds new tables, including the applied index, and replaces the old state
// with them in one edit of Pebble's manifest. A crash therefore leaves either the old state or the new one. The old
// state is readable until that edit, and open snapshot views are unaffected. The new state is durable when Restore
// returns.
//
// Switching to a second database would also work, but every read, view and flush would have to follow the switch.
//
// Instead of a state stream, r may hold a receipt: the record with which [Pebble.Stage] identifies the tables that it
// has already built.
func (m *Pebble) Restore(index raft.Index, r io.Reader) error {
	tables, err := m.tablesOf(index, r)
	if err == nil {
		err = m.take(tables)
	}
	if enterErr := m.enter(); enterErr == nil {
		err = errors.Join(err, m.engine(m.removeTables))
		m.mu.RUnlock()
	} else if err == nil {
		err = enterErr
	}
	if err != nil {
		return fmt.Errorf("restore state machine: %w", err)
	}
	return nil
}

// tablesOf returns the tables that hold the state in r, which is a stream or a receipt.
func (m *Pebble) tablesOf(index raft.Index, state io.Reader) ([]string, error) {
	r := bufio.NewReaderSize(state, streamPieceBytes)
	if head, _ := r.Peek(len(receiptMagic)); string(head) != receiptMagic { // ignore the Peek error; build will report it
		return m.build(m.tablesDir(), index, streamIndex(index, state), r)
	}
	receipt, err := io.ReadAll(io.LimitReader(r, int64(receiptBytes)+1))
	if err != nil {
		return nil, convertReadError(err)
	}
	staged, tables, err := m.stagedTables(receipt)
	if err == nil && staged != index {
		err = malformed("staged state of %d, want %d", staged, index)
	}
	return tables, err
}

// build replaces the contents of dir with tables that hold the state in r. It holds no lock while it reads, because r
// may block on the network.
func (m *Pebble) build(dir string, index, want raft.Index, r io.Reader) ([]string, error) {
	if err := m.enter(); err != nil {
		return nil, err
	}

	m.procs.Borrow()
	defer m.procs.Return()
	defer m.backlog.suspendPacing()()

	b := m.newTableBuilder(dir, tableLevel, tableBytesMax)
	m.mu.RUnlock()

	err := m.guard(func() error {
		if err := removeAll(b.fs, dir); err != nil {
			return err
		}
		got, err := b.build(index, r)
		if err == nil && got != want {
			err = malformed("state of %d, want %d", got, want)
		}
		return err
	})

	return b.tables, err
}

// take replaces the state with the given tables.
func (m *Pebble) take(tables []string) error {
	defer m.backlog.suspendPacing()()
	// Flush first, so that open views get their Pebble snapshots and no old data is flushed on top of the new state.
	if err := m.flush(); err != nil {
		return err
	}

	m.mu.Lock()
	defer m.mu.Unlock()

	if m.closed {
		return fmt.Errorf("state machine: %w", raft.ErrClosed)
	}

	m.viewsMu.Lock()
	defer m.viewsMu.Unlock()

	for _, v := range m.views {
		if err := v.pin(); err != nil {
			return err
		}
	}

	err := m.guard(func() error {
		everything := pebble.KeyRange{Start: appliedKey(), End: []byte{prefixEnd}}
		if _, err := m.db.IngestAndExcise(context.Background(), tables, nil, nil, everything); err != nil {
			return err
		}
		return m.load(m.db)
	})
	if err != nil {
		return m.failure.Set(err)
	}

	return nil
}

func (m *Pebble) tablesDir() string { return m.options.FS.PathJoin(m.dir, tablesName) }

// removeTables removes the tables that Restore built.
func (m *Pebble) removeTables() error { return removeAll(m.options.FS, m.tablesDir()) }

// removeFlushed removes the tables of an interrupted flush.
func (m *Pebble) removeFlushed() error {
	return removeAll(m.options.FS, m.options.FS.PathJoin(m.dir, flushName))
}

func removeAll(fsys vfs.FS, path string) error {
	if err := fsys.RemoveAll(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove %s: %w", path, err)
	}
	return nil
}
