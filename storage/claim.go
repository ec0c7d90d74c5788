package storage

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"

	"github.com/raftmark/raftmark/internal/forksafe"
	"github.com/raftmark/raftmark/raft"
)

const lockName = "LOCK"

// Claim is exclusive ownership of a data directory. It holds the directory's lock until Close.
type Claim struct {
	dir           string
	incarnationID IncarnationID
	adoptions     uint64
	closeOnce     sync.Once
	closeErr      error
	lock          *os.File

	mu         sync.Mutex
	logCreated bool
	cluster    Cluster
}

// NewClaim claims o.Dir for o.Cluster and o.Node. It locks the directory and checks its IDENTITY file, or writes one
// with a new disk ID if the directory is empty. It then durably increments the incarnation number, which counts the
// node's starts. It refuses a copied directory with ErrCopied, unless o.AdoptCopied is set. After an error, existing
// data is unchanged, except possibly the incarnation.
func NewClaim(o Options) (*Claim, error) { return NewClaimAfter(o, nil) }

// NewClaimAfter is like NewClaim, but calls check, if not nil, after locking the directory and before writing to it. If
// check fails, NewClaimAfter returns the error and leaves the data unchanged.
func NewClaimAfter(o Options, check func() error) (*Claim, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, err
	}
	if err := MakeDir(o.Dir); err != nil {
		return nil, err
	}

	lock, err := takeLock(o.Dir)
	if err != nil {
		return nil, err
	}

	var c *Claim
	if err = checkFormats(o.Dir, check); err == nil {
		c, err = identify(o)
	}
	if err != nil {
		return nil, errors.Join(err, forksafe.ReleaseLock(lock))
	}

	c.lock = lock
	return c, nil
}

// Incarnation returns the number of times that the directory has been claimed, including this claim.
func (c *Claim) Incarnation() uint64 { return c.incarnationID.Incarnation }

// Disk returns the directory's random, non-zero disk ID. Peers use it to detect a node that restarts with an empty
// directory.
func (c *Claim) Disk() uint64 { return c.incarnationID.Disk }

// IncarnationID returns the incarnation that the node announces to its peers.
func (c *Claim) IncarnationID() IncarnationID {
	l := c.incarnationID
	l.Previous = slices.Clone(l.Previous)
	return l
}

// Adoptions returns the number of times that the directory was accepted as a copy with Options.AdoptCopied.
func (c *Claim) Adoptions() uint64 { return c.adoptions }

// LogCreated reports whether NoteLog was ever called for this directory. If so, a missing log means that the node has
// lost its log and its votes.
func (c *Claim) LogCreated() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.logCreated
}

// NoteLog durably records that the raft log and its watermark file were created. The flag is written once. It is stored
// in the INCARNATION file, where it cannot be lost unnoticed: a directory without that file cannot be claimed.
func (c *Claim) NoteLog() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.logCreated {
		return nil
	}
	if err := writeIncarnation(c.dir, c.incarnationID, true); err != nil {
		return fmt.Errorf("record that the log was created: %w", err)
	}
	c.logCreated = true
	return nil
}

// Close releases the claim. Later calls return the same result.
func (c *Claim) Close() error {
	c.closeOnce.Do(func() { c.closeErr = forksafe.ReleaseLock(c.lock) })
	return c.closeErr
}

// identify checks or creates the identity, and starts the next incarnation.
func identify(o Options) (*Claim, error) {
	found, err := readIdentity(o.Dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return createIdentity(o)
	case err != nil:
		return nil, fmt.Errorf("read identity: %w", err)
	}

	if err := checkIdentity(o, found.cluster, found.node); err != nil {
		return nil, err
	}

	last, err := readIncarnation(o.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("data directory %s has %s but no %s: %w", o.Dir, identityName, incarnationName, ErrCorrupt)
	} else if err != nil {
		return nil, fmt.Errorf("read incarnation: %w", err)
	}

	if was := last.incarnationID.Disk; was != 0 && was != found.disk {
		return nil, fmt.Errorf("data directory %s: %s belongs to disk %d, but %s to disk %d: %w",
			o.Dir, incarnationName, was, identityName, found.disk, ErrCorrupt)
	}

	copied, err := checkOrigins(o.Dir, found.written, last.file)
	if err != nil {
		return nil, err
	}
	if copied != "" && !o.AdoptCopied {
		return nil, fmt.Errorf("%w: %s: %s", ErrCopied, o.Dir, copied)
	}

	cluster, err := readCluster(o.Dir)
	if err != nil {
		return nil, err
	}
	if err := needPeers(o.Dir, last.old); err != nil {
		return nil, err
	}

	rewrite := found.written.system == "" // IDENTITY has an old format, without a disk ID or inode numbers
	if copied != "" {
		found.adoptions++
		rewrite = true
		o.Logger.Warn("copied data directory adopted", "node", uint64(o.Node), "dir", o.Dir, "found", copied,
			"adoptions", found.adoptions)
	}
	if found.disk == 0 {
		found.disk = NewNonce()
	}

	last.incarnationID.Disk = found.disk
	next := last.incarnationID.next()
	if err := writeIncarnation(o.Dir, next, last.logCreated); err != nil {
		return nil, err
	}

	if rewrite {
		if err := writeIdentity(o, found.disk, found.adoptions); err != nil {
			return nil, err
		}
	}

	warnUndetectableCopies(o)
	return &Claim{
		dir:           o.Dir,
		incarnationID: next,
		adoptions:     found.adoptions,
		logCreated:    last.logCreated,
		cluster:       cluster,
	}, nil
}

// warnUndetectableCopies logs a warning if the file system offers no way to detect a copy of the directory.
func warnUndetectableCopies(o Options) {
	if now, err := originOfName(o.Dir, identityName); err == nil && !now.detectsCopies() {
		o.Logger.Warn("cannot detect copies of the data directory: its file system has neither stable inode numbers nor "+
			"birth times", "node", uint64(o.Node), "dir", o.Dir, "file_system", now.system)
	}
}

// createIdentity initializes a directory that has no IDENTITY file. It fails if the directory has data, because that
// means the file was lost. An empty log directory is allowed: it may be a mount point or a symbolic link to another
// disk.
func createIdentity(o Options) (*Claim, error) {
	watermark := filepath.Join(o.Dir, WatermarkName)
	for _, part := range []string{
		LogDir(o.Dir), MachineDir(o.Dir), OwnMachineDir(o.Dir), SnapshotDir(o.Dir), watermark,
	} {
		if _, err := os.Stat(part); err == nil && (part != LogDir(o.Dir) || !isEmptyDir(part)) {
			return nil, fmt.Errorf("data directory %s has %s but no %s: %w",
				o.Dir, filepath.Base(part), identityName, ErrCorrupt)
		}
	}

	first := IncarnationID{Disk: NewNonce()}.next()
	if err := createPeers(o.Dir); err != nil {
		return nil, err
	}

	cluster := Cluster{Joined: o.Joins}
	if err := writeCluster(o.Dir, cluster); err != nil {
		return nil, err
	}
	if err := writeIncarnation(o.Dir, first, false); err != nil {
		return nil, err
	}
	if err := writeIdentity(o, first.Disk, 0); err != nil {
		return nil, err
	}

	warnUndetectableCopies(o)
	return &Claim{dir: o.Dir, incarnationID: first, cluster: cluster}, nil
}

// isEmptyDir reports whether dir contains nothing but lost+found.
func isEmptyDir(dir string) bool {
	entries, err := os.ReadDir(dir)
	return err == nil && !slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() != "lost+found" })
}

// NewNonce returns a random non-zero number.
func NewNonce() uint64 {
	for {
		var raw [8]byte
		_, _ = rand.Read(raw[:]) // never returns an error; it crashes the program instead
		if n := binary.LittleEndian.Uint64(raw[:]); n != 0 {
			return n
		}
	}
}

func formatNode(id raft.NodeID) string { return strconv.FormatUint(uint64(id), 10) }
