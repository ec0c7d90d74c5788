package quic

import (
	"fmt"
	"time"

	"github.com/raftmark/raftmark/transport/internal/silence"
	"github.com/raftmark/raftmark/transport/link"
	"github.com/raftmark/raftmark/transport/wire"
)

// watch ends a connection that was not heard of for three quarters of Options.DeadPeerTimeout to all of it, as the
// looks fall, and returns how to stop that.
//
// Note: quic-go's own idle timeout is at least three probe timeouts, each of which grows with the round trip and its
// variance: a busy machine makes it a multiple of an election timeout. So do its keep-alives.
func (t *Transport) watch(c *connection) (stop func()) {
	packets := func() uint64 { return c.ConnectionStats().PacketsReceived }
	return silence.Watch(t.options.DeadPeerTimeout, t.options.RoundTripMax, silence.Looks-1, packets, func() {
		t.node.Refuse(fmt.Errorf("node %d: %w", c.peer, link.ErrSilent), c.RemoteAddr().String())
		_ = c.CloseWithError(codeSilent, "")
	})
}

// Probe implements link.Prober: the control lane says something that is no message, and the peer acknowledges it. The
// other lanes are on the same connection.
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
