package identity

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"math/big"
	"net/url"
	"time"

	"github.com/raftmark/raftmark/raft"
)

const (
	// AuthorityLifetime and NodeLifetime are the default lifetimes of CA and node certificates.
	AuthorityLifetime = 10 * 365 * 24 * time.Hour
	NodeLifetime      = 2 * 365 * 24 * time.Hour
	// LifetimeMax is the maximum lifetime of any certificate.
	LifetimeMax = 100 * 365 * 24 * time.Hour
	// clockSkew is how far a peer's clock may lag behind the issuer's.
	clockSkew = time.Hour
)

// Validity is a certificate's validity period, with a precision of one second.
type Validity struct{ NotBefore, NotAfter time.Time }

// ValidFor returns a validity period that starts now, backdated to allow for clock skew.
func ValidFor(lifetime time.Duration) Validity {
	now := time.Now()
	return Validity{NotBefore: now.Add(-clockSkew), NotAfter: now.Add(lifetime)}
}

// Authority issues the certificates of one cluster.
type Authority struct {
	cluster string
	cert    *x509.Certificate
	key     *ecdsa.PrivateKey
	// trusted lists the CA certificates that nodes should trust, starting with cert.
	trusted   []*x509.Certificate
	clusterID uint64   // cluster ID in issued certificates; 0 matches any cluster with this name
	hosts     []string // see Folder.SetHosts
}

// NewAuthority creates a CA with a new key for the named cluster.
func NewAuthority(cluster string) (*Authority, error) {
	return NewAuthorityFor(cluster, ValidFor(AuthorityLifetime))
}

// NewAuthorityFor is like NewAuthority, with the given validity period.
func NewAuthorityFor(cluster string, valid Validity) (*Authority, error) {
	if cluster == "" {
		return nil, errors.New("create authority: cluster is empty")
	}

	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("create authority key: %w", err)
	}

	name := Name{Cluster: cluster, Role: RoleAuthority}
	template := &x509.Certificate{
		Subject:               pkix.Name{Organization: []string{uriScheme}, CommonName: uriScheme + " " + cluster},
		NotBefore:             valid.NotBefore,
		NotAfter:              valid.NotAfter,
		KeyUsage:              x509.KeyUsageCertSign,
		BasicConstraintsValid: true,
		IsCA:                  true,
		MaxPathLenZero:        true,
		URIs:                  []*url.URL{name.uri()},
	}
	cert, err := sign(template, nil, &key.PublicKey, key)
	if err != nil {
		return nil, fmt.Errorf("create authority: %w", err)
	}

	return &Authority{cluster: cluster, cert: cert, key: key, trusted: []*x509.Certificate{cert}}, nil
}

// Issue creates a key and a certificate for one node.
func (a *Authority) Issue(node raft.NodeID) (*Identity, error) {
	return a.IssueFor(node, ValidFor(NodeLifetime))
}

// IssueFor is like Issue, with a validity period that must include the current time.
func (a *Authority) IssueFor(node raft.NodeID, valid Validity) (*Identity, error) {
	if node == raft.None {
		return nil, errors.New("issue identity: node id is 0")
	}
	pair, err := a.Sign(PeerName(a.cluster, node), valid)
	if err != nil {
		return nil, err
	}
	return newIdentity(material{pair: pair, authorities: a.trusted})
}

// Sign creates a key and a certificate for any name, even one that nodes would refuse.
func (a *Authority) Sign(name Name, valid Validity) (tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("create key: %w", err)
	}

	uses := []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	if name.Role != RolePeer {
		uses = uses[1:]
	}

	template := &x509.Certificate{
		Subject: pkix.Name{
			Organization:       []string{uriScheme},
			OrganizationalUnit: units(a.clusterID),
			CommonName:         fmt.Sprintf("%s %s %s", uriScheme, name.Cluster, name.label()),
		},
		NotBefore:   valid.NotBefore,
		NotAfter:    valid.NotAfter,
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: uses,
		URIs:        []*url.URL{name.uri()},
	}
	if name.Role == RolePeer {
		a.addHosts(template, name.Node)
	}

	cert, err := sign(template, a.cert, &key.PublicKey, a.key)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("issue certificate of %s: %w", name.label(), err)
	}

	return tls.Certificate{Certificate: [][]byte{cert.Raw}, PrivateKey: key, Leaf: cert}, nil
}

// sign creates a certificate from template, with a random serial number. It is self-signed if parent is nil.
func sign(template, parent *x509.Certificate, public *ecdsa.PublicKey, signer *ecdsa.PrivateKey,
) (*x509.Certificate, error) {
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	if err != nil {
		return nil, fmt.Errorf("create serial number: %w", err)
	}
	template.SerialNumber = serial
	if parent == nil {
		parent = template
	}
	der, err := x509.CreateCertificate(rand.Reader, template, parent, public, signer)
	if err != nil {
		return nil, err
	}
	return x509.ParseCertificate(der)
}
