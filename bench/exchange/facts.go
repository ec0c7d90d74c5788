package exchange

import (
	"net"

	"github.com/raftmark/raftmark/bench/internal/nodesettings"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// Facts describes the socket and kernel settings that matter when comparing transports. Unknown values are empty or 0.
type Facts struct {
	Sockets []Socket `json:"sockets"`
	// TLS is the version and cipher suite of the latest handshake, or "" for plaintext.
	TLS string `json:"tls"`
	// Congestion names the congestion controller, if it is not a per-socket setting.
	Congestion string `json:"congestion,omitempty"`
	// Offload describes the use of segmentation offload.
	Offload string `json:"offload,omitempty"`
	// SendBufferMax and ReceiveBufferMax are the kernel's limits on socket buffer sizes.
	SendBufferMax    int `json:"send_buffer_max"`
	ReceiveBufferMax int `json:"receive_buffer_max"`
	InterfaceMTU     int `json:"interface_mtu"`
	// Runtime has the endpoint's runtime variables, and the state of its UDP socket.
	Runtime *server.RuntimeStatus `json:"runtime,omitempty"`
}

// Socket holds the kernel's information about one socket of an endpoint. Unreported fields are zero or empty.
type Socket struct {
	Network string `json:"network"` // tcp, udp
	// Congestion is the kernel's name for a TCP connection's congestion control algorithm.
	Congestion string `json:"congestion,omitempty"`
	// SendBufferBytes and ReceiveBufferBytes are the granted sizes, including kernel overhead. TCP adjusts them.
	SendBufferBytes    int `json:"send_buffer_bytes"`
	ReceiveBufferBytes int `json:"receive_buffer_bytes"`
	// SegmentBytes is a TCP connection's maximum segment size, and PathMTU the kernel's estimate of its path MTU.
	SegmentBytes int `json:"segment_bytes,omitempty"`
	PathMTU      int `json:"path_mtu,omitempty"`
}

// quicCongestion is the congestion controller of quic-go v0.65 (see ackhandler.NewSentPacketHandler). It is not
// configurable.
const quicCongestion = "NewReno (quic-go)"

func (e *end) facts() *Facts {
	f := &Facts{Sockets: sockets(), Runtime: server.RuntimeOf(e.transport)}
	if udp := f.Runtime.UDP; udp != nil {
		f.Offload = nodesettings.Offloads(udp)
	} else if transportkind.Named(e.config.Transport).Network == transportkind.OverTCP {
		f.Offload = tcpOffload
	}
	if h := e.transport.Metrics().Handshakes; h != nil {
		f.TLS = h.Latest
	}
	if e.config.Transport == server.TransportQUIC {
		f.Congestion = quicCongestion
	}

	f.SendBufferMax, f.ReceiveBufferMax = bufferLimits()
	interfaces, err := net.Interfaces()
	for i := range interfaces {
		if err == nil && interfaces[i].Flags&net.FlagLoopback != 0 {
			f.InterfaceMTU = interfaces[i].MTU
		}
	}
	return f
}
