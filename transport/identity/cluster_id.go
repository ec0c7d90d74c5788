package identity

import (
	"crypto/x509"
	"fmt"
	"strconv"
	"strings"
)

// unitPrefix begins the organizational unit of a certificate's subject that has the id of its cluster. Whoever does not
// know of it reads the certificate as one without.
const unitPrefix = "cluster-id "

func units(clusterID uint64) []string {
	if clusterID == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s%016x", unitPrefix, clusterID)}
}

// clusterIDOf returns the id of the one cluster of that name that a certificate is for; 0 when it is for any.
func clusterIDOf(cert *x509.Certificate) uint64 {
	for _, unit := range cert.Subject.OrganizationalUnit {
		if text, ok := strings.CutPrefix(unit, unitPrefix); ok {
			id, _ := strconv.ParseUint(text, 16, 64) // the authority wrote it
			return id
		}
	}
	return 0
}

// SetClusterID has the folder issue certificates for that one cluster of its name, from now on.
func (f *Folder) SetClusterID(id uint64) { f.authority.clusterID = id }

// OfCluster says which cluster the node is of, once it knows. Certificates for another one are then refused; the error
// says that its own is. From then on, a reload also refuses a certificate for another cluster.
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
