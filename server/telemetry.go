package server

import (
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/raft/replica"
	linkfaults "github.com/raftmark/raftmark/transport/faults"
)

// newTelemetry returns the node's recorder, or nil if tracing is off.
func (n *Node) newTelemetry() *telemetry.Recorder {
	if n.config.TraceOneIn == replica.TraceOff {
		return nil
	}
	return telemetry.NewRecorder(uint64(n.config.Node), clock.New().Now(), networkCounters{n})
}

// networkCounters implements telemetry.Network.
type networkCounters struct{ n *Node }

// Retransmits implements telemetry.Network.
func (c networkCounters) Retransmits() uint64 { return c.n.retransmits() }

// Congested implements telemetry.Network.
func (c networkCounters) Congested() map[uint64]time.Duration {
	byPeer := map[uint64]time.Duration{}
	for peer, limited := range c.n.transport.CongestionLimited() {
		byPeer[uint64(peer)] = limited
	}
	return byPeer
}

// retransmits returns the number of packets that the transport retransmitted. It includes the packets dropped by link
// fault injection on TCP, whose retransmission is emulated and so is not counted by the kernel.
func (n *Node) retransmits() (count uint64) {
	if udp, ok := n.transport.(udpTransport); ok {
		return udp.PacketsLost()
	}
	count = n.transport.Metrics().Socket.Retransmits
	if n.links.Active() {
		for _, rule := range n.links.Rules() {
			if rule.Action == linkfaults.Drop {
				count += uint64(rule.Hits)
			}
		}
	}
	return count
}

// observeRead records a read if its request and reply together are large.
func (n *Node) observeRead(bytes int) {
	if bytes >= telemetry.LargeBytes && n.telemetry != nil {
		now := n.telemetry.At(time.Now())
		n.telemetry.Add(telemetry.LargeRead, 0, telemetry.Mark{Index: uint64(bytes), At: now, Until: now})
	}
}

// Limits of GET /telemetry. Each request holds a copy of the telemetry journal until the client has read it.
const (
	telemetryReadersMax   = 8
	telemetryWriteTimeout = 30 * time.Second
)

func (n *Node) telemetryHandler() http.HandlerFunc {
	slots := make(chan struct{}, telemetryReadersMax)
	return func(w http.ResponseWriter, r *http.Request) {
		select {
		case slots <- struct{}{}:
			defer func() { <-slots }()
			n.serveTelemetry(w, r)
		default:
			http.Error(w, fmt.Sprintf("%d requests for telemetry are in progress", telemetryReadersMax),
				http.StatusServiceUnavailable)
		}
	}
}

// serveTelemetry responds with the telemetry recorded since the time in the after_ns parameter, and keeps the recording
// active for a minute. The parameter activities limits it to background activities.
func (n *Node) serveTelemetry(w http.ResponseWriter, r *http.Request) {
	if n.telemetry == nil {
		http.Error(w, "telemetry is off because trace_one_in is -1", http.StatusConflict)
		return
	}

	var after int64
	if text := r.URL.Query().Get("after_ns"); text != "" {
		var err error
		if after, err = strconv.ParseInt(text, 10, 64); err != nil || after < 0 {
			http.Error(w, fmt.Sprintf("after_ns: %.40q, want a whole number of at least 0", text), http.StatusBadRequest)
			return
		}
	}

	read := n.telemetry.Journal
	if r.URL.Query().Has("activities") {
		read = n.telemetry.Activities
	}

	journal := read(time.Duration(after))
	for _, id := range votersOf(n.replica.Status().Configuration) {
		journal.Voters = append(journal.Voters, uint64(id))
	}

	data := journal.Encode()
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Length", strconv.Itoa(len(data)))

	// The server clears the deadline after the response.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(telemetryWriteTimeout))
	_, _ = w.Write(data) // fails only if the client has disconnected
}
