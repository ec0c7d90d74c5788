package storage

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/raftmark/raftmark/raft"
)

const (
	peersName    = "PEERS"
	peersHeader  = "raftmark-peers 2"
	peersHeader1 = "raftmark-peers 1" // readable old version with only disk IDs
	// PeersMax is the maximum number of recorded peers. Node IDs are never reused, so it limits the total number of peers
	// over a node's lifetime.
	PeersMax = 4096
	// peersBytesMax is large enough for PeersMax lines, each with four 20-digit numbers and forkedWord.
	peersBytesMax = PeersMax*(4*21+len(forkedWord)+2) + 256
)

// PeerLives durably records the first disk ID and the newest incarnation (start) seen for each member, to detect wiped
// and rolled-back nodes. It is safe for concurrent use. The first write error is sticky; see Failure.
type PeerLives struct {
	dir     string
	failure *Failure
	writing sync.Mutex // held while the file is written
	mu      sync.RWMutex
	seen    map[raft.NodeID]peerRecord // the file's contents; copy-on-write, replaced with both locks held
}

// peerRecord is the stored information about one peer.
type peerRecord struct {
	disk uint64
	// incarnation and nonce identify the newest incarnation seen. They are 0 in version 1.
	incarnation, nonce uint64
	// forked is set once a diverged incarnation was refused. From then on, only proven descendants are admitted.
	forked bool
}

// OpenPeerLives reads the PEERS file in the data directory dir. The caller must have claimed dir, which creates the
// file.
func OpenPeerLives(dir string, logger *slog.Logger) (*PeerLives, error) {
	seen, err := readPeers(dir)
	if errors.Is(err, fs.ErrNotExist) {
		err = lostPeers(dir)
	}
	if err != nil {
		return nil, fmt.Errorf("read peer incarnations: %w", err)
	}
	return &PeerLives{dir: dir, failure: NewFailure("peer incarnations", logger), seen: seen}, nil
}

// HasMetPeers reports whether the PEERS file in the data directory dir lists any member.
func HasMetPeers(dir string) (bool, error) {
	seen, err := readPeers(dir)
	if err != nil {
		return false, fmt.Errorf("read peer incarnations: %w", err)
	}
	return len(seen) > 0, nil
}

// Failure returns the Failure that records the first write error. After such an error, no peer is admitted, because the
// file's contents are unknown.
func (p *PeerLives) Failure() *Failure { return p.failure }

// createPeers writes an empty PEERS file. It fails if the file lists peers, because the directory is then not new.
func createPeers(dir string) error {
	seen, err := readPeers(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return writePeers(dir, nil)
	case err != nil:
		return fmt.Errorf("read peer incarnations: %w", err)
	case len(seen) > 0:
		return fmt.Errorf("data directory %s has peers in %s but no %s: %w", dir, peersName, identityName, ErrCorrupt)
	}
	return nil // an empty file was left by a crash during initialization
}

// needPeers returns an error if PEERS is missing. If old is set, the directory predates that file, and needPeers
// creates it instead.
func needPeers(dir string, old bool) error {
	_, err := os.Stat(filepath.Join(dir, peersName))
	switch {
	case errors.Is(err, fs.ErrNotExist) && old:
		return writePeers(dir, nil)
	case errors.Is(err, fs.ErrNotExist):
		return lostPeers(dir)
	case err != nil:
		return fmt.Errorf("stat %s: %w", peersName, err)
	}
	return nil
}

func lostPeers(dir string) error {
	return fmt.Errorf("data directory %s has %s but no %s file, so the node cannot detect wiped or rolled-back peers: %w",
		dir, identityName, peersName, ErrCorrupt)
}

// Admit returns nil if the announced incarnation has the node's recorded disk ID and is, or descends from, the node's
// newest recorded incarnation. A member's new incarnation is made durable before Admit returns. Nothing is recorded for
// a non-member, so a connecting node cannot reserve an ID.
//
// The error wraps ErrOtherDisk for a different disk ID, and ErrRolledBack for an older or diverged incarnation. If
// IncarnationID.Previous does not reach back to the recorded incarnation, a higher number is admitted, unless a
// diverged incarnation was refused before. Disk ID 0 denotes a node without persistent storage. Such a node is never
// recorded, and is refused if a disk ID is already recorded for it.
//
// After a failed write, every call returns that error.
func (p *PeerLives) Admit(node raft.NodeID, id IncarnationID, member bool) error {
	if err := p.failure.Get(); err != nil {
		return err
	}
	if node == raft.None {
		return errors.New("admit node 0: need at least 1")
	}
	if id.Disk != 0 && (id.Incarnation == 0 || id.Nonce == 0) {
		return fmt.Errorf("admit node %d: incarnation %d with nonce %d, need both", node, id.Incarnation, id.Nonce)
	}
	if next, err := p.check(node, id, member); next == nil {
		return err
	}

	p.writing.Lock()
	defer p.writing.Unlock()

	if err := p.failure.Get(); err != nil { // a write failed while this call waited for the lock
		return err
	}

	next, refused := p.check(node, id, member)
	if next == nil {
		return refused
	}

	all := maps.Clone(p.seen)
	all[node] = *next
	if len(all) > PeersMax {
		return fmt.Errorf("admit node %d: %d nodes are recorded, the maximum is %d", node, len(p.seen), PeersMax)
	}
	if err := writePeers(p.dir, all); err != nil {
		return p.failure.Set(fmt.Errorf("record the incarnation of node %d: %w", node, err))
	}

	p.mu.Lock()
	p.seen = all
	p.mu.Unlock()
	return refused
}

// check returns the record to store for node, if any, and an error if node is refused.
func (p *PeerLives) check(node raft.NodeID, id IncarnationID, member bool) (next *peerRecord, err error) {
	p.mu.RLock()
	seen, ok := p.seen[node]
	p.mu.RUnlock()

	fresh := peerRecord{disk: id.Disk, incarnation: id.Incarnation, nonce: id.Nonce, forked: seen.forked}
	switch {
	case !ok && id.Disk == 0:
		return nil, nil
	case ok && seen.disk != id.Disk:
		return nil, fmt.Errorf("%w: node %d has disk %d, but was first seen with %d: "+
			"its data is lost, so it must join under a new id", ErrOtherDisk, node, id.Disk, seen.disk)
	case !ok || seen.incarnation == 0:
		return fresh.ifMember(member), nil
	}

	after, known := id.after(seen.incarnation, seen.nonce)
	if after && (known || !seen.forked) {
		if id.Incarnation == seen.incarnation {
			return nil, nil
		}
		return fresh.ifMember(member), nil
	}

	// An older incarnation alone does not prove a fork, so it is not recorded. It may be a delayed handshake from a
	// process that has since exited.
	if !seen.forked && id.Incarnation >= seen.incarnation {
		seen.forked = true
		next = seen.ifMember(member)
	}

	return next, fmt.Errorf("%w: node %d has incarnation %d, which does not descend from %d, the newest one seen: its "+
		"data directory was rolled back or copied, so it must join under a new id",
		ErrRolledBack, node, id.Incarnation, seen.incarnation)
}

// ifMember returns &l if member is true, and nil otherwise.
func (l peerRecord) ifMember(member bool) *peerRecord {
	if member {
		return &l
	}
	return nil
}

const forkedWord = "forked"

func readPeers(dir string) (map[raft.NodeID]peerRecord, error) {
	seen := map[raft.NodeID]peerRecord{}
	_, fields, err := readFields(dir, peersName, int64(peersBytesMax), peersHeader, peersHeader1)
	if err != nil {
		return seen, err
	}

	last := raft.None
	for _, f := range fields {
		node, nodeErr := parsePositive("node", f.name)
		record, recordErr := parsePeerRecord(f.value)
		if err := errors.Join(nodeErr, recordErr); err != nil {
			return nil, err
		}
		if raft.NodeID(node) <= last {
			return nil, fmt.Errorf("node %d after %d: %w", node, last, ErrCorrupt)
		}
		last = raft.NodeID(node)
		seen[last] = record
	}

	return seen, nil
}

func parsePeerRecord(text string) (l peerRecord, err error) {
	words := strings.SplitN(text, " ", 5)
	if n := len(words); n == 4 && words[3] == forkedWord {
		l.forked = true
		words = words[:3]
	}

	switch {
	case len(words) == 1 && !l.forked: // from version 1; the peer has not connected since
		l.disk, err = parsePositive("disk", words[0])
		return l, err
	case len(words) != 3:
		return l, fmt.Errorf("peer record %.64q, want disk, incarnation and nonce: %w", text, ErrCorrupt)
	}

	var errs [3]error
	l.disk, errs[0] = parsePositive("disk", words[0])
	l.incarnation, errs[1] = parsePositive("incarnation", words[1])
	l.nonce, errs[2] = parsePositive("nonce", words[2])
	return l, errors.Join(errs[:]...)
}

// String is the inverse of parsePeerRecord.
func (l peerRecord) String() string {
	text := strconv.FormatUint(l.disk, 10)
	if l.incarnation == 0 {
		return text
	}
	text += fmt.Sprintf(" %d %d", l.incarnation, l.nonce)
	if l.forked {
		text += " " + forkedWord
	}
	return text
}

func writePeers(dir string, incarnations map[raft.NodeID]peerRecord) error {
	var fields []field
	for _, node := range slices.SortedFunc(maps.Keys(incarnations), cmp.Compare) {
		fields = append(fields, field{formatNode(node), incarnations[node].String()})
	}
	return writeRecordFile(dir, peersName, peersHeader, fields)
}
