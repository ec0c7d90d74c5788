package quic

import (
	"sync/atomic"
	"time"

	quicgo "github.com/quic-go/quic-go"

	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/silence"
)

const (
	// stallMin is the minimum time without progress after which a stream counts as stalled.
	stallMin = time.Second
	// stallRoundTrips extends that time. Each loss of the same data delays a stream by one to two round trips.
	stallRoundTrips = 10
	// fullReadBytes is a little less than the stream data in the smallest full packet.
	fullReadBytes = 1024
)

// inboundStream is a lane's stream that records its progress.
type inboundStream struct {
	*quicgo.ReceiveStream
	conn    *connection
	lane    transport.Lane
	bytes   atomic.Uint64
	reading atomic.Bool // false while the reader delivers messages
}

// Read implements io.Reader.
func (s *inboundStream) Read(p []byte) (int, error) {
	s.reading.Store(true)
	n, err := s.ReceiveStream.Read(p)
	if n > 0 { // an expired deadline is no progress
		s.reading.Store(false)
		s.bytes.Add(uint64(n))
	}
	if n >= fullReadBytes && s.lane != transport.LaneControl {
		s.conn.fullReads.Add(1)
	}
	return n, err
}

// watchStall closes the connection if a stream stalls, and returns when the connection is closed. The peer must send
// keep-alives on the stream.
//
// A stream stalls if the path begins to drop full packets: quic-go retransmits them forever at the same size, while
// small packets keep the connection alive. A new connection discovers the path MTU again.
func (t *Transport) watchStall(s *inboundStream) {
	c := s.conn
	interval := t.options.DeadPeerTimeout / silence.Looks
	ticker := time.NewTicker(interval)
	defer ticker.Stop()

	var known uint64
	var waited time.Duration // a sum of ticks, so that a pause of this process does not count
	for limit := t.stallLimit(c); waited < limit; {
		select {
		case <-c.Context().Done():
			return
		case <-ticker.C:
		}
		waited += interval
		// While other streams receive full packets, this one may only be waiting for its turn on a slow link.
		if progress := s.bytes.Load() + c.fullReads.Load(); progress != known || !s.reading.Load() {
			known = progress
			waited = 0
			limit = t.stallLimit(c) // not during a stall, whose lost ACKs can inflate the round-trip time
		}
	}

	if !c.stalled.Swap(true) {
		t.warnStalled("from", c)
		_ = c.CloseWithError(codeStalled, "")
	}
}

// stallLimit returns how long a stream may receive nothing. It exceeds Options.DeadPeerTimeout by more than the
// interval between keep-alives, so that a dead or paused peer is not taken for a stall.
func (t *Transport) stallLimit(c *connection) time.Duration {
	return max(stallMin, t.options.DeadPeerTimeout*3/2) + stallRoundTrips*c.ConnectionStats().SmoothedRTT
}

// warnStalled logs a stall of the data "from" or "to" the peer.
func (t *Transport) warnStalled(direction string, c *connection) {
	t.options.Logger.Warn("connection stalled: packets arrive, but messages "+direction+" the peer do not; reconnecting",
		"node", t.options.Self, "peer", c.peer, "address", c.RemoteAddr().String(),
		"likely_causes", "the path MTU has shrunk, or a firewall or tunnel drops large packets")
}
