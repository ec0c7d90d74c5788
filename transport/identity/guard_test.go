package identity

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"strings"
	"testing"
	"time"
)

// connectTLS establishes a TLS connection, and returns its state on both sides.
func connectTLS(t *testing.T, server, client *tls.Config) (serverSide, clientSide tls.ConnectionState) {
	t.Helper()
	a, b := tcpPair(t)
	clientConn := tls.Client(b, client)
	done := make(chan error, 1)
	go func() { // also reads the session ticket
		err := clientConn.Handshake()
		if err == nil {
			_, err = clientConn.Read(make([]byte, 1))
		}
		done <- err
	}()

	serverConn := tls.Server(a, server)
	if _, err := serverConn.Write([]byte{1}); err != nil {
		t.Fatal(err)
	}
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	return serverConn.ConnectionState(), clientConn.ConnectionState()
}

// guardConn registers a connection with id.Guard, which closes the connection if the peer's certificate expires or is
// revoked. The returned channel then receives the error.
func guardConn(id *Identity, state tls.ConnectionState) (closeErrs chan error, release func()) {
	closeErrs = make(chan error, 2)
	return closeErrs, id.Guard(state, func(err error) { closeErrs <- err })
}

func wantClosed(t *testing.T, label string, closeErrs chan error, reason Reason) {
	t.Helper()
	select {
	case err := <-closeErrs:
		if reasonOf(err) != reason {
			t.Errorf("%s: closed with %v, want %s", label, err, reason)
		}
	case <-time.After(time.Minute):
		t.Errorf("%s: the connection is still open", label)
	}
}

func TestGuardClosesConnectionOfRevokedPeer(t *testing.T) {
	a := newTestAuthority(t, "c")
	node1 := issue(t, a, 1)
	node2 := issue(t, a, 2)
	node3 := issue(t, a, 3)
	stateFromNode2, stateToNode1 := connectTLS(t, node1.ServerTLS(basicOptions), node2.ClientTLS(basicOptions, 1))
	stateFromNode3, _ := connectTLS(t, node1.ServerTLS(basicOptions), node3.ClientTLS(basicOptions, 1))
	revokedConn, releaseRevoked := guardConn(node1, stateFromNode2)
	defer releaseRevoked()

	validConn, release := guardConn(node1, stateFromNode3)
	releasedConn, releaseEarly := guardConn(node1, stateFromNode2)
	releaseEarly()
	if err := node1.Revoke(Serial(node2.current.Load().pair.Leaf)); err != nil {
		t.Fatal(err)
	}

	wantClosed(t, "revoked", revokedConn, ReasonRevoked)
	lateGuardedConn, _ := guardConn(node1, stateFromNode2) // revoked between the handshake and Guard
	wantClosed(t, "already revoked", lateGuardedConn, ReasonRevoked)
	_, serverErr, _ := handshake(t, node1.ServerTLS(basicOptions), node2.ClientTLS(basicOptions, 1))
	if reasonOf(serverErr) != ReasonRevoked {
		t.Errorf("new connection from the revoked peer: got %v, want %s", serverErr, ReasonRevoked)
	}
	if len(validConn)+len(releasedConn)+len(revokedConn) > 0 {
		t.Error("Guard closed a valid or released connection, or closed the revoked connection twice")
	}

	release()

	dialedConn, releaseDialed := guardConn(node2, stateToNode1)
	defer releaseDialed()
	fingerprint := Fingerprint(node1.current.Load().pair.Leaf)
	if err := node2.Revoke(fingerprint); err != nil {
		t.Fatal(err)
	}
	wantClosed(t, "dialing side", dialedConn, ReasonRevoked)
}

// Revoking a replaced CA closes the connections that use a certificate signed by that CA.
func TestRevokingCARevokesItsCertificates(t *testing.T) {
	f := newCertDir(t, PeerName("c", 1), PeerName("c", 2))
	id, _ := openNode1(t, f, time.Hour)
	node2, err := LoadFiles(FilesIn(f.dir, 2))
	if err != nil {
		t.Fatal(err)
	}

	state, _ := connectTLS(t, id.ServerTLS(basicOptions), node2.ClientTLS(basicOptions, 1))
	closeErrs, release := guardConn(id, state)
	defer release()
	oldCA := f.authority.cert
	for _, change := range []func() error{
		func() error { return f.Rotate(AuthorityLifetime) },
		func() error { _, err := f.Issue(PeerName("c", 1), time.Hour); return err },
		func() error {
			_, err := f.Issue(PeerName("c", 2), time.Hour) // otherwise the old CA is still in use
			return errors.Join(err, f.DropOld())
		},
	} {
		if err := change(); err != nil {
			t.Fatal(err)
		}
		reread(t, id, true)
	}

	if len(closeErrs) > 0 {
		t.Error("dropping the old CA closed a connection")
	}
	if err := f.Revoke(Serial(oldCA), "lost its key"); err != nil {
		t.Fatal(err)
	}

	reread(t, id, true)
	wantClosed(t, "authority revoked", closeErrs, ReasonRevoked)
}

func TestGuardClosesConnectionOnExpiry(t *testing.T) {
	a := newTestAuthority(t, "c")
	node1 := issue(t, a, 1)
	shortLivedNode, err := a.IssueFor(2, Validity{time.Now().Add(-time.Hour), time.Now().Add(1500 * time.Millisecond)})
	if err != nil {
		t.Fatal(err)
	}
	state, _ := connectTLS(t, node1.ServerTLS(basicOptions), shortLivedNode.ClientTLS(basicOptions, 1))
	closeErrs, release := guardConn(node1, state)
	defer release()
	if len(closeErrs) > 0 {
		t.Error("the connection was closed before the certificate expired")
	}
	wantClosed(t, "expired", closeErrs, ReasonExpired)
	_, serverErr, _ := handshake(t, node1.ServerTLS(basicOptions), shortLivedNode.ClientTLS(basicOptions, 1))
	if reasonOf(serverErr) != ReasonExpired {
		t.Errorf("new connection with the expired certificate: got %v, want %s", serverErr, ReasonExpired)
	}
}

// TLS sessions can be resumed, but a revocation invalidates all earlier session tickets.
func TestResumedConnectionsAreCheckedAgain(t *testing.T) {
	a := newTestAuthority(t, "c")
	server := issue(t, a, 1)
	client := issue(t, a, 2)
	otherClient := issue(t, a, 3)
	resumptionOptions := TLSOptions{Protocol: "p", Resumption: true}
	dialResumes := func(from *Identity) bool {
		t.Helper()
		serverState, clientState := connectTLS(t, server.ServerTLS(resumptionOptions), from.ClientTLS(resumptionOptions, 1))
		if serverState.DidResume != clientState.DidResume {
			t.Error("only one side resumed")
		}
		if peer, err := PeerOf(serverState); err != nil || peer != from.Node() {
			t.Errorf("resumed = %v: got peer %d, %v; want %d", serverState.DidResume, peer, err, from.Node())
		}
		return serverState.DidResume
	}
	if dialResumes(client) || !dialResumes(client) || !dialResumes(client) {
		t.Error("want a full handshake for the first connection, and resumption for the next two")
	}
	if dialResumes(otherClient) {
		t.Error("one node resumed another node's session")
	}

	withoutResumption, _ := connectTLS(t, server.ServerTLS(basicOptions), client.ClientTLS(basicOptions, 1))
	if withoutResumption.DidResume {
		t.Error("the session was resumed although Resumption is off")
	}
	if err := server.Revoke(Serial(otherClient.current.Load().pair.Leaf)); err != nil {
		t.Fatal(err)
	}
	if dialResumes(client) {
		t.Error("the session was resumed with a ticket issued before a revocation")
	}

	_, serverErr, _ := handshake(t, server.ServerTLS(resumptionOptions), otherClient.ClientTLS(resumptionOptions, 1))
	if reasonOf(serverErr) != ReasonRevoked {
		t.Errorf("revoked node with a ticket: got %v, want %s", serverErr, ReasonRevoked)
	}
	if !dialResumes(client) {
		t.Error("the session was not resumed with a ticket issued after the revocation")
	}

	// Even with a valid ticket, the server must check the certificate again.
	loadedState := server.current.Load()
	loadedState.revoked[Serial(client.current.Load().pair.Leaf)] = true
	_, serverErr, _ = handshake(t, server.ServerTLS(resumptionOptions), client.ClientTLS(resumptionOptions, 1))
	if reasonOf(serverErr) != ReasonRevoked {
		t.Errorf("revoked certificate with a valid ticket: got %v, want %s", serverErr, ReasonRevoked)
	}
}

func TestParseRevocationList(t *testing.T) {
	a := newTestAuthority(t, "c")
	leaf := func() *x509.Certificate { return issue(t, a, 1).current.Load().pair.Leaf }
	cert1 := leaf()
	cert2 := leaf()
	cert3 := leaf()
	text := "# lost\r\n\n  00" + Serial(cert1) + " # of node 1\n" + Fingerprint(cert2) + "\n"
	r, err := parseRevoked([]byte(text))
	if err != nil || len(r) != 2 || !r.has(cert1) || !r.has(cert2) || r.has(cert3) {
		t.Errorf("list %q: got %d entries, %v; want only the first two certificates", text, len(r), err)
	}
	for _, invalidEntry := range []string{"0", "-5", "zz", "sha256:12", "sha256:", "1 2", strings.Repeat("1", 41)} {
		if _, err := parseRevoked([]byte("1\n" + invalidEntry)); err == nil {
			t.Errorf("the invalid entry %q was accepted", invalidEntry)
		}
	}
}
