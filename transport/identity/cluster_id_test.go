package identity

import (
	"crypto/x509"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// Once a node knows its cluster ID (set with OfCluster), it refuses a certificate with another ID, even if the cluster
// name and CA match. A certificate without an ID is valid in any cluster. A renewed certificate keeps the ID.
func TestCertificateIsBoundToClusterID(t *testing.T) {
	f, err := CreateFolder(t.TempDir(), "c", time.Hour)
	if err != nil {
		t.Fatal(err)
	}

	issueIdentity := func(node raft.NodeID, clusterID uint64) *Identity {
		t.Helper()
		f.SetClusterID(clusterID)
		if _, err := f.Issue(PeerName("c", node), time.Minute); err != nil {
			t.Fatal(err)
		}
		id, err := Open(Options{Files: FilesIn(f.dir, node)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = id.Close() })
		return id
	}

	certChain := func(id *Identity) []*x509.Certificate { return []*x509.Certificate{id.current.Load().pair.Leaf} }
	withoutID := issueIdentity(1, 0)
	inCluster7 := issueIdentity(2, 7)
	inCluster8 := issueIdentity(3, 8)
	for _, c := range []struct {
		localClusterID uint64
		peer           *Identity
		want           Reason
	}{{0, inCluster7, ""}, {0, inCluster8, ""}, {7, inCluster7, ""}, {7, inCluster8, ReasonCluster}, {7, withoutID, ""}} {
		if err := withoutID.OfCluster(c.localClusterID); err != nil {
			t.Errorf("certificate without a cluster ID: got %v when setting cluster ID %d, want no error", err, c.localClusterID)
		}
		if _, err := withoutID.verifyPeer(certChain(c.peer)); reasonOf(err) != c.want {
			t.Errorf("node in cluster %d, peer certificate for cluster %d: got %v, want reason %q", c.localClusterID,
				clusterIDOf(certChain(c.peer)[0]), err, c.want)
		}
	}

	if err := inCluster8.OfCluster(7); reasonOf(err) != ReasonCluster {
		t.Errorf("node whose own certificate has another cluster ID: got %v, want %v", err, ReasonCluster)
	}
	if got := clusterIDOf(certChain(issueIdentity(2, 0))[0]); got != 7 {
		t.Errorf("a renewed certificate is for cluster %d, want 7", got)
	}
}
