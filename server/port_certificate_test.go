package server

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"log/slog"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/loopback"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport/identity"
)

// ownCertificate is a certificate from a user's own CA.
type ownCertificate struct {
	cert  *x509.Certificate
	key   crypto.Signer
	chain string // in PEM, without the root
}

func newOwnKey(t *testing.T, algorithm x509.PublicKeyAlgorithm) (key crypto.Signer) {
	t.Helper()
	var err error
	switch algorithm {
	case x509.RSA:
		key, err = rsa.GenerateKey(rand.Reader, 2048)
	case x509.Ed25519:
		_, key, err = ed25519.GenerateKey(rand.Reader)
	default:
		key, err = ecdsa.GenerateKey(elliptic.P384(), rand.Reader)
	}
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func pemOf(kind string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}

// issue signs a certificate. The zero ownCertificate issues a root.
func (ca ownCertificate) issue(t *testing.T, key crypto.Signer, template x509.Certificate) ownCertificate {
	t.Helper()
	template.NotBefore = time.Now().Add(-2 * time.Hour)
	if template.NotAfter.IsZero() {
		template.NotAfter = time.Now().Add(time.Hour)
	}

	isRoot := ca.cert == nil
	if isRoot {
		ca = ownCertificate{cert: &template, key: key}
	}

	der, err := x509.CreateCertificate(rand.Reader, &template, ca.cert, key.Public(), ca.key)
	if err != nil {
		t.Fatal(err)
	}

	issued := ownCertificate{key: key}
	if issued.cert, err = x509.ParseCertificate(der); err != nil {
		t.Fatal(err)
	}
	if !isRoot {
		issued.chain = pemOf("CERTIFICATE", der) + ca.chain
	}
	return issued
}

func (ca ownCertificate) issueCA(t *testing.T, name string) ownCertificate {
	t.Helper()
	return ca.issue(t, newOwnKey(t, x509.ECDSA), x509.Certificate{
		Subject:               pkix.Name{CommonName: name},
		IsCA:                  true,
		BasicConstraintsValid: true,
	})
}

func (ca ownCertificate) issueServer(t *testing.T, key crypto.Signer, host string, end time.Time) ownCertificate {
	t.Helper()
	return ca.issue(t, key, x509.Certificate{
		DNSNames:    []string{host},
		NotAfter:    end,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	})
}

func (ca ownCertificate) write(t *testing.T, certFile, keyFile string) {
	t.Helper()
	key, err := x509.MarshalPKCS8PrivateKey(ca.key)
	if err != nil {
		t.Fatal(err)
	}
	replaceSecret(t, keyFile, pemOf("PRIVATE KEY", key))
	replaceSecret(t, certFile, ca.chain)
}

// verifies reports whether a client that trusts only this root accepts the port as host.
func (ca ownCertificate) verifies(address, host string) bool {
	roots := x509.NewCertPool()
	roots.AddCert(ca.cert)
	c, err := tls.Dial("tcp", address, &tls.Config{RootCAs: roots, ServerName: host})
	return err == nil && c.NetConn().Close() == nil
}

func TestPeersWithCertificatesFromAnIntermediate(t *testing.T) {
	root := ownCertificate{}.issueCA(t, "root")
	intermediate := root.issueCA(t, "intermediate")
	dir := t.TempDir()
	replaceSecret(t, filepath.Join(dir, identity.AuthorityFile), pemOf("CERTIFICATE", root.cert.Raw))
	for id, algorithm := range map[raft.NodeID]x509.PublicKeyAlgorithm{1: x509.RSA, 2: x509.Ed25519} {
		name, err := url.Parse(identity.PeerName(DefaultCluster, id).String())
		if err != nil {
			t.Fatal(err)
		}
		files := identity.FilesIn(dir, id)
		intermediate.issue(t, newOwnKey(t, algorithm), x509.Certificate{
			DNSNames: []string{"db.example"},
			URIs:     []*url.URL{{Scheme: "spiffe", Host: "example", Path: "/db"}, name},
		}).write(t, files.Certificate, files.Key)
	}

	for _, kind := range []string{TransportTLS, TransportQUIC} {
		t.Run(kind, func(t *testing.T) {
			var ports loopback.Ports
			t.Cleanup(func() { _ = ports.Close() })
			free, err := ports.Addresses(2)
			if err != nil {
				t.Fatal(err)
			}

			var nodes []*Node
			for id := raft.NodeID(1); id <= 2; id++ {
				node, err := Start(Config{
					Node:           id,
					DataDir:        t.TempDir(),
					Peers:          map[raft.NodeID]Peer{1: {Peer: free[0]}, 2: {Peer: free[1]}},
					ClientListener: listen(t),
					LogStorage:     StorageMem,
					Transport:      kind,
					TLSDir:         dir,
					ClientTLS:      true,
				})
				if err != nil {
					t.Fatal(err)
				}
				t.Cleanup(func() { _ = node.Abort() })
				nodes = append(nodes, node)
			}

			for _, node := range nodes {
				poll.Until(t, "the node is ready", func() bool { return node.Status().Ready })
				poll.Until(t, "a client verifies the chain", func() bool { return root.verifies(node.ClientAddr(), "db.example") })
			}
		})
	}

	replaceSecret(t, filepath.Join(dir, identity.RevokedFile), identity.Fingerprint(intermediate.cert))
	if _, err := identity.LoadFiles(identity.FilesIn(dir, 1)); err == nil || !strings.Contains(err.Error(), "revoked") {
		t.Errorf("with a revoked intermediate: got %v, want a refusal", err)
	}
}

func TestPortsServeAndReloadTheirOwnCertificates(t *testing.T) {
	t.Chdir(t.TempDir())
	root := ownCertificate{}.issueCA(t, "root")
	intermediate := root.issueCA(t, "intermediate")
	key := newOwnKey(t, x509.RSA)
	intermediate.issueServer(t, key, "db.example", time.Time{}).write(t, "client.crt", "client.key")
	intermediate.issueServer(t, key, "admin.example", time.Time{}).write(t, "admin.crt", "admin.key")

	node := startCluster(t, 1, func(c *Config) {
		c.ClientTLS = true
		c.ClientCertFile = "client.crt"
		c.ClientKeyFile = "client.key"
		c.AdminTLS = true
		c.AdminCertFile = "admin.crt"
		c.AdminKeyFile = "admin.key"
	})[1]

	wantServed := func(address, host string) {
		t.Helper()
		poll.Until(t, "a client verifies "+host, func() bool { return root.verifies(address, host) })
	}
	wantServed(node.ClientAddr(), "db.example")
	wantServed(node.AdminAddr(), "admin.example")

	expired := intermediate.issueServer(t, key, "admin.example", time.Now().Add(-time.Hour))
	expired.write(t, "admin.crt", "admin.key")
	intermediate.issueServer(t, newOwnKey(t, x509.ECDSA), "new.example", time.Time{}).write(t, "client.crt", "client.key")

	wantServed(node.ClientAddr(), "new.example")
	poll.Until(t, "the expired certificate is reported", func() bool {
		metrics := serveWithToken(node, "GET /metrics", "").Body.String()
		return strings.Contains(metrics, `raftmark_port_certificate_broken{port="admin"} 1`)
	})
	wantServed(node.AdminAddr(), "admin.example")
}

func TestCertificateErrorsNameTheFix(t *testing.T) {
	t.Chdir(t.TempDir())
	root := ownCertificate{}.issueCA(t, "root")
	replaceSecret(t, identity.AuthorityFile, pemOf("CERTIFICATE", root.cert.Raw))
	root.issueServer(t, newOwnKey(t, x509.ECDSA), "db.example", time.Time{}).write(t, "node-7.crt", "node-7.key")

	for want, c := range map[string]Config{
		"raftmark://orders/peer/7":       {Transport: TransportTLS, TLSDir: "."},
		"belongs in client_cert_file":    {ClientTLS: true, TLSDir: "."},
		"client_tls: false, want true":   {ClientCertFile: "node-7.crt", ClientKeyFile: "node-7.key"},
		"want both or neither":           {AdminTLS: true, AdminCertFile: "node-7.crt"},
		"admin_key_file: node-7.crt and": {AdminTLS: true, AdminCertFile: "node-7.crt", AdminKeyFile: "ca.crt"},
	} {
		c.Cluster = "orders"
		c.Node = 7
		c.DataDir = t.TempDir()
		c.Peers = map[raft.NodeID]Peer{7: {Peer: "127.0.0.1:0"}}

		node, err := Start(c)
		if err == nil {
			_ = node.Abort()
		}
		if !IsConfig(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a configuration error with %q", err, want)
		}
	}
}

func TestNodeWarnsOfSkippedLines(t *testing.T) {
	log := &lockedBuffer{}
	startCluster(t, 1, func(c *Config) {
		c.PasswordFile = secretFile(t, "# Ansible managed\n"+testPassword)
		c.Logger = slog.New(slog.NewTextHandler(log, nil))
	})

	poll.Until(t, "the start is logged", func() bool { return log.count("node started") > 0 })
	if log.count("line 1 is not a secret") != 1 || log.count("Ansible") != 0 {
		t.Error("want one warning about the comment, without its text")
	}
}
