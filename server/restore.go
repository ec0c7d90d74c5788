package server

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/kv"
	statemachine "github.com/raftmark/raftmark/machine"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server/backup"
	"github.com/raftmark/raftmark/storage"
)

// RestoreOptions configure [Restore].
type RestoreOptions struct {
	// From is a backup file, or the data directory of a stopped node. It is never modified. Required.
	From string
	// Token names this restore: any text that is the same for all nodes of the new cluster, and that no earlier restore
	// of this source has used. Required if the new cluster has more than one node. Default: random.
	Token string
	// CommittedOnly drops the log entries of a data directory that its node did not know to be committed. They may
	// include acknowledged writes. Default: the whole log is applied.
	CommittedOnly bool
	// DryRun reads and verifies the whole source, and creates nothing. It uses only the OpenMachine field of Config.
	DryRun bool
	// Progress, if not nil, is called with the number of bytes of state read so far.
	Progress func(bytes int64)
}

// Restored is the result of [Restore].
type Restored struct {
	// ClusterID is the ID of the new cluster; 0 after a dry run.
	ClusterID ClusterID
	// Last is the last entry of the old cluster that the state contains. Bytes is the size of the serialized state.
	Last  raft.EntryID
	Bytes int64
	// Committed is the highest index that the source knew to be committed, and LogEnd is the source's last log index. They
	// can differ only if the source is a data directory.
	Committed, LogEnd raft.Index
	// LogTruncated reports that the source is a data directory that had lost the end of its log, or the WATERMARK file
	// that would reveal such a loss.
	LogTruncated bool
	// FromCluster, FromClusterID and FromNode identify the source.
	FromCluster   string
	FromClusterID ClusterID
	FromNode      raft.NodeID
	// Taken is the time of a backup; zero for a data directory.
	Taken time.Time
}

// Restore creates c.DataDir, which must be missing or empty, as node c.Node of a new cluster. The voters are c.Peers,
// and the state is read from o.From. Call Restore once per node with the same source, token and node IDs, then [Start]
// each node with the same Config. Restore uses the fields Cluster, Node, DataDir, Peers, LogStorage, Machine,
// OpenMachine and Logger. c.DataDir may contain an empty log directory, such as a mount point or a symbolic link to
// another disk.
//
// The new cluster's ID is a hash of the token, the state and the node IDs. Nodes therefore form a cluster only if all
// three are equal, and nodes of the old cluster cannot join it. After an error, the data directory is unchanged.
//
// With a state machine from package kv or machine, the new log starts far above the source's last index, so that
// session IDs and other identifiers derived from an index do not repeat. With any other state machine, the log
// continues from the source's last index.
func Restore(ctx context.Context, c Config, o RestoreOptions) (r Restored, err error) {
	defer func() {
		if err != nil {
			r, err = Restored{}, fmt.Errorf("restore from %s: %w", o.From, err)
		}
	}()

	target := Config{
		Cluster:       c.Cluster,
		Node:          c.Node,
		DataDir:       c.DataDir,
		Peers:         c.Peers,
		LogStorage:    c.LogStorage,
		Machine:       c.Machine,
		OpenMachine:   c.OpenMachine,
		Logger:        c.Logger,
		WALPrimeBytes: storage.WALPrimeOff,
		Insecure:      true, // no port is opened, so any address is valid
	}

	if c.Transport == TransportMem { // in-process peers need no addresses
		target.Transport = TransportMem
		target.PeerTransport = noTransport{}
	}

	target = target.WithDefaults()
	if o.DryRun {
		return verifySource(ctx, target, o)
	}
	if err := target.validateRestore(c.Join, o); err != nil {
		return r, ConfigError{err}
	}

	undo, err := beginRestore(target.DataDir)
	if err != nil {
		return r, err
	}

	scratch := filepath.Join(target.DataDir, restoringName)
	err = readSource(ctx, target, o, scratch, func(s *source) error {
		if err := target.restore(s, cmp.Or(o.Token, rand.Text())); err != nil {
			return err
		}
		r = s.result
		return nil
	})
	if err == nil { // removing scratch marks the restore as complete
		err = cmp.Or(os.RemoveAll(scratch), storage.SyncDir(target.DataDir))
	}
	if err != nil {
		return r, errors.Join(err, undo(err))
	}

	return r, nil
}

func (c Config) validateRestore(join bool, o RestoreOptions) error {
	var errs valid.Errors
	errs.Check(!join, "join: set, but a restored node is an initial member of a new cluster")
	errs.Check(c.LogStorage != StorageMem, "log_storage: mem keeps nothing, want %s or %s", StoragePebble, StorageSegments)
	errs.Check(o.Token != "" || len(c.Peers) <= 1,
		"token: empty; for %d nodes choose a new one, and pass the same token when restoring each of them", len(c.Peers))
	errs.Check(!backup.Inside(c.DataDir, o.From) && !backup.Inside(storage.LogDir(c.DataDir), o.From),
		"data_dir: %s or its log directory is inside the source", c.DataDir)
	return errors.Join(errs.Err(), c.Validate())
}

func verifySource(ctx context.Context, c Config, o RestoreOptions) (r Restored, err error) {
	scratch, err := os.MkdirTemp("", "raftmark-restore-")
	if err != nil {
		return r, err
	}
	err = readSource(ctx, c, o, scratch, func(s *source) error {
		_, err := io.Copy(io.Discard, s)
		r = s.result
		return err
	})
	return r, errors.Join(err, os.RemoveAll(scratch))
}

// beginRestore marks dir as being restored, so that no node starts on it, even after a crash. The directory is filled
// in place because it may be a mount point. undo returns dir to its previous state.
func beginRestore(dir string) (undo func(cause error) error, err error) {
	removeCreated := backup.NoteMissing(dir)
	if err := storage.MakeDir(dir); err != nil {
		removeCreated()
		return nil, err
	}
	if _, err := readRestored(dir); IsConfig(err) {
		return nil, err
	}

	found, err := entriesOf(dir)
	if err != nil {
		return nil, err
	}

	marker := filepath.Join(dir, restoringName)
	log := storage.LogDir(dir)
	inLog, err := entriesOf(log)
	keepLog := err == nil && len(inLog) == 0 // the log directory may be a mount point
	isKeptLog := func(name string) bool { return keepLog && name == filepath.Base(log) }
	found = slices.DeleteFunc(found, isKeptLog)
	if len(found) > 0 {
		return nil, ConfigError{fmt.Errorf("data directory %s is not empty (it has %q): restore into a new or empty one",
			dir, found[0])}
	}
	if err := os.Mkdir(marker, 0o700); err != nil { // only one of two concurrent restores succeeds
		return nil, err
	}

	undo = func(cause error) (err error) {
		if !errors.Is(cause, storage.ErrLocked) { // otherwise the files belong to a node that started since the check
			err = removeEntries(dir, func(name string) bool { return name == restoringName || isKeptLog(name) })
			if keepLog {
				err = errors.Join(err, removeEntries(log, func(string) bool { return false }))
			}
		}
		if err == nil {
			err = os.RemoveAll(marker)
		}
		removeCreated()
		return err
	}

	if err := storage.SyncDir(dir); err != nil {
		return nil, errors.Join(err, undo(err))
	}
	return undo, nil
}

func removeEntries(dir string, keep func(name string) bool) error {
	found, err := entriesOf(dir)
	for _, name := range slices.DeleteFunc(found, keep) {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, name)))
	}
	return err
}

// entriesOf lists dir, except for lost+found.
func entriesOf(dir string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if e.Name() != backup.LostFound {
			names = append(names, e.Name())
		}
	}
	return names, err
}

// restore writes a data directory that looks as if the node had just installed the source as a snapshot.
func (c Config) restore(s *source, token string) (err error) {
	p, err := c.openStorage()
	defer func() { err = errors.Join(err, p.close()) }()
	if err != nil {
		return err
	}

	kind, err := c.kindOf(p.machine)
	if err != nil {
		return err
	}

	if !compatibleMachines(kind, s.kind) {
		return ConfigError{fmt.Errorf("the state machine is of kind %q, but the source is of kind %.80q%s",
			kind, s.kind, adviseKind(s.kind))}
	}
	if _, err := p.log.Load(); err != nil {
		return err
	}

	last, initialConfiguration := s.result.Last, c.initialConfiguration()
	if canSkipIndexes(p.machine) { // the state is not read yet, so this hash does not include it
		last.Index += indexGapMin + raft.Index(s.identity(token, c.Cluster, last.Index, initialConfiguration)%indexGapSpread)
	}
	if err := p.machine.Restore(last.Index, s); err != nil {
		return cmp.Or(s.err, err)
	}
	if _, err := io.Copy(io.Discard, s); err != nil { // a user's state machine may stop reading before the end
		return err
	}

	initialConfiguration.ClusterID = s.identity(token, c.Cluster, last.Index, initialConfiguration)
	s.result.ClusterID = ClusterID(initialConfiguration.ClusterID)
	if err := p.log.Compact(raft.Snapshot{Last: last, Configuration: initialConfiguration}); err != nil {
		return err
	}

	wait, err := p.log.Append(&raft.HardState{Term: last.Term, Commit: last.Index}, nil)
	if err == nil {
		err = wait()
	}
	if err != nil {
		return err
	}

	// Setting Founders to the cluster ID marks this node as restored in its handshakes; see admitAcrossRestore.
	if err := p.dirLock.SetCluster(storage.Cluster{
		ID:       initialConfiguration.ClusterID,
		Founders: initialConfiguration.ClusterID,
	}); err != nil {
		return err
	}

	return restoreRecord{
		Version:       restoredVersion,
		Machine:       c.Machine,
		Kind:          kind,
		Founders:      sortedIDs(c.Peers),
		LastFounder:   initialConfiguration.LastID,
		FromCluster:   s.result.FromCluster,
		FromClusterID: s.result.FromClusterID,
		SourceIndex:   s.result.Last.Index,
		FromIndex:     last.Index,
	}.write(c.DataDir)
}

// A restore skips at least indexGapMin log indexes, to stay above the entries that the source wrote after the backup.
// It skips up to indexGapSpread more, so that different restores use different indexes. Indexes remain exactly
// representable in a float64 for 500 successive restores.
const indexGapMin, indexGapSpread = 1 << 36, 1 << 44

// canSkipIndexes reports whether m can restore a state at a log index higher than its original one. replica.Machine
// does not guarantee this, because a serialized state may contain its index. The check uses concrete types, because a
// wrapper could inherit a marker method by embedding.
func canSkipIndexes(m any) bool {
	switch m := m.(type) {
	case ownMachine:
		return canSkipIndexes(m.Machine)
	case *kv.Pebble, *kv.Mem, *statemachine.Machine:
		return true
	}
	return false
}

func adviseKind(kind string) string {
	if !strings.HasPrefix(kind, machineOwn) {
		return ""
	}
	return ": call server.Restore in the program that has this state machine"
}

// source is an io.Reader of the serialized state to restore.
type source struct {
	result Restored
	kind   string

	ctx      context.Context
	state    io.Reader
	digest   hash.Hash
	progress func(int64)
	err      error // the first read error other than io.EOF, which a state machine may misreport
}

// Read implements io.Reader.
func (s *source) Read(p []byte) (int, error) {
	if s.err = cmp.Or(s.err, context.Cause(s.ctx)); s.err != nil {
		return 0, s.err
	}
	n, err := s.state.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		s.err = err
	}
	s.digest.Write(p[:n])
	s.result.Bytes += int64(n)
	if s.progress != nil {
		s.progress(s.result.Bytes)
	}
	return n, err
}

var _ kv.RestoredStream = (*source)(nil)

// RestoredFromIndex implements kv.RestoredStream.
func (s *source) RestoredFromIndex() raft.Index { return s.result.Last.Index }

// identity hashes the restore parameters and the state read so far. The final call, made after the whole state is read,
// yields the cluster ID. The hash includes the index after which the new log starts, so nodes restored by different
// releases form a cluster only if their logs start at the same index.
func (s *source) identity(token, name string, index raft.Index, initialConfiguration raft.Configuration) uint64 {
	r := &s.result
	text := fmt.Appendf(nil, "%q %q %d %d %d %x", token, name, uint64(r.FromClusterID), uint64(r.Last.Term),
		uint64(index), s.digest.Sum(nil))
	for _, m := range initialConfiguration.Members {
		text = fmt.Appendf(text, " %d", uint64(m.ID))
	}
	sum := sha256.Sum256(text)
	return max(1, binary.LittleEndian.Uint64(sum[:]))
}

// readSource calls use with the state in o.From. It may write to the directory scratch.
func readSource(ctx context.Context, c Config, o RestoreOptions, scratch string, use func(*source) error) error {
	s := &source{ctx: ctx, digest: sha256.New(), progress: o.Progress}
	file, err := os.Open(o.From)
	if err != nil {
		return ConfigError{errors.Unwrap(err)} // the caller adds the path
	}
	defer func() { _ = file.Close() }()

	info, err := file.Stat()
	if err != nil {
		return err
	}
	if info.IsDir() {
		return s.readDirectory(c, o, filepath.Join(scratch, "source"), use)
	}

	r, err := backup.NewReader(file)
	if err != nil {
		return err
	}

	h := r.Header
	s.state = r
	s.kind = h.Machine
	s.result = Restored{
		Last:          raft.EntryID{Term: h.Term, Index: h.Index},
		Committed:     h.Index,
		LogEnd:        h.Index,
		FromCluster:   h.Cluster,
		FromClusterID: ClusterID(h.ClusterID),
		FromNode:      h.Node,
		Taken:         h.Taken,
	}

	return use(s)
}
