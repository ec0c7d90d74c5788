package transporttest

import (
	"path/filepath"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
)

// testCertificates changes the certificates of two nodes that are connected, as an operator would.
func testCertificates(e *env) {
	if !e.config.Secure || e.config.ByID { // these transports do not exchange certificates
		return
	}
	dir := filepath.Join(e.TempDir(), "tls")
	certDir, err := identity.CreateFolder(dir, clusterName, time.Hour)
	if err != nil {
		e.Fatal(err)
	}
	renew := func(id raft.NodeID) string {
		entry, err := certDir.Issue(identity.PeerName(clusterName, id), time.Minute)
		if err != nil {
			e.Fatal(err)
		}
		return entry.Serial
	}
	first := renew(1)
	renew(2)
	open := func(id raft.NodeID) *node {
		options := e.options(id)
		opened, err := identity.Open(identity.Options{Files: identity.FilesIn(dir, id), RereadInterval: time.Hour})
		if err != nil {
			e.Fatal(err)
		}
		e.Cleanup(func() { _ = opened.Close() })
		options.Identity = opened
		return e.open(options)
	}
	a := open(1)
	b := open(2)
	reread := func(err error) { e.Helper(); e.reread(err, a, b) }
	a.start(map[raft.NodeID]string{2: b.addr})
	b.start(nil) // only one node dials, so no connection is replaced
	a.sendUntilReceived(b, heartbeat(1, 2, 1))
	_, downs := b.heard(1)

	reread(certDir.Rotate(time.Hour))
	second := renew(1)
	renew(2)
	reread(certDir.DropOld())
	a.sendUntilReceived(b, heartbeat(1, 2, 2))
	if _, now := b.heard(1); now != downs {
		e.Errorf("%d connections broke because certificates were replaced", now-downs)
	}

	reread(certDir.Revoke(first, "used by the open connections"))
	e.eventually("the revoked connections are closed", func() bool { return b.Metrics().Refusals["revoked"] > 0 })
	b.drain()
	a.sendUntilReceived(b, heartbeat(1, 2, 3)) // reconnects with the new certificate

	reread(certDir.Revoke(second, "the current certificate"))
	e.eventually("no connection is left", func() bool { return b.connected(1) == 0 && a.connected(2) == 0 })
	b.drain()
	e.eventually("the revoked node receives the refusal", func() bool {
		a.Send(heartbeat(1, 2, unwanted))
		return a.Metrics().RefusedBy[transport.RefusedIdentity.String()] > 1
	})
	if len(b.messages) > 0 {
		e.Errorf("delivered %+v from a revoked node", b.receive())
	}
}

// reread fails the test if err, the result of a certificate change, is not nil. Otherwise it makes the nodes reload
// their certificates.
func (e *env) reread(err error, nodes ...*node) {
	e.Helper()
	if err != nil {
		e.Fatal(err)
	}
	for _, n := range nodes {
		if _, err := n.identity.Reread(); err != nil {
			e.Fatal(err)
		}
	}
}
