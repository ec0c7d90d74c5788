package server

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server/backup"
	"github.com/raftmark/raftmark/storage"
)

// replayBytes is the maximum size of the entries that replay applies in one batch.
const replayBytes = 1 << 20

// readDirectory calls use with the state of the stopped node in o.From. Opening a log or a state machine modifies its
// files, so readDirectory works on a copy in the new directory scratch.
func (s *source) readDirectory(target Config, o RestoreOptions, scratch string, use func(*source) error) (err error) {
	c, err := target.describeStopped(o.From)
	if err != nil {
		return err
	}
	if err := backup.CopyStopped(s.ctx, o.From, scratch); err != nil {
		return err
	}

	c.DataDir = scratch
	noWatermark := !hasFile(scratch, storage.WatermarkName)
	if err := c.prepareCopy(); err != nil {
		return err
	}

	p, err := s.replay(c, o.CommittedOnly, noWatermark)
	defer func() { err = cmp.Or(err, p.close()) }() // closing a failed log returns the same error again
	if errors.Is(err, kv.ErrStream) && c.hasNullState() {
		return errors.New("its state machine is null, and has no state to restore")
	} else if err != nil {
		return renamedError{err, scratch, o.From}
	}
	if s.kind, err = c.kindOf(p.machine); err != nil {
		return err
	}

	view, err := p.machine.Snapshot()
	if err != nil {
		return err
	}

	r, w := io.Pipe()
	streamed := make(chan struct{})
	go func() {
		defer close(streamed)
		_ = w.CloseWithError(view.Stream(func(piece []byte) error { // CloseWithError never fails
			_, err := w.Write(piece)
			return err
		}))
	}()

	s.state = r
	err = use(s)
	_ = r.Close() // never fails
	<-streamed
	return cmp.Or(err, view.Close())
}

// describeStopped returns the settings with which to open a copy of the data directory dir.
func (c Config) describeStopped(dir string) (Config, error) {
	name, node, err := storage.Owner(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return c, ConfigError{errors.New("not a node's data directory: it has no IDENTITY file " +
			"(in a local cluster the data directories are node-N/data)")}
	} else if err != nil {
		return c, err
	}
	if _, err := readRestored(dir); IsConfig(err) { // replace the error, whose advice is meant for a restore target
		return c, ConfigError{errors.New("it is the target of a restore that is in progress or was interrupted")}
	} else if err != nil {
		return c, err
	}

	stopped := Config{
		Cluster:        name,
		Node:           node,
		AdoptCopiedDir: true,
		WALPrimeBytes:  storage.WALPrimeOff,
		Machine:        MachineMem,
		Transport:      TransportMem,
		PeerTransport:  noTransport{},
	}

	switch {
	case hasFile(storage.LogDir(dir), "*.segment"):
		stopped.LogStorage = StorageSegments
	case !hasFile(storage.LogDir(dir), "marker.manifest.*") && !hasFile(storage.LogDir(dir), "converted-to-*"):
		return c, errors.New("it has no raft log on disk")
	}

	switch {
	case hasFile(dir, storage.OwnMachineDir("")):
		if c.OpenMachine == nil {
			return c, ConfigError{errors.New("it has a program's own state machine" + adviseKind(machineOwn))}
		}
		stopped.Machine = machineOwn
		stopped.OpenMachine = c.OpenMachine
	case hasFile(storage.MachineDir(dir), "MANIFEST-*"):
		stopped.Machine = MachinePebble
	}

	return stopped.WithDefaults(), nil
}

// prepareCopy makes the copy in c.DataDir pass the startup checks, which protect a voter but do not matter for reading
// its state. It deletes the RESTORED file, and replaces a missing PEERS or WATERMARK file with that of a new node.
func (c Config) prepareCopy() error {
	dir := c.DataDir
	if err := os.RemoveAll(filepath.Join(dir, restoredName)); err != nil {
		return err
	}

	for _, name := range []string{"PEERS", storage.WatermarkName} {
		if hasFile(dir, name) {
			continue
		}

		c.DataDir = dir + "-new"
		c.LogStorage = StoragePebble
		var p parts
		err := p.openLog(c)
		if err == nil {
			_, err = p.log.Load()
		}
		if err := cmp.Or(err, p.close()); err != nil {
			return err
		}

		err = os.Rename(filepath.Join(c.DataDir, name), filepath.Join(dir, name))
		if err := cmp.Or(err, os.RemoveAll(c.DataDir)); err != nil {
			return err
		}
	}

	return nil
}

// hasNullState reports whether the null state machine accepts a state file that the mem state machine has refused.
func (c Config) hasNullState() bool {
	if c.Machine != MachineMem {
		return false
	}
	c.Machine = MachineNull
	m, err := new(parts).openMachine(c)
	return err == nil && m.Close() == nil
}

func hasFile(dir, pattern string) bool {
	found, _ := fs.Glob(os.DirFS(dir), pattern) // only a malformed pattern is an error
	return len(found) > 0
}

// replay applies the log in c.DataDir to the state machine, up to the last entry or the commit index, and fills
// s.result. The caller closes the returned components, even after an error.
//
// A node's stored commit index lags behind the acknowledgements that clients have received. The entries after that
// index therefore usually include acknowledged writes, and by default all of them are applied.
func (s *source) replay(c Config, committedOnly, noWatermark bool) (p parts, err error) {
	bootErr := c.bootOnce()
	if p, err = c.openStorage(); err != nil {
		return p, cmp.Or(bootErr, err)
	}

	state, err := p.log.Load()
	if err != nil {
		return p, cmp.Or(bootErr, err)
	}

	applied, err := p.machine.Applied()
	if err != nil {
		return p, cmp.Or(bootErr, err)
	}

	r := &s.result
	*r = Restored{
		Committed:     max(state.HardState.Commit, applied),
		LogEnd:        max(state.Last.Index, applied),
		LogTruncated:  noWatermark || state.HardState.Recover != raft.EntryID{},
		FromCluster:   c.Cluster,
		FromClusterID: ClusterID(p.dirLock.Cluster().ID),
		FromNode:      c.Node,
	}

	if r.LogTruncated && applied > state.Last.Index { // the node cannot start, but its state is intact
		r.Last = raft.EntryID{Term: state.HardState.Term, Index: applied}
		return p, nil
	}
	if bootErr != nil {
		return p, bootErr
	}

	upto := r.LogEnd
	if committedOnly {
		upto = r.Committed
	}
	if upto == 0 {
		return p, errors.New("its log has no entries to restore")
	}

	for applied < upto {
		span, err := p.log.Read(applied, upto, replayBytes)
		if err = cmp.Or(err, context.Cause(s.ctx)); err != nil {
			return p, err
		}
		if err := p.machine.Apply(span, nil); err != nil {
			return p, err
		}
		applied = span.LastIndex()
	}

	r.Last = state.First
	if upto > state.First.Index {
		span, err := p.log.Read(upto-1, upto, 1)
		if err != nil {
			return p, err
		}
		r.Last = span.Last()
	}
	return p, nil
}

// openStorage opens the log and the state machine. The caller closes them, even after an error.
func (c Config) openStorage() (p parts, err error) {
	if err := p.openLog(c); err != nil {
		return p, err
	}
	p.machine, err = p.openMachine(c)
	return p, err
}

// bootOnce starts and halts a replica on the data directory. That checks the log against the state machine, and
// finishes an interrupted snapshot install, exactly as a restart would. The replica has an unused ID and no network, so
// it cannot become leader and adds nothing to the log.
func (c Config) bootOnce() error {
	p, err := openParts(c)
	if err != nil {
		return err
	}

	const unused = raft.NodeID(1) << 62
	r, err := replica.Start(replica.Options{
		Core:             raft.Config{ID: unused, Voters: []raft.NodeID{unused, unused + 1}},
		Log:              p.log,
		Machine:          p.machine,
		Snapshots:        p.snapshots,
		Transport:        p.transport,
		SnapshotLogBytes: replica.SnapshotOff,
		LogBytesMax:      replica.LogBytesUnbounded,
	})
	if err == nil {
		err = r.Halt()
	}

	return errors.Join(err, p.release())
}

// noTransport is a transport without peers. It serves only a bare replica, which calls no method of the embedded nil.
type noTransport struct{ PeerTransport }

// Start implements replica.Transport.
func (noTransport) Start(func(raft.Message), func(raft.NodeID, bool)) error { return nil }

// Send implements replica.Transport.
func (noTransport) Send(raft.Message) bool { return false }

// Close implements replica.Transport.
func (noTransport) Close() error { return nil }

// renamedError replaces the path of the temporary copy with that of the user's directory in an error message.
type renamedError struct {
	err            error
	copy, original string
}

// Error implements error.
func (e renamedError) Error() string {
	cause, _, _ := strings.Cut(e.err.Error(), "\n") // drop the duplicate error from closing the copy
	return strings.ReplaceAll(cause, e.copy, e.original)
}

// Unwrap returns the original error.
func (e renamedError) Unwrap() error { return e.err }
