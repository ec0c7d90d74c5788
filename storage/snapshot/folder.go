package snapshot

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/pebble"
)

// File names in the snapshot directory.
const (
	createName   = "create.tmp"
	createdName  = "created.snap"
	incomingName = "incoming.tmp"
	receivedName = "received.snap"
)

// Folder stores snapshots in a directory. It implements replica.Snapshots.
type Folder struct {
	options  Options
	disk     disk
	created  *created
	incoming *incoming
	stored   bool // this process stored the received snapshot
	closed   bool
}

// incoming is a snapshot that is being received.
type incoming struct {
	name []byte // encoded snapshot metadata
	file *file
	size uint64
	// staging is nil unless Options.Stager is set. In that case the state goes to the Stager, and the file gets only a
	// receipt, a small record that identifies the staged state.
	staging *staging
}

// Open opens or creates the directory, and removes everything except a received snapshot.
func Open(o Options) (*Folder, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, err
	}
	if err := pebble.MakeDir(o.FS, o.Dir); err != nil {
		return nil, fmt.Errorf("open snapshots: %w", err)
	}
	f := newFolder(o)
	if err := f.removeLeftovers(); err != nil {
		return nil, fmt.Errorf("open snapshots: %w", err)
	}
	return f, nil
}

func (f *Folder) path(name string) string { return f.options.FS.PathJoin(f.options.Dir, name) }

func (f *Folder) usable() error {
	if f.closed {
		return fmt.Errorf("snapshots: %w", raft.ErrClosed)
	}
	return f.disk.failure.Get()
}

// Failure returns the storage.Failure that records the first disk error.
func (f *Folder) Failure() *storage.Failure { return f.disk.failure }

// Create implements replica.Snapshots.
func (f *Folder) Create(s raft.Snapshot, stream func(write func([]byte) error) error) error {
	if err := f.usable(); err != nil {
		return err
	}

	c, err := f.create(s, stream)
	if err != nil {
		return fmt.Errorf("create snapshot %v: %w", s.Last, errors.Join(err, f.removeIfThere(createName)))
	}

	old := f.created
	f.created = c
	f.options.Logger.Info("snapshot created", "index", uint64(s.Last.Index), "bytes", c.size())
	if old != nil {
		if err := old.file.Close(); err != nil {
			return fmt.Errorf("close snapshot %v: %w", old.name.Last, err)
		}
	}
	return nil
}

func (f *Folder) create(s raft.Snapshot, stream func(write func([]byte) error) error) (c *created, err error) {
	out, err := f.disk.create(f.path(createName))
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, out.Close())
		}
	}()
	if c, err = f.encode(out, s, stream); err != nil {
		return nil, err
	}
	c.file = out
	return c, f.disk.rename(f.path(createName), f.path(createdName))
}

// Encode writes to out the bytes that Create would write to a file, for replica.Options.EncodeSnapshot. It does not
// touch the disk, and may be called concurrently with any other method.
func (f *Folder) Encode(out io.Writer, s raft.Snapshot, stream func(write func([]byte) error) error) error {
	_, err := f.encode(out, s, stream)
	return err
}

func (f *Folder) encode(out io.Writer, s raft.Snapshot, stream func(write func([]byte) error) error) (*created, error) {
	if err := s.Configuration.Validate(); err != nil {
		return nil, err
	}

	header := encodeHeader(version, appendName(nil, s))
	w, err := newWriter(out, header, f.options.BytesMax)
	if err != nil {
		return nil, err
	}

	// Fail even if stream ignores a write error.
	var failed error
	err = stream(func(p []byte) error {
		if failed == nil {
			failed = w.write(p)
		}
		return failed
	})

	if err = errors.Join(failed, err); err != nil {
		return nil, err
	}

	trailer, err := w.finish()
	return &created{name: s, header: header, trailer: trailer, dataBytes: w.data}, err
}

// Created implements replica.Snapshots.
func (f *Folder) Created() (raft.Snapshot, bool) {
	if f.created == nil {
		return raft.Snapshot{}, false
	}
	return f.created.name, true
}

// Read implements replica.Snapshots. If the created snapshot is corrupt, Read removes it.
func (f *Folder) Read(of raft.EntryID, offset uint64, bytesMax int) (raft.Chunk, error) {
	if err := f.usable(); err != nil {
		return raft.Chunk{}, err
	}

	c := f.created
	if c == nil || c.name.Last != of {
		return raft.Chunk{}, fmt.Errorf("read snapshot %v: not found: %w", of, raft.ErrOutOfRange)
	}
	if size := c.size(); offset >= size {
		return raft.Chunk{}, fmt.Errorf("read snapshot %v at %d: it has %d bytes: %w", of, offset, size, raft.ErrOutOfRange)
	}

	data := make([]byte, min(uint64(max(1, bytesMax)), c.size()-offset))
	if err := c.readAt(data, offset); err != nil {
		if errors.Is(err, storage.ErrCorrupt) {
			err = errors.Join(err, f.DropCreated())
			f.options.Logger.Warn("created snapshot is corrupt", "index", uint64(of.Index), "err", err)
		}
		return raft.Chunk{}, fmt.Errorf("read snapshot %v at %d: %w", of, offset, err)
	}

	return raft.Chunk{
		Snapshot: c.name,
		Offset:   offset,
		Data:     data,
		Done:     offset+uint64(len(data)) == c.size(),
	}, nil
}

// Store implements replica.Snapshots. An out-of-order chunk changes nothing, and the error wraps raft.ErrOutOfRange.
// Any other error discards the incoming snapshot.
func (f *Folder) Store(c raft.Chunk) error {
	if err := f.usable(); err != nil {
		return err
	}
	name := appendName(nil, c.Snapshot)
	if in := f.incoming; c.Offset > 0 && (in == nil || in.size != c.Offset || !bytes.Equal(in.name, name)) {
		return fmt.Errorf("store snapshot %v at %d: chunk is out of order: %w",
			c.Snapshot.Last, c.Offset, raft.ErrOutOfRange)
	}
	err := f.store(c, name)
	if err != nil {
		return fmt.Errorf("store snapshot %v at %d: %w", c.Snapshot.Last, c.Offset, errors.Join(err, f.DropIncoming()))
	}
	return nil
}

func (f *Folder) store(c raft.Chunk, name []byte) error {
	if c.Offset == 0 {
		if err := f.begin(name); err != nil {
			return err
		}
	}

	in := f.incoming
	in.size += uint64(len(c.Data))
	if in.size > uint64(f.options.BytesMax) {
		return fmt.Errorf("%w: more than %d bytes", ErrTooLarge, f.options.BytesMax)
	}

	add := (*incoming).write
	if in.staging != nil {
		add = f.stage
	}
	if err := add(in, c); err != nil || !c.Done {
		return err
	}
	if err := in.file.Sync(); err != nil {
		return err
	}
	if err := f.disk.rename(f.path(incomingName), f.path(receivedName)); err != nil {
		return err
	}

	f.incoming = nil
	f.stored = true
	if err := errors.Join(f.disk.syncDir(f.options.Dir), in.file.Close()); err != nil {
		return err
	}

	f.options.Logger.Info("snapshot received", "index", uint64(c.Snapshot.Last.Index), "bytes", in.size)
	return nil
}

// begin starts receiving a snapshot. name is its encoded metadata.
func (f *Folder) begin(name []byte) error {
	if err := f.DropIncoming(); err != nil {
		return err
	}
	if f.Staging() { // the Stager can hold only one staged state
		if err := f.Discard(); err != nil {
			return err
		}
	}

	out, err := f.disk.create(f.path(incomingName))
	if err != nil {
		return err
	}
	f.incoming = &incoming{name: name, file: out}
	if f.Staging() {
		f.incoming.staging = newStaging(f.options.Stager, name)
	}
	return nil
}

// write appends c to the file. After the last chunk it reads the whole file back to verify it.
func (in *incoming) write(c raft.Chunk) error {
	if _, err := in.file.Write(c.Data); err != nil || !c.Done {
		return err
	}
	r, _, err := newIncomingReader(io.NewSectionReader(in.file, 0, int64(in.size)), in.name)
	if err == nil {
		_, err = io.Copy(io.Discard, r)
	}
	return err
}

// Received implements replica.Snapshots. The returned reader verifies each block. It returns an error that wraps
// storage.ErrCorrupt if the file is corrupt, and io.EOF only after the whole file was verified. If the snapshot was
// staged, the reader yields the Stager's receipt.
func (f *Folder) Received() (s raft.Snapshot, state io.ReadCloser, ok bool, err error) {
	if err := f.usable(); err != nil {
		return raft.Snapshot{}, nil, false, err
	}

	in, err := f.disk.open(f.path(receivedName))
	if errors.Is(err, fs.ErrNotExist) {
		return raft.Snapshot{}, nil, false, nil
	}
	if err != nil {
		return raft.Snapshot{}, nil, false, fmt.Errorf("open received snapshot: %w", err)
	}

	info, err := in.Stat()
	if err != nil {
		return raft.Snapshot{}, nil, false, fmt.Errorf("open received snapshot: %w", errors.Join(err, in.Close()))
	}

	r, s, err := newReader(io.NewSectionReader(in, 0, info.Size()))
	if err != nil {
		return raft.Snapshot{}, nil, false, fmt.Errorf("open received snapshot: %w", errors.Join(err, in.Close()))
	}
	if r.receipt && f.Staging() && !f.stored {
		return s, received{Reader: &checkedReceipt{file: r, stager: f.options.Stager}, Closer: in}, true, nil
	}
	return s, received{Reader: r, Closer: in}, true, nil
}

type received struct {
	io.Reader
	io.Closer
}

// Discard implements replica.Snapshots.
func (f *Folder) Discard() error {
	if err := f.usable(); err != nil {
		return err
	}
	if err := errors.Join(f.removeIfThere(receivedName), f.disk.syncDir(f.options.Dir)); err != nil {
		return fmt.Errorf("discard received snapshot: %w", err)
	}
	if f.incoming != nil { // the staged state belongs to the incoming snapshot, so keep it
		return nil
	}
	if err := f.unstage(); err != nil {
		return fmt.Errorf("discard received snapshot: %w", err)
	}
	return nil
}

// Close implements replica.Snapshots. It removes everything except a received snapshot.
func (f *Folder) Close() error {
	if f.closed {
		return fmt.Errorf("snapshots: %w", raft.ErrClosed)
	}
	f.closed = true
	if err := errors.Join(f.DropIncoming(), f.DropCreated()); err != nil {
		return fmt.Errorf("close snapshots: %w", err)
	}
	return nil
}
