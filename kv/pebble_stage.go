package kv

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/cockroachdb/pebble/v2/sstable"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	logpebble "github.com/raftmark/raftmark/storage/pebble"
	"github.com/raftmark/raftmark/storage/statefile"
)

// A receipt is a small record that identifies a staged state, which is a received snapshot already converted to tables.
// Its layout is: magic (8 B), index (8 B), number of tables (4 B), little-endian.
const (
	receiptMagic = "rmstaged"
	receiptBytes = len(receiptMagic) + 8 + 4
	// stagedName is the subdirectory of the staged tables. Unlike the tablesName directory, it survives a restart.
	stagedName = "staged"
)

func (m *Pebble) stagedDir() string { return m.options.FS.PathJoin(m.dir, stagedName) }

// Stage implements snapshot.Stager. It builds the tables that Restore would build, and makes them durable. It may be
// called concurrently with Apply.
func (m *Pebble) Stage(index raft.Index, state io.Reader) (receipt []byte, err error) {
	tables, err := m.build(m.stagedDir(), index, index, state)
	if err == nil {
		err = m.guard(func() error { // the file system reports errors only through m.failure
			return errors.Join(logpebble.SyncDir(m.options.FS, m.stagedDir()), logpebble.SyncDir(m.options.FS, m.dir))
		})
	}
	if err != nil {
		return nil, fmt.Errorf("stage state: %w", err)
	}
	receipt = binary.LittleEndian.AppendUint64([]byte(receiptMagic), uint64(index))
	return binary.LittleEndian.AppendUint32(receipt, uint32(len(tables))), nil
}

// stagedTables decodes a receipt, and checks that its tables exist.
func (m *Pebble) stagedTables(receipt []byte) (index raft.Index, tables []string, err error) {
	if len(receipt) != receiptBytes || string(receipt[:len(receiptMagic)]) != receiptMagic {
		return 0, nil, malformed("%.40q is not a valid receipt", receipt)
	}
	numbers := receipt[len(receiptMagic):]
	count := int(binary.LittleEndian.Uint32(numbers[8:]))
	for number := 1; number <= max(1, count); number++ { // even an empty state has one table, for the applied index
		path := tablePath(m.options.FS, m.stagedDir(), number)
		if _, err := m.options.FS.Stat(path); err != nil {
			return 0, nil, fmt.Errorf("staged state is incomplete: %w: %w", err, storage.ErrCorrupt)
		}
		tables = append(tables, path)
	}
	return raft.Index(binary.LittleEndian.Uint64(numbers)), tables, nil
}

// CheckStaged implements snapshot.Stager. It verifies the checksum of every block of the staged tables.
func (m *Pebble) CheckStaged(receipt []byte) error {
	_, tables, err := m.stagedTables(receipt)
	if err != nil {
		return err
	}
	for _, path := range tables {
		if err := readTable(m.options, path, (*sstable.Reader).ValidateBlockChecksums); err != nil {
			return fmt.Errorf("check %s: %w: %w", path, err, storage.ErrCorrupt)
		}
	}
	return nil
}

// Unstage implements snapshot.Stager.
func (m *Pebble) Unstage() error {
	// The file system reports errors only through m.failure.
	return m.guard(func() error { return removeAll(m.options.FS, m.stagedDir()) })
}

// RemoveLeftovers removes the temporary files that an earlier process left in o.Dir, for any kind of state machine. It
// also removes a staged state, unless keepStaged is set. The caller must hold the lock on the data directory.
func RemoveLeftovers(o Options, keepStaged bool) error {
	o = o.WithDefaults()
	names := []string{tablesName, flushName, statefile.Name + ".tmp", versionName + ".tmp"}
	if !keepStaged {
		names = append(names, stagedName)
	}
	for _, name := range names {
		if err := removeAll(o.FS, o.FS.PathJoin(o.Dir, name)); err != nil {
			return err
		}
	}
	return nil
}
