package quic

import (
	"fmt"
	"time"

	"github.com/raftmark/raftmark/transport/internal/silence"
	"github.com/raftmark/raftmark/transport/link"
	"github.com/raftmark/raftmark/transport/wire"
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

// Probe implements link.Prober. Only the control lane sends a keep-alive, which the peer acknowledges. The other lanes
// share its connection.
func (o *outgoing) Probe() error {
	if !o.probes {
		return nil
	}
	stream := o.streams[0]
	if err := stream.SetWriteDeadline(time.Now().Add(o.timeout)); err != nil {
		return fmt.Errorf("set write deadline: %w", err)
	}
	if _, err := stream.Write(wire.KeepAlive()); err != nil {
		return fmt.Errorf("write probe: %w", err)
	}
	return nil
}
