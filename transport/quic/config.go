package quic

import (
	"os"
	"strconv"

	quicgo "github.com/quic-go/quic-go"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// protocol is the ALPN name.
const protocol = "raftmark/1"

// streamsMax limits the streams that a peer opens per connection: one per lane, or several for the append lane.
const streamsMax = transport.LaneCount - 1 + transportkind.AppendStreamsMax

// streamWindowFirst is a stream's initial flow control window, in bytes. It grows to Options.ReceiveWindowBytes if the
// reader keeps up.
const streamWindowFirst = 1 << 20

// packetBytesFirst is the initial UDP payload size: the minimum that a path must carry (RFC 9000 §14). Path MTU
// discovery raises it after the handshake. quic-go's default of 1280 does not fit a VPN with an MTU of 1280.
const packetBytesFirst = 1200

// quietBufferWarning is the environment variable that suppresses quic-go's buffer size warning. New logs its own
// warning, and [Status] reports the granted sizes.
const quietBufferWarning = "QUIC_GO_DISABLE_RECEIVE_BUFFER_WARNING"

// checkOptions rejects options that QUIC does not support.
func checkOptions(o transport.Options) error {
	errs := valid.Errors{o.CheckSupport(transportkind.QUIC)}
	errs.Check(o.Identity != nil, "Identity = nil: %w: QUIC is always encrypted", transport.ErrIdentityRequired)
	errs.Check(o.Listener == nil, "Listener = %T: want none: QUIC does not use a TCP listener", o.Listener)
	return errs.Err()
}

// Congestion is the congestion control algorithm. quic-go's only other one, Prague, is experimental.
const Congestion = "NewReno"

// Status reports a transport's effective settings, so that benchmark results can be compared.
type Status struct {
	Socket SocketStatus
	// Congestion is the congestion control algorithm.
	Congestion string
	// StreamWindowBytes and ConnectionWindowBytes are the maximum flow control windows.
	StreamWindowBytes, ConnectionWindowBytes int
}

// Status returns the effective socket and QUIC settings.
func (t *Transport) Status() (Status, error) {
	socket, err := t.socket.status()
	socket.GSO = socket.GSO && !t.gsoDisabled()
	config := t.config()
	return Status{
		Socket:                socket,
		Congestion:            Congestion,
		StreamWindowBytes:     int(config.MaxStreamReceiveWindow),
		ConnectionWindowBytes: int(config.MaxConnectionReceiveWindow),
	}, err
}

// gsoDisabled reports whether quic-go avoids GSO although the kernel offers it. It does so on request, and for a
// connection whose network device has rejected a batch.
func (t *Transport) gsoDisabled() bool {
	disabled, _ := strconv.ParseBool(os.Getenv("QUIC_GO_DISABLE_GSO")) // quic-go parses it in the same way
	return disabled || t.socket.gsoRejected.Load()
}

// config returns the QUIC configuration for both dialing and listening.
//
// Transport.watch closes dead connections, and outgoing.Probe keeps idle ones alive. The idle timeout and keep-alives
// of quic-go are only a fallback.
//
// The connection window is at least the sum of all stream windows, so that a stalled lane cannot block the others.
func (t *Transport) config() *quicgo.Config {
	window := uint64(t.options.ReceiveWindowBytes)
	first := min(streamWindowFirst, window)
	return &quicgo.Config{
		Versions:                       []quicgo.Version{quicgo.Version1},
		HandshakeIdleTimeout:           t.options.HandshakeTimeout,
		MaxIdleTimeout:                 2 * t.options.DeadPeerTimeout,
		KeepAlivePeriod:                t.options.DeadPeerTimeout / 3,
		InitialStreamReceiveWindow:     first,
		MaxStreamReceiveWindow:         window,
		InitialConnectionReceiveWindow: (streamsMax + 1) * first,
		MaxConnectionReceiveWindow:     (streamsMax + 1) * window,
		InitialPacketSize:              packetBytesFirst,
		MaxIncomingStreams:             1,
		MaxIncomingUniStreams:          streamsMax,
		EnableDatagrams:                true,
		TokenStore:                     t.tokens,
		Allow0RTT:                      false,
	}
}

// clientTLS and serverTLS return the TLS options. Both enable session resumption.
func (t *Transport) clientTLS() identity.TLSOptions {
	return identity.TLSOptions{Protocol: protocol, Resumption: true}
}

func (t *Transport) serverTLS() identity.TLSOptions {
	return identity.TLSOptions{Protocol: protocol, Resumption: true, Refused: t.refusedHandshake}
}

// warnOfBuffers logs a warning if the kernel granted smaller buffers than requested.
func (t *Transport) warnOfBuffers() {
	status, err := t.socket.status()
	if err != nil {
		t.options.Logger.Warn("cannot inspect the UDP socket", "node", t.options.Self, "err", err)
		return
	}
	if capped := status.capped(); capped != "" {
		t.options.Logger.Warn("UDP buffers are small: bursts will be lost; raise "+capped,
			"node", t.options.Self, "wanted_bytes", status.WantedBytes,
			"receive_bytes", status.ReceiveBufferBytes, "send_bytes", status.SendBufferBytes)
	}
}

// quietLogger suppresses quic-go's buffer size warning, unless the user has already set its environment variable.
func quietLogger() {
	if _, ok := os.LookupEnv(quietBufferWarning); !ok {
		_ = os.Setenv(quietBufferWarning, "true") // fails only for an invalid name
	}
}
