package identity

import (
	"crypto/ecdsa"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
)

var basicOptions = TLSOptions{Protocol: "p"} // shared by all tests; do not modify

func newTestAuthority(t *testing.T, cluster string) *Authority {
	t.Helper()
	a, err := NewAuthority(cluster)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func issue(t *testing.T, a *Authority, node raft.NodeID) *Identity {
	t.Helper()
	id, err := a.Issue(node)
	if err != nil {
		t.Fatal(err)
	}
	return id
}

// tcpPair returns both ends of a TCP connection. TLS resumption needs a buffered connection, so net.Pipe does not work.
func tcpPair(t *testing.T) (a, b net.Conn) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()

	if b, err = net.Dial("tcp", listener.Addr().String()); err == nil {
		a, err = listener.Accept()
	}
	if err != nil {
		t.Fatal(err)
	}

	for _, conn := range []net.Conn{a, b} {
		t.Cleanup(func() { _ = conn.Close() })
		if err := conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
			t.Fatal(err)
		}
	}
	return a, b
}

// handshake connects client to server and returns both sides' errors and the node that the server saw.
func handshake(t *testing.T, server *tls.Config, client *tls.Config) (peer raft.NodeID, serverErr, clientErr error) {
	t.Helper()
	a, b := tcpPair(t)
	done := make(chan error, 1)
	go func() {
		conn := tls.Client(b, client)
		err := conn.Handshake()
		if err == nil { // a rejection by the server surfaces on the first read
			_, err = conn.Read(make([]byte, 1))
		}
		done <- err
		_ = b.Close()
	}()

	conn := tls.Server(a, server)
	serverErr = conn.Handshake()
	if serverErr == nil {
		peer, serverErr = PeerOf(conn.ConnectionState())
		if serverErr == nil {
			_, serverErr = conn.Write([]byte{1})
		}
	}

	clientErr = <-done
	_ = a.Close()
	return peer, serverErr, clientErr
}

func TestNodesOfOneClusterAuthenticateEachOther(t *testing.T) {
	a := newTestAuthority(t, "Orders.eu-1_x")
	node1 := issue(t, a, 1)
	node2 := issue(t, a, 1<<63)
	peer, serverErr, clientErr := handshake(t, node2.ServerTLS(basicOptions), node1.ClientTLS(basicOptions, 1<<63))
	if serverErr != nil || clientErr != nil || peer != 1 {
		t.Errorf("got peer %d, server error %v and client error %v; want peer 1 and no errors", peer, serverErr, clientErr)
	}
	if node1.ResetKey() == node2.ResetKey() {
		t.Error("two nodes have the same QUIC stateless reset key")
	}
}

func TestInvalidPeerCertificatesAreRefused(t *testing.T) {
	a := newTestAuthority(t, "c")
	server := issue(t, a, 2)
	sameNameCA := newTestAuthority(t, "c")
	otherClusterCA := newTestAuthority(t, "d")

	// imposter returns node 1's client configuration with a different certificate.
	configWithCert := func(pair tls.Certificate, _ error) *tls.Config {
		config := issue(t, a, 1).ClientTLS(basicOptions, 2)
		config.Certificates = []tls.Certificate{pair}
		return config
	}

	now := time.Now()
	oneHour := ValidFor(time.Hour)
	pastValidity := Validity{now.Add(-2 * time.Hour), now.Add(-time.Hour)}
	futureValidity := Validity{now.Add(time.Hour), now.Add(2 * time.Hour)}
	tls12 := issue(t, a, 1).ClientTLS(basicOptions, 2)
	tls12.MinVersion = tls.VersionTLS12
	tls12.MaxVersion = tls.VersionTLS12

	for name, c := range map[string]struct {
		client *tls.Config
		reason Reason
	}{
		"another CA, same cluster name": {configWithCert(sameNameCA.Sign(PeerName("c", 1), oneHour)), ReasonAuthority},
		"another cluster":               {configWithCert(otherClusterCA.Sign(PeerName("d", 1), oneHour)), ReasonCluster},
		"another cluster, same CA":      {configWithCert(a.Sign(PeerName("d", 1), oneHour)), ReasonCluster},
		"no certificate":                {configWithCert(tls.Certificate{}, nil), ReasonNone},
		"client certificate":            {configWithCert(a.Sign(ClientName("c", "ops"), oneHour)), ReasonRole},
		"CA certificate": {configWithCert(tls.Certificate{
			Certificate: [][]byte{a.cert.Raw},
			PrivateKey:  a.key,
			Leaf:        a.cert,
		}, nil), ReasonRole},
		"expired":       {configWithCert(a.Sign(PeerName("c", 1), pastValidity)), ReasonExpired},
		"not yet valid": {configWithCert(a.Sign(PeerName("c", 1), futureValidity)), ReasonExpired},
		"TLS 1.2":       {tls12, ""},
	} {
		_, serverErr, clientErr := handshake(t, server.ServerTLS(basicOptions), c.client)
		if serverErr == nil || clientErr == nil || reasonOf(serverErr) != c.reason {
			t.Errorf("%s: got server error %v and client error %v, want both sides to fail, the server with reason %q", name,
				serverErr, clientErr, c.reason)
		}
	}

	_, _, err := handshake(t, server.ServerTLS(basicOptions), issue(t, a, 1).ClientTLS(basicOptions, 3))
	if !errors.Is(err, ErrIdentity) || reasonOf(err) != ReasonNode {
		t.Errorf("dialed node 3 and reached node 2: got %v, want %v", err, ErrIdentity)
	}

	untrustedServer := issue(t, sameNameCA, 2)
	_, _, err = handshake(t, untrustedServer.ServerTLS(basicOptions), issue(t, a, 1).ClientTLS(basicOptions, 2))
	if reasonOf(err) != ReasonAuthority {
		t.Errorf("server with another CA: got %v, want %v", err, ErrIdentity)
	}
}

// A certificate's role is determined by its URI, even if its key usage allows both client and server authentication, as
// is common for certificates from other tools.
func TestRoleComesFromURI(t *testing.T) {
	a := newTestAuthority(t, "c")
	pair, err := a.Sign(PeerName("c", 7), ValidFor(time.Hour))
	if err != nil {
		t.Fatal(err)
	}

	for _, name := range []Name{ClientName("c", "7"), {Cluster: "c", Role: RoleAuthority}} {
		template := *pair.Leaf
		template.URIs = []*url.URL{name.uri()}
		cert, err := sign(&template, a.cert, &pair.PrivateKey.(*ecdsa.PrivateKey).PublicKey, a.key)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := issue(t, a, 1).verifyPeer([]*x509.Certificate{cert}); reasonOf(err) != ReasonRole {
			t.Errorf("%v: got %v, want %s", name, err, ReasonRole)
		}
	}

	for _, uri := range []string{
		"raftmark://c/peer/0", "raftmark://c/peer/07", "raftmark://c/peer/7/", "raftmark://c/node/7", "raftmark:///peer/7",
		"raftmark://c/peer/7?role=client", "raftmark://x@c/peer/7", "https://c/peer/7", "raftmark://c/client/a%2Fb",
		"raftmark://c/peer/-7",
	} {
		parsed, err := url.Parse(uri)
		if err != nil {
			t.Fatal(err)
		}
		if name, err := NameOf(&x509.Certificate{URIs: []*url.URL{parsed}}); reasonOf(err) != ReasonMalformed {
			t.Errorf("NameOf(%s) = %v, %v; want %s", uri, name, err, ReasonMalformed)
		}
	}
}

func TestIdentityFilesRoundTrip(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "certs")
	a := newTestAuthority(t, "c")
	if err := a.WriteFiles(dir); err != nil {
		t.Fatal(err)
	}
	if err := a.WriteFiles(dir); err == nil || !errors.Is(err, os.ErrExist) {
		t.Errorf("overwriting a CA: got %v, want os.ErrExist", err)
	}

	loadedCA, err := LoadAuthority(dir)
	if err != nil {
		t.Fatal(err)
	}

	for node := raft.NodeID(1); node <= 2; node++ {
		if err := issue(t, loadedCA, node).WriteFiles(dir); err != nil {
			t.Fatal(err)
		}
	}

	node1, err := LoadFiles(FilesIn(dir, 1))
	if err != nil {
		t.Fatal(err)
	}

	node2, err := LoadFiles(FilesIn(dir, 2))
	if err != nil {
		t.Fatal(err)
	}
	if node1.Cluster() != "c" || node1.Node() != 1 || node2.Node() != 2 {
		t.Errorf("got nodes %d and %d in cluster %q, want nodes 1 and 2 in cluster c", node1.Node(), node2.Node(),
			node1.Cluster())
	}
	if peer, serverErr, clientErr := handshake(t, node2.ServerTLS(basicOptions),
		node1.ClientTLS(basicOptions, 2)); peer != 1 {
		t.Errorf("the handshake failed: server error %v, client error %v", serverErr, clientErr)
	}

	info, err := os.Stat(FilesIn(dir, 1).Key)
	if err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("key file: got mode %v, %v; want 0600", info.Mode(), err)
	}
}

func TestMismatchedFilesAreRefused(t *testing.T) {
	dir := t.TempDir()
	otherDir := t.TempDir()
	if err := issue(t, newTestAuthority(t, "c"), 1).WriteFiles(dir); err != nil {
		t.Fatal(err)
	}

	otherCA := newTestAuthority(t, "c")
	if err := issue(t, otherCA, 1).WriteFiles(otherDir); err != nil {
		t.Fatal(err)
	}

	files := FilesIn(dir, 1)
	for name, change := range map[string]func(*Files){
		"missing key":                        func(f *Files) { f.Key += "x" },
		"another node's key":                 func(f *Files) { f.Key = FilesIn(otherDir, 1).Key },
		"another CA":                         func(f *Files) { f.Authority = FilesIn(otherDir, 1).Authority },
		"CA file without a certificate":      func(f *Files) { f.Authority = files.Key },
		"CA certificate as node certificate": func(f *Files) { f.Certificate = files.Authority },
	} {
		badFiles := files
		change(&badFiles)
		if _, err := LoadFiles(badFiles); err == nil {
			t.Errorf("%s: LoadFiles succeeded, want an error", name)
		}
	}
}

func TestInvalidNamesAreNotIssued(t *testing.T) {
	if _, err := NewAuthority(""); err == nil {
		t.Error("NewAuthority accepted an empty cluster name")
	}
	if _, err := newTestAuthority(t, "c").Issue(0); err == nil || !strings.Contains(err.Error(), "node id is 0") {
		t.Errorf("Issue(0): got %v, want an error about the node ID", err)
	}
}

func TestConcurrentRevocationsAreAllRecorded(t *testing.T) {
	const callers, perCaller = 8, 25
	id := issue(t, newTestAuthority(t, "c"), 1)
	var wg sync.WaitGroup
	for caller := range callers {
		wg.Go(func() {
			for i := range perCaller {
				if err := id.Revoke(fmt.Sprintf("%x", 1+caller*perCaller+i)); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	if got := id.Status().Revoked; got != callers*perCaller {
		t.Errorf("got %d revoked certificates, want %d", got, callers*perCaller)
	}
}
