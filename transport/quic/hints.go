package quic

import (
	"crypto/rand"
	"net"
	"net/netip"
	"time"

	"github.com/raftmark/raftmark/raft"
)

const (
	// probeBytes is the size of a probe. It looks like a short-header packet of an unknown connection, and is too small
	// for a stateless reset (RFC 9000 §10.3), so a running node of any release drops it.
	probeBytes = 16
	// closedPortsMax limits the ICMP messages that wait for Transport.serveHints. Further ones are dropped.
	closedPortsMax = 16
)

// WatchPorts implements replica.Prober. From Start on, it calls closed if the host of a connected peer answers a
// datagram with ICMP port unreachable. The connection stays open. Call it once, before Start. On systems other than
// Linux, it only logs a warning.
func (t *Transport) WatchPorts(closed func(id raft.NodeID)) {
	ports := make(chan netip.AddrPort, closedPortsMax)
	if err := t.socket.receiveICMP(func(at netip.AddrPort) { trySend(ports, at) }); err != nil {
		t.options.Logger.Warn("cannot receive ICMP errors: only the election timeout detects a crashed leader",
			"node", t.options.Self, "err", err)
		return
	}
	t.probes = make(chan raft.NodeID, 1)
	t.node.Go(func() { t.serveHints(ports, closed) })
}

// ProbePort implements replica.Prober. It sends a connected peer a datagram that only a closed port answers. It does
// not block, and has no effect without WatchPorts.
func (t *Transport) ProbePort(id raft.NodeID) { trySend(t.probes, id) }

func trySend[T any](to chan<- T, value T) {
	select {
	case to <- value:
	default:
	}
}

// serveHints sends the probes and reports the closed ports until the transport closes.
func (t *Transport) serveHints(ports <-chan netip.AddrPort, closed func(raft.NodeID)) {
	for {
		select {
		case id := <-t.probes:
			if to := t.remotes()[id]; to != nil {
				probe := make([]byte, probeBytes)
				_, _ = rand.Read(probe) // never fails
				probe[0] = 0x40
				_, _, _ = t.socket.WriteMsgUDP(probe, nil, to) // an error counts as packet loss
			}
		case at := <-ports:
			for id, remote := range t.remotes() {
				if remote.Port == int(at.Port()) && remote.IP.Equal(at.Addr().AsSlice()) {
					t.reportClosed(id, closed)
				}
			}
		case <-t.node.Context().Done():
			return
		}
	}
}

// icmpBytes is the approximate size of an ICMP message, for fault injection.
const icmpBytes = 64

// reportClosed calls closed, subject to the faults that are injected into the link from the peer.
func (t *Transport) reportClosed(id raft.NodeID, closed func(raft.NodeID)) {
	hold := time.Duration(0)
	pass := true
	if gate := t.socket.gate; gate != nil && gate.Active() {
		hold, pass = gate.Datagram(id, false, icmpBytes)
	}
	if !pass {
		return
	}

	t.node.Go(func() {
		select {
		case <-time.After(hold):
			closed(id)
		case <-t.node.Context().Done():
		}
	})
}

// remotes returns the address of each connected peer.
func (t *Transport) remotes() map[raft.NodeID]*net.UDPAddr {
	remotes := map[raft.NodeID]*net.UDPAddr{}
	for _, c := range t.latestConnections() {
		if c.live() {
			remotes[c.peer], _ = c.RemoteAddr().(*net.UDPAddr)
		}
	}
	return remotes
}
