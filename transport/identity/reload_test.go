package identity

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"strings"
	"testing"
	"time"
)

// The test replaces the certificate of a running node with certificates that would be refused at startup, and checks
// that a reload refuses them too. The node learns its cluster ID only after it has started.
func TestReloadRefusesCertificatesThatStartupRefuses(t *testing.T) {
	const clusterID = 7
	nodeName := PeerName("c", 1)
	writeCert := func(f *Folder, files Files, name Name, validity Validity) (*x509.Certificate, error) {
		pair, err := f.authority.Sign(name, validity)
		if err != nil {
			return nil, err
		}
		return pair.Leaf, writePair(files.Certificate, files.Key, pair)
	}

	for name, c := range map[string]struct {
		replace func(f *Folder, files Files) error
		reason  string
	}{
		"another cluster ID": {func(f *Folder, files Files) error {
			f.SetClusterID(clusterID + 1)
			_, err := writeCert(f, files, nodeName, ValidFor(time.Hour))
			return err
		}, "0000000000000008, want 0000000000000007"},
		"not yet valid": {func(f *Folder, files Files) error {
			_, err := writeCert(f, files, nodeName, Validity{time.Now().Add(time.Hour), time.Now().Add(2 * time.Hour)})
			return err
		}, string(ReasonExpired)},
		"client certificate": {func(f *Folder, files Files) error {
			_, err := writeCert(f, files, ClientName("c", "app"), ValidFor(time.Hour))
			return err
		}, string(ReasonRole)},
		"revoked": {func(f *Folder, files Files) error {
			cert, err := writeCert(f, files, nodeName, ValidFor(time.Hour))
			if err != nil {
				return err
			}
			return f.Revoke(Serial(cert), "")
		}, string(ReasonRevoked)},
		"short RSA key": {func(f *Folder, files Files) error {
			template, err := writeCert(f, files, nodeName, ValidFor(time.Hour))
			if err != nil {
				return err
			}
			return writeShortRSA(f.authority, files, template)
		}, "1024 bits: want at least 2048"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newCertDir(t, nodeName, PeerName("c", 2))
			files := FilesIn(f.dir, 1)
			id, log := openNode1(t, f, time.Hour)
			peer, err := LoadFiles(FilesIn(f.dir, 2))
			if err != nil {
				t.Fatal(err)
			}
			if err := errors.Join(id.OfCluster(clusterID), peer.OfCluster(clusterID), c.replace(f, files)); err != nil {
				t.Fatal(err)
			}

			originalSerial := id.Status().Serial

			restartedNode, err := LoadFiles(files)
			if err == nil {
				err = restartedNode.OfCluster(clusterID)
			}
			if err == nil {
				t.Fatal("startup accepted the certificate, want an error")
			}
			if changed, err := id.Reread(); changed || err == nil {
				t.Errorf("Reread: got changed = %v and error %v, want false and an error", changed, err)
			}
			if s := id.Status(); s.Serial != originalSerial || s.RereadsFailed != 1 || !strings.Contains(s.Broken, c.reason) {
				t.Errorf("got status %+v, want serial %s and one failed reload because of %q", s, originalSerial, c.reason)
			}
			if log.count("keeping the old ones") != 1 || !canConnect(t, id, peer) {
				t.Error("want one error in the log, and a node that still connects to its peer")
			}

			f.SetClusterID(clusterID)
			if _, err := writeCert(f, files, nodeName, ValidFor(time.Hour)); err != nil {
				t.Fatal(err)
			}
			reread(t, id, true)
		})
	}
}

// writeShortRSA writes a certificate like the template, with an RSA key of 1024 bits.
func writeShortRSA(a *Authority, files Files, template *x509.Certificate) error {
	private, err := rsa.GenerateKey(rand.Reader, 1024)
	if err != nil {
		return err
	}
	cert, certErr := x509.CreateCertificate(rand.Reader, template, a.cert, private.Public(), a.key)
	key, keyErr := x509.MarshalPKCS8PrivateKey(private)
	return errors.Join(certErr, keyErr,
		os.WriteFile(files.Certificate, pem.EncodeToMemory(&pem.Block{Type: pemCertificate, Bytes: cert}), 0o600),
		os.WriteFile(files.Key, pem.EncodeToMemory(&pem.Block{Type: pemKey, Bytes: key}), 0o600))
}
