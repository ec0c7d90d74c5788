package tcp

import (
	"strings"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport/internal/congestion"
)

// watchCongestion monitors a connection of the append lane until it closes.
func (t *Transport) watchCongestion(o *outgoing, peer raft.NodeID) {
	remedy := "set congestion: bbr"
	if strings.HasPrefix(congestionOf(o.raw.raw), "bbr") {
		remedy = "with bandwidth for at least twice the load, use transport: quic with quic_fec: true"
	}
	t.congestion.Watch(congestion.Connection{
		Node:   t.options.Self,
		Peer:   peer,
		Done:   o.done,
		Logger: t.options.Logger,
		Remedy: remedy,
		Sample: func() congestion.Sample { return sampleOf(o.raw.raw) },
	})
}

// CongestionLimited returns, per peer, for how long packet loss has kept the congestion window of the current
// connection too small for the entries to send. It is empty if the operating system does not report that.
func (t *Transport) CongestionLimited() map[raft.NodeID]time.Duration { return t.congestion.Limited() }
