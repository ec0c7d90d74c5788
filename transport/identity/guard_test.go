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
	a, b := pipe(t)
	dialer := tls.Client(b, client)
	done := make(chan error, 1)
	go func() { // also reads the session ticket
		err := dialer.Handshake()
		if err == nil {
			_, err = dialer.Read(make([]byte, 1))
		}
		done <- err
	}()
	accepter := tls.Server(a, server)
	if _, err := accepter.Write([]byte{1}); err != nil {
		t.Fatal(err)
	}
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	return accepter.ConnectionState(), dialer.ConnectionState()
}

// guardConn registers a connection with id.Guard. The channel receives the error when Guard closes the connection.
func guardConn(id *Identity, state tls.ConnectionState) (closed chan error, release func()) {
	closed = make(chan error, 2)
	return closed, id.Guard(state, func(err error) { closed <- err })
}

func wantClosed(t *testing.T, what string, closed chan error, reason Reason) {
	t.Helper()
	select {
	case err := <-closed:
		if reasonOf(err) != reason {
			t.Errorf("%s: closed with %v, want %s", what, err, reason)
		}
	case <-time.After(time.Minute):
		t.Errorf("%s: the connection is still open", what)
	}
}

func TestGuardClosesConnectionOfRevokedPeer(t *testing.T) {
	a := newTestAuthority(t, "c")
	one, two, three := issue(t, a, 1), issue(t, a, 2), issue(t, a, 3)
	fromTwo, toOne := connectTLS(t, one.ServerTLS(basicOptions), two.ClientTLS(basicOptions, 1))
	fromThree, _ := connectTLS(t, one.ServerTLS(basicOptions), three.ClientTLS(basicOptions, 1))
	revokedConn, releaseRevoked := guardConn(one, fromTwo)
	defer releaseRevoked()
	validConn, release := guardConn(one, fromThree)
	released, releaseEarly := guardConn(one, fromTwo)
	releaseEarly()
	if err := one.Revoke(Serial(two.current.Load().pair.Leaf)); err != nil {
		t.Fatal(err)
	}
	wantClosed(t, "revoked", revokedConn, ReasonRevoked)
	late, _ := guardConn(one, fromTwo) // revoked between the handshake and Guard
	wantClosed(t, "already revoked", late, ReasonRevoked)
	_, serverErr, _ := handshake(t, one.ServerTLS(basicOptions), two.ClientTLS(basicOptions, 1))
	if reasonOf(serverErr) != ReasonRevoked {
		t.Errorf("new connection from the revoked peer: got %v, want %s", serverErr, ReasonRevoked)
	}
	if len(validConn)+len(released)+len(revokedConn) > 0 {
		t.Error("Guard closed a valid or released connection, or closed the revoked connection twice")
	}
	release()

	dialed, releaseDialed := guardConn(two, toOne)
	defer releaseDialed()
	fingerprint := Fingerprint(one.current.Load().pair.Leaf)
	if err := two.Revoke(fingerprint); err != nil {
		t.Fatal(err)
	}
	wantClosed(t, "dialing side", dialed, ReasonRevoked)
}

// Revoking a replaced CA closes the connections whose certificates it signed.
func TestRevokingCARevokesItsCertificates(t *testing.T) {
	f := newCertDir(t, PeerName("c", 1), PeerName("c", 2))
	id, _ := openNode1(t, f, time.Hour)
	two, err := LoadFiles(FilesIn(f.dir, 2))
	if err != nil {
		t.Fatal(err)
	}
	state, _ := connectTLS(t, id.ServerTLS(basicOptions), two.ClientTLS(basicOptions, 1))
	closed, release := guardConn(id, state)
	defer release()
	old := f.authority.cert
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
	if len(closed) > 0 {
		t.Error("dropping the old CA closed a connection")
	}
	if err := f.Revoke(Serial(old), "lost its key"); err != nil {
		t.Fatal(err)
	}
	reread(t, id, true)
	wantClosed(t, "authority revoked", closed, ReasonRevoked)
}

func TestGuardClosesConnectionOnExpiry(t *testing.T) {
	a := newTestAuthority(t, "c")
	one := issue(t, a, 1)
	shortLived, err := a.IssueFor(2, Validity{time.Now().Add(-time.Hour), time.Now().Add(1500 * time.Millisecond)})
	if err != nil {
		t.Fatal(err)
	}
	state, _ := connectTLS(t, one.ServerTLS(basicOptions), shortLived.ClientTLS(basicOptions, 1))
	closed, release := guardConn(one, state)
	defer release()
	if len(closed) > 0 {
		t.Error("the connection was closed before the certificate expired")
	}
	wantClosed(t, "expired", closed, ReasonExpired)
	_, serverErr, _ := handshake(t, one.ServerTLS(basicOptions), shortLived.ClientTLS(basicOptions, 1))
	if reasonOf(serverErr) != ReasonExpired {
		t.Errorf("new connection with the expired certificate: got %v, want %s", serverErr, ReasonExpired)
	}
}

// TLS sessions can be resumed, but a revocation invalidates all earlier session tickets.
func TestResumedConnectionsAreCheckedAgain(t *testing.T) {
	a := newTestAuthority(t, "c")
	server, client, other := issue(t, a, 1), issue(t, a, 2), issue(t, a, 3)
	resuming := TLSOptions{Protocol: "p", Resumption: true}
	dial := func(from *Identity) bool {
		t.Helper()
		accepted, dialed := connectTLS(t, server.ServerTLS(resuming), from.ClientTLS(resuming, 1))
		if accepted.DidResume != dialed.DidResume {
			t.Error("only one side resumed")
		}
		if peer, err := PeerOf(accepted); err != nil || peer != from.Node() {
			t.Errorf("resumed = %v: got peer %d, %v; want %d", accepted.DidResume, peer, err, from.Node())
		}
		return accepted.DidResume
	}
	if dial(client) || !dial(client) || !dial(client) {
		t.Error("want a full handshake for the first connection, and resumption for the next two")
	}
	if dial(other) {
		t.Error("a session of another node was resumed")
	}
	withoutResumption, _ := connectTLS(t, server.ServerTLS(basicOptions), client.ClientTLS(basicOptions, 1))
	if withoutResumption.DidResume {
		t.Error("the session was resumed although Resumption is off")
	}
	if err := server.Revoke(Serial(other.current.Load().pair.Leaf)); err != nil {
		t.Fatal(err)
	}
	if dial(client) {
		t.Error("the session was resumed with a ticket issued before a revocation")
	}
	_, serverErr, _ := handshake(t, server.ServerTLS(resuming), other.ClientTLS(resuming, 1))
	if reasonOf(serverErr) != ReasonRevoked {
		t.Errorf("revoked node with a ticket: got %v, want %s", serverErr, ReasonRevoked)
	}
	if !dial(client) {
		t.Error("the session was not resumed with a ticket issued after the revocation")
	}

	// Even with a valid ticket, the server must check the certificate again.
	loadedState := server.current.Load()
	loadedState.revoked[Serial(client.current.Load().pair.Leaf)] = true
	_, serverErr, _ = handshake(t, server.ServerTLS(resuming), client.ClientTLS(resuming, 1))
	if reasonOf(serverErr) != ReasonRevoked {
		t.Errorf("revoked certificate with a valid ticket: got %v, want %s", serverErr, ReasonRevoked)
	}
}

func TestParseRevocationList(t *testing.T) {
	a := newTestAuthority(t, "c")
	leaf := func() *x509.Certificate { return issue(t, a, 1).current.Load().pair.Leaf }
	one, two, three := leaf(), leaf(), leaf()
	text := "# lost\r\n\n  00" + Serial(one) + " # of node 1\n" + Fingerprint(two) + "\n"
	r, err := parseRevoked([]byte(text))
	if err != nil || len(r) != 2 || !r.has(one) || !r.has(two) || r.has(three) {
		t.Errorf("list %q: got %d entries, %v; want only the first two certificates", text, len(r), err)
	}
	for _, bad := range []string{"0", "-5", "zz", "sha256:12", "sha256:", "1 2", strings.Repeat("1", 41)} {
		if _, err := parseRevoked([]byte("1\n" + bad)); err == nil {
			t.Errorf("the invalid entry %q was accepted", bad)
		}
	}
}
