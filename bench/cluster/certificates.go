package cluster

import (
	"fmt"
	"path/filepath"

	"github.com/raftmark/raftmark/internal/localweb"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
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

func writeCertificates(dir, name string, ids []raft.NodeID, hosts ...string) error {
	certDir, err := identity.OpenOrCreateFolder(dir, name)
	if err != nil {
		return err
	}
	if err := certDir.SetHosts(hosts...); err != nil {
		return err
	}
	return certDir.IssueMissing(ids, identity.NodeLifetime)
}

// needsCertificates reports whether any port of the nodes uses TLS.
func (o Options) needsCertificates() bool {
	return o.encrypted() || o.Config.ClientTLS || o.Config.AdminTLS
}

// issueCertificates ensures that each node has a certificate for its addresses, if it needs one.
func (o Options) issueCertificates(configs ...server.Config) error {
	if !o.needsCertificates() {
		return nil
	}

	for _, c := range configs {
		var hosts []string
		if c.ClientTLS || c.AdminTLS {
			hosts = []string{localweb.HostName(c.Peers[c.Node].Client), localweb.HostName(c.AdminListen)}
		}
		if err := writeCertificates(filepath.Join(o.Dir, "tls"), o.Name, []raft.NodeID{c.Node}, hosts...); err != nil {
			return fmt.Errorf("create certificates: %w", err)
		}
	}
	return nil
}
