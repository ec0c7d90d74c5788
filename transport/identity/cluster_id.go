package identity

import (
	"crypto/x509"
	"fmt"
	"strconv"
	"strings"
)

// unitPrefix marks the organizational unit that holds the cluster ID in a certificate's subject. Software that does not
// recognize the prefix treats the certificate as having no cluster ID.
const unitPrefix = "cluster-id "

func units(clusterID uint64) []string {
	if clusterID == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s%016x", unitPrefix, clusterID)}
}

// clusterIDOf returns the cluster ID that cert is bound to, or 0 if it has none.
func clusterIDOf(cert *x509.Certificate) uint64 {
	for _, unit := range cert.Subject.OrganizationalUnit {
		if text, ok := strings.CutPrefix(unit, unitPrefix); ok {
			id, _ := strconv.ParseUint(text, 16, 64) // the CA wrote this field, so it is well-formed
			return id
		}
	}
	return 0
}

// SetClusterID binds all certificates that f issues from now on to the cluster ID.
func (f *Folder) SetClusterID(id uint64) { f.authority.clusterID = id }

// OfCluster sets the node's cluster ID, and is called once that ID is known. Handshakes and reloads then refuse
// certificates bound to another ID. It returns an error if the node's own certificate is bound to another ID.
func (id *Identity) OfCluster(clusterID uint64) error {
	id.changing.Lock()
	defer id.changing.Unlock()
	id.clusterID.Store(clusterID)
	return id.checkOwnClusterID(id.current.Load())
}

func (id *Identity) checkOwnClusterID(s *state) error {
	return id.checkClusterID(s.pair.Leaf, "the node's own certificate")
}

func (id *Identity) checkClusterID(cert *x509.Certificate, whose string) error {
	if is, want := clusterIDOf(cert), id.clusterID.Load(); is != 0 && want != 0 && is != want {
		return refuse(ReasonCluster, "%s is for the cluster with the id %016x, want %016x", whose, is, want)
	}
	return nil
}
