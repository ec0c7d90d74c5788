package cluster

import (
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport/identity"
)

// WriteCertificates ensures that dir has certificates for nodes 1 to n, creating a certificate authority if necessary.
// They are intended for single-host clusters, because the authority's private key is stored in the same directory.
func WriteCertificates(dir, name string, n int) error {
	return writeCertificates(dir, name, firstIDs(n))
}

// firstIDs returns the IDs of a new cluster's initial nodes.
func firstIDs(n int) []raft.NodeID {
	ids := make([]raft.NodeID, n)
	for i := range ids {
		ids[i] = raft.NodeID(i + 1)
	}
	return ids
}

func writeCertificates(dir, name string, ids []raft.NodeID) error {
	certDir, err := identity.OpenOrCreateFolder(dir, name)
	if err != nil {
		return err
	}
	return certDir.IssueMissing(ids, identity.NodeLifetime)
}
