package transport

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/raftmark/raftmark/transport/identity"
)

// Metrics holds a transport's counters, accumulated since it was created.
type Metrics struct {
	// Lanes holds the counters of each lane, summed over all peers.
	Lanes [LaneCount]LaneMetrics
	// Connects counts outgoing connections (QUIC: streams) that completed the handshake.
	Connects uint64
	// Accepts counts incoming connections that completed the handshake.
	Accepts uint64
	// Disconnects counts established connections, in either direction, that were closed or replaced.
	Disconnects uint64
	// DialsFailed counts attempts to connect that failed.
	DialsFailed uint64
	// Drops counts messages not sent, by [Drop].
	Drops map[string]uint64
	// Refusals counts connections refused or closed by this node, by [Refusal].
	Refusals map[string]uint64
	// RefusedBy counts this node's connections that peers refused, by [Refusal].
	RefusedBy map[string]uint64
	// DeadPeers counts inbound and outbound connections that were closed after Options.DeadPeerTimeout of silence.
	DeadPeers uint64
	// Greetings is the current number of pending inbound handshakes, and GreetingsMost is the peak number.
	Greetings, GreetingsMost int
	// Socket holds socket-level counters, which include the overhead of TLS, QUIC and probes.
	Socket SocketMetrics
	// FEC holds the counters of forward error correction. It is nil without Options.FEC.
	FEC *FECMetrics `json:",omitempty"`
	// Handshakes counts TLS handshakes in both directions, and how many resumed a session. It is nil without an identity.
	Handshakes *identity.Handshakes `json:",omitempty"`
	// Peers is the current number of configured peers. LearnedPeers is the number of unconfigured nodes that became peers
	// by connecting to this node.
	Peers, LearnedPeers int
}

// LaneMetrics holds the counters of one lane. Bytes are frame bytes after compression, without TLS, QUIC or TCP
// overhead.
type LaneMetrics struct {
	MessagesSent, BytesSent, FramesSent             uint64
	MessagesReceived, BytesReceived, FramesReceived uint64
	// BytesSaved counts the bytes that compression removed. Without compression, BytesSent would be that much higher.
	BytesSaved uint64
	// MessagesQueued and BytesQueued count the messages and uncompressed bytes that are queued or being written.
	MessagesQueued, BytesQueued uint64
}

// SocketMetrics counts the traffic on a transport's sockets, including handshakes.
type SocketMetrics struct {
	// Sends and Receives count socket calls. One TCP call may make several system calls if the buffer is full.
	Sends, Receives uint64
	// SendSegments and ReceiveSegments count UDP datagrams, or TCP segments before segmentation offload. They are 0 if the
	// operating system does not report them.
	SendSegments, ReceiveSegments uint64
	// SendBytes and ReceiveBytes count bytes passed to and from the kernel, without UDP, TCP or lower headers.
	// A send counts in full when it begins.
	SendBytes, ReceiveBytes uint64
	// Retransmits counts retransmitted TCP segments. It is 0 for UDP, and if the operating system does not report them.
	Retransmits uint64
}

// FECMetrics counts the work of forward error correction, summed over all peers.
type FECMetrics struct {
	// Peers is the current number of peers that have agreed to use it.
	Peers int
	// SourcePackets counts the protected packets sent, and RepairPackets the redundant ones.
	SourcePackets, RepairPackets uint64
	// OverheadBytes counts the headers and repair packets sent. SocketMetrics.SendBytes includes them.
	OverheadBytes uint64
	// Repaired and Unrepaired count the lost inbound packets that were reconstructed, and those that were left to QUIC.
	Repaired, Unrepaired uint64
	// Congested counts the unrepaired packets that were left to QUIC on purpose, because the path was congested.
	Congested uint64
}

// String returns the metrics as an aligned table.
func (m Metrics) String() string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "lane\tsent\tbytes\tframes\treceived\tbytes\tframes\tqueued\tbytes\t")
	for i, l := range m.Lanes {
		fmt.Fprintf(w, "%v\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t\n", Lane(i), l.MessagesSent, l.BytesSent, l.FramesSent,
			l.MessagesReceived, l.BytesReceived, l.FramesReceived, l.MessagesQueued, l.BytesQueued)
	}

	_ = w.Flush() // writes to a strings.Builder, which cannot fail
	fmt.Fprintf(&b, "connects %d, accepts %d, disconnects %d, dials failed %d\n",
		m.Connects, m.Accepts, m.Disconnects, m.DialsFailed)
	fmt.Fprintf(&b, "dead peers %d, pending handshakes %d, peak %d\n", m.DeadPeers, m.Greetings, m.GreetingsMost)
	s := m.Socket
	fmt.Fprintf(&b, "socket: %d sends of %d bytes in %d segments, %d retransmitted; %d receives of %d bytes in %d "+
		"segments\n",
		s.Sends, s.SendBytes, s.SendSegments, s.Retransmits, s.Receives, s.ReceiveBytes, s.ReceiveSegments)

	if f := m.FEC; f != nil {
		fmt.Fprintf(&b, "fec: %d peers, %d source and %d repair packets, %d bytes of overhead; %d repaired, %d unrepaired, "+
			"%d of them in congestion\n",
			f.Peers, f.SourcePackets, f.RepairPackets, f.OverheadBytes, f.Repaired, f.Unrepaired, f.Congested)
	}
	if h := m.Handshakes; h != nil {
		fmt.Fprintf(&b, "handshakes %d, resumed %d, the latest %s\n", h.Done, h.Resumed, h.Latest)
	}

	fmt.Fprintf(&b, "peers %d, learned %d\n", m.Peers, m.LearnedPeers)
	writeReasons(&b, "drops", m.Drops)
	writeReasons(&b, "refusals", m.Refusals)
	writeReasons(&b, "refused by peers", m.RefusedBy)
	return b.String()
}

func writeReasons(b *strings.Builder, title string, counts map[string]uint64) {
	b.WriteString(title + ":")
	none := true
	for _, reason := range slices.Sorted(maps.Keys(counts)) {
		if counts[reason] > 0 {
			fmt.Fprintf(b, " %s %d", reason, counts[reason])
			none = false
		}
	}
	if none {
		b.WriteString(" none")
	}
	b.WriteString("\n")
}
