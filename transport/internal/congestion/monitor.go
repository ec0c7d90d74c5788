package congestion

import (
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/raftmark/raftmark/raft"
)

const (
	sampleEvery = 250 * time.Millisecond
	// A limited interval adds 1 to a connection's score, and any other subtracts 2. The warning is due at warnScore.
	warnScore = 12
	// lossMemory is how long a lost packet can explain a small window.
	lossMemory = 30 * time.Second
)

// Sample is the state of a connection's sending side.
type Sample struct {
	Window                  uint64 // the congestion window, in bytes
	RoundTrip, RoundTripMin time.Duration
	Sent, Lost              uint64 // cumulative bytes, including retransmissions
	Waiting                 bool   // data is waiting to be sent
}

// rate returns the bytes per second that the congestion window allows.
func (s Sample) rate() float64 { return float64(s.Window) / s.RoundTrip.Seconds() }

// Monitor watches the connections on which a node replicates. The zero value is ready for use.
type Monitor struct {
	warned  sync.Once
	mu      sync.Mutex
	limited map[raft.NodeID]time.Duration
}

// Connection is a connection to watch.
type Connection struct {
	Node, Peer raft.NodeID
	Sample     func() Sample
	Done       <-chan struct{}
	Logger     *slog.Logger
	Remedy     string // the setting that helps
}

// Watch samples a connection until it is done. A monitor logs at most one warning.
func (m *Monitor) Watch(c Connection) {
	ticker := time.NewTicker(sampleEvery)
	defer ticker.Stop()
	defer m.forget(c.Peer)

	before := c.Sample()
	began := time.Now()
	score := 0
	var lostAt time.Time
	for {
		select {
		case <-c.Done:
			return
		case <-ticker.C:
		}

		s := c.Sample()
		now := time.Now()
		if s.Lost > before.Lost {
			lostAt = now
		}
		if elapsed := now.Sub(began); now.Sub(lostAt) < lossMemory && limited(before, s, elapsed) {
			m.add(c.Peer, elapsed)
			score++
		} else {
			score = max(0, score-2)
		}

		if score >= warnScore {
			m.warned.Do(func() {
				c.Logger.Warn("replication is limited by the congestion window, which packet loss keeps small", "node", c.Node,
					"peer", c.Peer, "window_bytes", s.Window, "round_trip", s.RoundTrip.Round(time.Microsecond),
					"bytes_per_second", int64(s.rate()), "remedy", c.Remedy)
			})
		}

		before = s
		began = now
	}
}

// limited reports whether data waited for the congestion window between two samples, on a path without a queue. If the
// connection sent much less than the window allows, the data waited for the receiver instead.
func limited(before, after Sample, elapsed time.Duration) bool {
	return before.Waiting && after.Waiting && after.RoundTrip > 0 && 3*after.RoundTrip <= 4*after.RoundTripMin &&
		float64(after.Sent-before.Sent) >= min(before.rate(), after.rate())*elapsed.Seconds()/4
}

func (m *Monitor) add(peer raft.NodeID, d time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.limited == nil {
		m.limited = map[raft.NodeID]time.Duration{}
	}
	m.limited[peer] += d
}

func (m *Monitor) forget(peer raft.NodeID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.limited, peer)
}

// Limited returns, per peer, for how long the congestion window has limited the current connection.
func (m *Monitor) Limited() map[raft.NodeID]time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.limited)
}
