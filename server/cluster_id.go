package server

import (
	"errors"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// ClusterID distinguishes clusters, even those with the same name. Zero means not yet known. Its text form has 16
// hexadecimal digits.
type ClusterID uint64

// String returns the text form, or "" for zero.
func (id ClusterID) String() string {
	if id == 0 {
		return ""
	}
	return fmt.Sprintf("%016x", uint64(id))
}

// MarshalText implements encoding.TextMarshaler.
func (id ClusterID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (id *ClusterID) UnmarshalText(text []byte) error {
	*id = 0
	if len(text) == 0 {
		return nil
	}
	if _, err := fmt.Sscanf(string(text), "%016x", (*uint64)(id)); err != nil || id.String() != string(text) {
		return fmt.Errorf("cluster ID %.40q, want 16 hexadecimal digits", text)
	}
	return nil
}

// ClusterID returns the cluster's ID, or zero if this node does not know it yet.
func (n *Node) ClusterID() ClusterID { return ClusterID(n.settingsCheck.now().ClusterID) }

// followCluster runs until the replica stops. It keeps the cluster ID, the duration for which this node withholds votes
// (see quiet.go) and the members' addresses up to date in the data directory and the replicated configuration.
func (n *Node) followCluster() {
	look := time.NewTicker(n.config.Heartbeat)
	defer look.Stop()

	for settled := false; ; {
		select {
		case <-n.replica.Done():
			return
		case <-look.C:
		}

		n.recordAddresses()
		if settled {
			continue
		}

		s := n.replica.Status()
		err := n.followClusterID(s.Committed)
		if err == nil {
			err = n.settleQuiet()
		}
		if err != nil {
			n.fail(err)
			return
		}

		settled = n.ClusterID() != 0 && s.Committed.ClusterID != 0 && n.quietSettled()
		n.assignClusterID(&s)
	}
}

// followClusterID records the cluster ID of the committed configuration, once. It returns a fatal error if the log and
// the data directory belong to different clusters.
func (n *Node) followClusterID(committed raft.Configuration) error {
	id, known := committed.ClusterID, uint64(n.ClusterID())
	switch {
	case id == known || id == 0:
		return nil
	case known != 0:
		return fmt.Errorf("%w: the log belongs to cluster %v, but the data directory to cluster %v",
			storage.ErrWrongCluster, ClusterID(id), ClusterID(known))
	}

	if n.dirLock != nil {
		now := n.dirLock.Cluster()
		now.ID = id
		if err := n.dirLock.SetCluster(now); err != nil {
			return failing(PartLog, err)
		}
	}

	if n.identity != nil {
		if err := n.identity.OfCluster(id); err != nil {
			return ConfigError{fmt.Errorf("tls_dir: %w", err)}
		}
	}

	n.settingsCheck.name(id, n.dirLock != nil)
	n.config.Logger.Info("cluster ID recorded", "node", uint64(n.config.Node), "cluster_id", ClusterID(id).String())
	return nil
}

// assignClusterID assigns an ID to a cluster that has none, if this node is the leader.
func (n *Node) assignClusterID(s *raft.Status) {
	if s.Role != raft.Leader || !s.TermCommitted || s.Configuration.ClusterID != 0 || s.Configuration.Joint() ||
		s.ConfigurationIndex > s.CommitIndex {
		return
	}
	id := uint64(n.ClusterID())
	if id == 0 {
		id = storage.NewNonce()
	}
	err := n.changeInBackground([]raft.Change{{Kind: raft.NameCluster, ClusterID: id}})
	if err != nil && !errors.Is(err, raft.ErrClosed) { // the next leader retries
		n.config.Logger.Info("assigning a cluster ID failed; the leader will retry",
			"node", uint64(n.config.Node), "err", err)
	}
}
