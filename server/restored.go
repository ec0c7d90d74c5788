package server

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/transport"
)

const (
	// restoringName is a directory that exists in a data directory until its restore is complete. It holds scratch files.
	restoringName = "restoring"
	// restoredName is the name of the file that stores the restoreRecord.
	restoredName    = "RESTORED"
	restoredVersion = 1
)

// restoreRecord is the metadata that Restore writes to a data directory. It is zero if the node was not restored.
type restoreRecord struct {
	Version int `json:"version"`
	// Machine is the value of Config.Machine during the restore. Kind identifies that state machine's command set.
	Machine string `json:"machine"`
	Kind    string `json:"kind"`
	// Founders are the IDs of the new cluster's initial members, in ascending order. LastFounder is the highest of them.
	Founders    []raft.NodeID `json:"founders"`
	LastFounder raft.NodeID   `json:"last_founder"`
	// These fields identify the source of the restore, for the operator.
	FromCluster   string     `json:"from_cluster"`
	FromClusterID ClusterID  `json:"from_cluster_id,omitzero"`
	SourceIndex   raft.Index `json:"source_index"` // not written by earlier releases, which skipped no indexes
	// FromIndex is the index after which the new log starts.
	FromIndex raft.Index `json:"from_index"`
}

// entries returns the number of entries up to index last, not counting the indexes that the restore skipped.
func (r restoreRecord) entries(last raft.Index) raft.Index {
	return last - r.FromIndex + cmp.Or(r.SourceIndex, r.FromIndex)
}

func (r restoreRecord) write(dir string) error {
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	file, err := os.Create(filepath.Join(dir, restoredName))
	if err != nil {
		return err
	}
	_, err = file.Write(append(text, '\n'))
	return cmp.Or(err, file.Sync(), file.Close(), storage.SyncDir(dir))
}

// readRestored returns the record in dir. It refuses a directory whose restore was interrupted.
func readRestored(dir string) (r restoreRecord, err error) {
	if _, err := os.Lstat(filepath.Join(dir, restoringName)); err == nil {
		return r, ConfigError{fmt.Errorf("data directory %s: its restore is in progress or was interrupted; "+
			"if interrupted, empty the directory and restore again", dir)}
	}

	path := filepath.Join(dir, restoredName)
	if _, err := os.Lstat(path); err != nil {
		return r, nil // other errors are reported when the log is opened
	}

	text, err := os.ReadFile(path)
	if err != nil {
		return r, err
	}

	err = json.Unmarshal(text, &r)
	switch {
	case r.Version > restoredVersion:
		return r, &storage.FormatError{What: path, Found: r.Version, Known: restoredVersion}
	case err != nil || r.Version < 1 || r.Machine == "" || r.LastFounder == raft.None:
		return r, fmt.Errorf("%s: found %.80q: %w", path, text, storage.ErrCorrupt)
	}
	return r, nil
}

// checkRestored returns an error if the settings would make the node ignore or misread restored data. It runs before
// anything is written.
func (c Config) checkRestored() (restoreRecord, error) {
	r, err := readRestored(c.DataDir)
	switch {
	case err != nil || r.Version == 0:
		return r, err
	case c.LogStorage == StorageMem:
		return r, ConfigError{fmt.Errorf("log_storage: mem would ignore the restored data in %s", c.DataDir)}
	case c.Machine != r.Machine:
		return r, ConfigError{fmt.Errorf("machine: %s, but %s was restored with machine %s", c.Machine, c.DataDir, r.Machine)}
	}
	return r, nil
}

// checkRestoredPeers returns an error if the peers at the first start differ from those passed to Restore. The log's
// configuration overrides the settings, so nodes restored without their peers would each form a single-node cluster.
func (p *parts) checkRestoredPeers(c Config) error {
	peers := sortedIDs(c.Peers)
	if len(p.restored.Founders) == 0 || slices.Equal(peers, p.restored.Founders) {
		return nil
	}
	state, err := p.log.Load()
	if err != nil || state.Last.Index > p.restored.FromIndex {
		return failing(PartLog, err)
	}
	return ConfigError{fmt.Errorf("peers: nodes %d, but %s was restored with nodes %d: pass the same peers to "+
		"the restore and to the first start", peers, c.DataDir, p.restored.Founders)}
}

// checkRestoredKind returns an error if a custom state machine's kind differs from the restored kind. The kind is known
// only after the state machine is opened. The check applies only until the new cluster writes its first entry, so that
// a program can change the kind later.
func (p *parts) checkRestoredKind(c Config) error {
	kind := p.settingsCheck.now().Machine
	if p.restored.Kind == "" || compatibleMachines(kind, p.restored.Kind) {
		return nil
	}
	state, err := p.log.Load()
	if err != nil || state.Last.Index > p.restored.FromIndex {
		return failing(PartLog, err)
	}
	return ConfigError{fmt.Errorf("the state machine is of kind %q, but %s was restored with kind %q",
		kind, c.DataDir, p.restored.Kind)}
}

// admitAcrossRestore prevents connections between a restored cluster and nodes without a cluster ID. (Other handshake
// checks refuse a different ID.) A node without an ID may be left over from a cluster that never had one, and could win
// an election with its longer log. All initial members of a restored cluster know its ID from the start, so only a
// joining node may lack it.
func (p *parts) admitAcrossRestore(by transport.Handshake) error {
	if p.restored.Version == 0 {
		// Refuse the peer here. The later identity check would mistake it for a wiped member, which would quarantine it.
		restored := by.ClusterID != 0 && by.Founders == by.ClusterID
		if restored && p.settingsCheck.now().ClusterID == 0 && p.dirLock != nil && !p.dirLock.Cluster().Joined {
			return transport.Refused(transport.RefusedCluster,
				"node %d belongs to the restored cluster %v, but this node was neither restored nor started to join",
				by.Node, ClusterID(by.ClusterID))
		}
		return nil
	}

	switch {
	case by.ClusterID != 0:
		return nil
	case by.Node <= p.restored.LastFounder:
		return transport.Refused(transport.RefusedCluster,
			"node %d has no cluster ID, but this cluster was restored: restore that node from the same source", by.Node)
	case !p.gate.member(by.Node): // the node may be added soon
		return transport.Refused(transport.RefusedUndecided,
			"node %d has no cluster ID, and has not been added to this restored cluster", by.Node)
	}

	return nil
}
