package exchange

import (
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport"
)

// Node IDs of the two endpoints, and of the node that reconnects repeatedly.
const (
	driverNode = raft.NodeID(1)
	echoNode   = raft.NodeID(2)
	freshNode  = raft.NodeID(3)
)

// clusterName is the cluster name that the endpoints use.
const clusterName = "exchange"

// command is a request to an endpoint, encoded as one line of JSON. Exactly one field is set.
type command struct {
	Open    *openCommand `json:"open,omitempty"`
	Peer    *peerCommand `json:"peer,omitempty"`
	Usage   *struct{}    `json:"usage,omitempty"`
	Loop    *Loop        `json:"loop,omitempty"`
	Beat    *Beat        `json:"beat,omitempty"`
	Connect *Connect     `json:"connect,omitempty"`
	Facts   *struct{}    `json:"facts,omitempty"`
}

// openCommand opens the endpoint's transport.
type openCommand struct {
	Node   raft.NodeID   `json:"node"`
	Config server.Config `json:"config"`
}

// peerCommand identifies the other endpoint.
type peerCommand struct {
	Node    raft.NodeID `json:"node"`
	Address string      `json:"address"`
}

// answer is an endpoint's reply, encoded as one line of JSON. One field is set.
type answer struct {
	Err     string       `json:"err,omitempty"`
	Lost    bool         `json:"lost,omitempty"` // Err is ErrLost
	Address string       `json:"address,omitempty"`
	Usage   *usage       `json:"usage,omitempty"`
	Loop    *loopResult  `json:"loop,omitempty"`
	Beat    *beatResult  `json:"beat,omitempty"`
	Connect *connectDone `json:"connect,omitempty"`
	Facts   *Facts       `json:"facts,omitempty"`
}

// Mode selects the messages that a loop exchanges.
type Mode string

// The modes.
const (
	Echo   Mode = "echo"
	Stream Mode = "stream"
)

// Loop is a closed loop of messages of one size.
type Loop struct {
	Mode      Mode `json:"mode"`
	SizeBytes int  `json:"size_bytes"` // size of the entry in each message
	// InFlight is the number of messages in flight. For a stream it depends on the size; see StreamWindow.
	InFlight int `json:"in_flight"`
	// Warmup is the untimed initial period, and Duration the timed period.
	Warmup   time.Duration `json:"warmup_ns"`
	Duration time.Duration `json:"duration_ns"`
}

// Limits on the data that a stream keeps in flight. The byte limit is a Raft leader's default. The message limit is
// higher than a leader's, because a leader batches small entries into one message.
const (
	windowBytes    = 8 << 20
	windowMessages = 1024
)

// StreamWindow returns the number of messages of the given size that a stream keeps in flight.
func StreamWindow(sizeBytes int) int {
	return max(1, min(windowMessages, windowBytes/max(1, sizeBytes)))
}

// Background selects the traffic on the transport's other lanes (ordered channels) while heartbeats are timed.
type Background string

// The kinds of background traffic.
const (
	Idle     Background = "idle"
	Append   Background = "append"   // 1 MiB messages saturate the append lane
	Snapshot Background = "snapshot" // snapshots are sent back to back on the snapshot lane
	// OneLane is the control case: the heartbeats share the saturated append lane.
	OneLane Background = "one-lane"
)

// Beat configures a measurement of heartbeats under background traffic.
type Beat struct {
	Background Background    `json:"background"`
	Every      time.Duration `json:"every_ns"`
	Duration   time.Duration `json:"duration_ns"`
	// SnapshotBytes is the length of each snapshot.
	SnapshotBytes int `json:"snapshot_bytes"`
}

// Connect configures a measurement of connection setup.
type Connect struct {
	Count   int    `json:"count"`
	Address string `json:"address"`
	// Again reconnects the same transport each time. Otherwise each connection uses a new transport, as after a restart.
	Again bool `json:"again,omitempty"`
}

// loopResult is the driver's measurement of a closed loop. Histogram is an encoded HdrHistogram, in nanoseconds.
type loopResult struct {
	Messages  int64   `json:"messages"`  // answered messages, including the warm-up
	Completed float64 `json:"completed"` // see Cell
	Histogram []byte  `json:"histogram"` // round-trip times of messages sent in the timed window
}

// beatResult is the driver's measurement of heartbeats.
type beatResult struct {
	Sent      int    `json:"sent"`
	Lost      int    `json:"lost"`
	Histogram []byte `json:"histogram"` // time from Send to the reply, in nanoseconds
	Lag       []byte `json:"lag"`       // from the scheduled time to Send
	FromDue   []byte `json:"from_due"`  // from the scheduled time to the reply
	// LastedNs is the length of the sending period. BackgroundBytes counts the background bytes acknowledged in that
	// period, and SnapshotsNs holds the durations of the snapshots that completed in it.
	LastedNs        int64   `json:"lasted_ns"`
	BackgroundBytes int64   `json:"background_bytes"`
	SnapshotsNs     []int64 `json:"snapshots_ns,omitempty"`
}

// connectDone is the driver's measurement of connection setup.
type connectDone struct {
	TookNs []int64 `json:"took_ns"`
	// Handshakes counts the handshakes of the connecting transports, and Resumed those that resumed a session.
	Handshakes uint64 `json:"handshakes"`
	Resumed    uint64 `json:"resumed"`
	// Socket holds the socket counters of the connecting transports, or nil if the transport has no counters.
	Socket *transport.SocketMetrics `json:"socket,omitempty"`
}
