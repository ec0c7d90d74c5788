package quic

import (
	"net"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport/internal/congestion"
)

// watchCongestion monitors the append lane of a connection until it closes.
func (t *Transport) watchCongestion(o *outgoing, peer raft.NodeID) {
	t.congestion.Watch(congestion.Connection{
		Node:   t.options.Self,
		Peer:   peer,
		Done:   o.Done(),
		Logger: t.options.Logger,
		Sample: o.sample,
		Remedy: t.remedy(o.conn.RemoteAddr()),
	})
}

// remedy names the settings that enlarge the congestion window to a peer, except one that is already in effect.
func (t *Transport) remedy(peer net.Addr) string {
	const bbr = "use transport: tls with congestion: bbr"
	if at, ok := peer.(*net.UDPAddr); ok && t.fec != nil {
		if t.fec.link(at).answer() == fecAgreed {
			return bbr
		}
	}
	return bbr + " or, with bandwidth for at least twice the load, set quic_fec: true on both nodes"
}

// sample returns the state of the connection. A write to a stream returns when its last packet is about to be sent, so
// a write in progress means that data is waiting.
func (o *outgoing) sample() congestion.Sample {
	s := o.conn.ConnectionStats()
	return congestion.Sample{
		Window:       s.CongestionWindow,
		RoundTrip:    s.SmoothedRTT,
		RoundTripMin: s.MinRTT,
		Sent:         s.BytesSent,
		Lost:         s.BytesLost,
		Waiting:      o.writing.Load(),
	}
}

// CongestionLimited returns, per peer, for how long packet loss has kept the congestion window of the current
// connection too small for the entries to send.
func (t *Transport) CongestionLimited() map[raft.NodeID]time.Duration { return t.congestion.Limited() }
