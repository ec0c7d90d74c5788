package quic

import (
	"errors"
	"fmt"
	"time"

	quicgo "github.com/quic-go/quic-go"

	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/link"
	"github.com/raftmark/raftmark/transport/internal/silence"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// watch closes c if no packet arrives for 75 to 100% of Options.DeadPeerTimeout, depending on when the checks run. It
// returns a function that stops watching.
//
// quic-go's own idle timeout and keep-alives are too slow. Its idle timeout is at least three times the probe timeout
// (PTO), which grows with the round-trip time and its variance. On a busy host, that can span several election
// timeouts.
func (t *Transport) watch(c *connection) (stop func()) {
	packets := func() uint64 { return c.ConnectionStats().PacketsReceived }
	return silence.Watch(t.options.DeadPeerTimeout, t.options.RoundTripMax, silence.Looks-1, packets, func() {
		t.node.Refuse(fmt.Errorf("node %d: %w", c.peer, link.ErrSilent), c.RemoteAddr().String())
		_ = c.CloseWithError(codeSilent, "")
	})
}

var _ link.IntervalProber = (*outgoing)(nil)

// Probe implements link.Prober. It writes a keep-alive to each stream of the lane, for the peer's
// Transport.watchStall. It does not block.
func (o *outgoing) Probe() error {
	o.probed = time.Now()
	if o.lane == transport.LaneSnapshot {
		// Behind a saturated append lane, keep-alives would pile up, and a split one would arrive as too slow a frame.
		o.streams[0].SetPriority(urgency[transport.LaneControl], true)
	}
	for _, stream := range o.streams {
		if err := stream.TryWriteAll(wire.KeepAlive()); err != nil && !errors.Is(err, quicgo.ErrWouldBlock) {
			return fmt.Errorf("write probe: %w", err)
		}
	}
	return nil
}

// ProbeInterval returns the interval between the keep-alives of an idle lane.
func (o *outgoing) ProbeInterval() time.Duration { return o.probeEvery }

// probeUnusedStreams probes a lane that is in use, but whose frames do not reach each of its streams.
func (o *outgoing) probeUnusedStreams() error {
	if (o.datagrams || len(o.streams) > 1) && time.Since(o.probed) >= o.probeEvery {
		return o.Probe()
	}
	return nil
}
