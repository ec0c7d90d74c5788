package transporttest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"math/big"
	"net/url"
	"sync"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// attackCertificates presents invalid certificates, and handshakes that do not match a valid certificate.
func attackCertificates(h *hostile) string {
	h.identity(clusterName, attackerID) // creates the CA
	own := h.authorities[clusterName]
	valid := identity.ValidFor(time.Hour)
	past := identity.Validity{NotBefore: time.Now().Add(-2 * time.Hour), NotAfter: time.Now().Add(-time.Hour)}
	revoked := h.sign(own, identity.PeerName(clusterName, attackerID), valid)
	if err := h.victim.identity.Revoke(identity.Serial(revoked.Leaf)); err != nil {
		h.Fatal(err)
	}

	elsewhere := h.hello(attackerID, 1)
	elsewhere.Cluster = "elsewhere"
	other := h.hello(attackerID+1, 1)
	validHello := h.hello(attackerID, 1)
	cases := []struct {
		name   string
		cert   tls.Certificate
		hello  wire.Hello
		reason transport.Refusal
	}{
		{"none", tls.Certificate{}, validHello, transport.RefusedNoCertificate},
		{"self-signed", selfSigned(h), validHello, transport.RefusedSelfSigned},
		{"other authority", h.sign(h.authority(clusterName), identity.PeerName(clusterName, attackerID), valid),
			validHello, transport.RefusedAuthority},
		{"other cluster", h.sign(h.authority("elsewhere"), identity.PeerName("elsewhere", attackerID), valid),
			validHello, transport.RefusedCluster},
		{"client", h.sign(own, identity.ClientName(clusterName, "c"), valid), validHello, transport.RefusedRole},
		{"expired", h.sign(own, identity.PeerName(clusterName, attackerID), past), validHello, transport.RefusedExpired},
		{"revoked", revoked, validHello, transport.RefusedRevoked},
		{"other cluster in the hello", h.sign(own, identity.PeerName(clusterName, attackerID), valid),
			elsewhere, transport.RefusedCluster},
		{"other node in the hello", h.sign(own, identity.PeerName(clusterName, attackerID), valid),
			other, transport.RefusedIdentity},
	}

	for _, c := range cases {
		before := h.refusals(c.reason)
		config := &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS13, NextProtos: []string{h.tools.Protocol}}
		if c.cert.PrivateKey != nil {
			config.Certificates = []tls.Certificate{c.cert}
		}
		line, err := h.tools.Knock(h.victim.addr, loopback(1), config)
		if err == nil { // the victim verifies the certificate after the client's TLS handshake completes
			if accepted(line.Greet(frameOf(c.hello))) {
				h.Errorf("%s: the handshake was accepted", c.name)
			}
			_ = line.Close()
		}
		h.refusedFor(c.reason, before+1)
	}

	return fmt.Sprintf("%d refused", len(cases))
}

// authority returns a new CA for the named cluster. The nodes do not trust it.
func (h *hostile) authority(cluster string) *identity.Authority {
	h.Helper()
	a, err := identity.NewAuthority(cluster)
	if err != nil {
		h.Fatal(err)
	}
	return a
}

func (h *hostile) sign(by *identity.Authority, name identity.Name, valid identity.Validity) tls.Certificate {
	h.Helper()
	cert, err := by.Sign(name, valid)
	if err != nil {
		h.Fatal(err)
	}
	return cert
}

// selfSigned returns a self-signed node certificate.
func selfSigned(h *hostile) tls.Certificate {
	h.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		h.Fatal(err)
	}

	name, err := url.Parse(identity.PeerName(clusterName, attackerID).String())
	if err != nil {
		h.Fatal(err)
	}

	template := &x509.Certificate{
		SerialNumber: big.NewInt(1),
		NotBefore:    time.Now().Add(-time.Hour),
		NotAfter:     time.Now().Add(time.Hour),
		KeyUsage:     x509.KeyUsageDigitalSignature,
		URIs:         []*url.URL{name},
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		h.Fatal(err)
	}

	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}

// attackTwin connects several processes with the same node certificate.
func attackTwin(h *hostile) string {
	first := h.connectAdmitted(attackerID, 5)
	second := h.connectAdmitted(attackerID, 6)
	if !first.Closed(waitTimeout) {
		h.Error("the connection of an older incarnation stayed open")
	}

	stale := h.connect(attackerID)
	if accepted(stale.Greet(frameOf(h.hello(attackerID, 5)))) {
		h.Error("an older incarnation was accepted")
	}

	h.refusedFor(transport.RefusedStale, 1)
	twin := h.hello(attackerID, 6)
	twin.Instance = 60
	twin.Address = "127.0.0.1:10"
	third := h.connect(attackerID)
	if accepted(third.Greet(frameOf(twin))) {
		h.Error("a second process with the same incarnation was accepted")
	}

	h.refusedFor(transport.RefusedDuplicate, 1)
	if !second.Closed(waitTimeout) {
		h.Error("the first of two processes with the same incarnation stayed connected")
	}
	return "as expected"
}

// attackRemoved floods the victim with handshakes from a removed node.
func attackRemoved(h *hostile) string {
	h.victim.setPeers(map[raft.NodeID]string{peerID: h.nodes[0].addr}, attackerID)
	config := h.certified(attackerID)
	hello := frameOf(h.hello(attackerID, 1))
	const programs = 4
	times := h.pick(5, 500)
	begin := time.Now()
	var work sync.WaitGroup
	for range programs {
		work.Go(func() {
			for range times {
				line, err := h.tools.Knock(h.victim.addr, loopback(1), config)
				if err != nil {
					continue // refused by the connection limit
				}
				if accepted(line.Greet(hello)) {
					h.Error("a removed node was accepted")
				}
				_ = line.Close()
			}
		})
	}

	work.Wait()
	rate := float64(programs*times) / time.Since(begin).Seconds()
	h.refusedFor(transport.RefusedRemoved, uint64(times))
	return fmt.Sprintf("%d tries, %.0f/s", programs*times, rate)
}
