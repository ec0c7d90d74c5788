package exchange

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/raft"
)

// Message and window sizes used to saturate a transport lane. They match the defaults of a Raft leader, except that a
// leader has more of a snapshot in flight. That window stays fixed, so that results remain comparable.
const (
	fullMessageBytes      = 1 << 20
	fullMessages          = windowBytes / fullMessageBytes
	snapshotChunkBytes    = 256 << 10
	snapshotInflightBytes = 2 << 20
)

// beats tracks the heartbeats of one measurement.
type beats struct {
	end    *end
	kind   raft.MessageKind
	number uint64

	mu    sync.Mutex
	start time.Time
	sent  []time.Duration // send time of each heartbeat; -1 until it is sent
	took  []time.Duration // round-trip time of each heartbeat; -1 until it is answered
	left  int             // unanswered heartbeats, including unsent ones
	done  chan struct{}
}

// runBeat sends heartbeats in an open loop, concurrently with the background traffic.
func (e *end) runBeat(ctx context.Context, o Beat) (*beatResult, error) {
	e.loads++
	n := int(o.Duration / o.Every)
	b := &beats{end: e, kind: raft.MsgHeartbeat, number: e.loads, left: n, done: make(chan struct{})}
	if o.Background == OneLane {
		b.kind = raft.MsgAppend
	}
	b.sent = make([]time.Duration, n)
	b.took = make([]time.Duration, n)
	for i := range n {
		b.sent[i], b.took[i] = -1, -1
	}

	background := e.newBackground(o)
	stop := e.receive(func(m *raft.Message) {
		if !b.take(m) {
			background.take(m)
		}
	})
	defer stop()

	background.begin()
	if err := await.Pause(ctx, settle); err != nil { // let the lane fill up
		return nil, err
	}

	before := background.bytes()
	ended := len(background.snapshots())
	start := b.begin()
	sleepUntil, release := newSleeper()
	defer release()

	for i := range n {
		sleepUntil(start, time.Duration(i)*o.Every)
		b.send(i)
	}

	// Use the actual duration: a sender that falls behind takes longer than requested.
	lasted := time.Since(start)
	moved := background.bytes() - before
	took := background.snapshots()[ended:]
	_ = answered(ctx, b.done, answerMax) // unanswered heartbeats count as lost
	if err := background.stop(ctx); err != nil {
		return nil, fmt.Errorf("heartbeats with background traffic %s: %w", o.Background, err)
	}
	return b.result(o, lasted, moved, took)
}

// settle is how long the background traffic runs before heartbeats are timed.
const settle = 50 * time.Millisecond

func (b *beats) begin() time.Time {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.start = time.Now()
	return b.start
}

func (b *beats) send(i int) {
	b.mu.Lock()
	b.sent[i] = time.Since(b.start)
	b.mu.Unlock()
	if !b.end.send(raft.Message{Kind: b.kind, Seq: b.number<<32 | uint64(i)}) {
		b.mu.Lock()
		b.countDown()
		b.mu.Unlock()
	}
}

// take records m and returns true if it is a reply to one of these heartbeats.
func (b *beats) take(m *raft.Message) bool {
	if m.Seq>>32 != b.number {
		return false
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Since(b.start)
	if i := int(m.Seq & 0xFFFF_FFFF); i < len(b.took) && b.took[i] < 0 {
		b.took[i] = now - b.sent[i]
		b.countDown()
	}
	return true
}

// countDown marks one heartbeat as finished. The caller must hold mu.
func (b *beats) countDown() {
	b.left--
	if b.left == 0 {
		close(b.done)
	}
}

func (b *beats) result(o Beat, lasted time.Duration, moved int64, snapshots []time.Duration) (*beatResult, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	r := &beatResult{Sent: len(b.sent), LastedNs: int64(lasted), BackgroundBytes: moved}
	took := NewHistogram()
	lag := NewHistogram()
	late := NewHistogram()
	for i := range b.sent {
		due := time.Duration(i) * o.Every
		record(lag, b.sent[i]-due)
		if b.took[i] < 0 {
			r.Lost++
			continue
		}
		record(took, b.took[i])
		record(late, b.sent[i]+b.took[i]-due)
	}

	for _, d := range snapshots {
		r.SnapshotsNs = append(r.SnapshotsNs, int64(d))
	}
	var err error
	if r.Histogram, err = encodeHistogram(took); err != nil {
		return nil, err
	}
	if r.FromDue, err = encodeHistogram(late); err != nil {
		return nil, err
	}

	r.Lag, err = encodeHistogram(lag)
	return r, err
}

// background is the traffic that runs concurrently with the heartbeats.
type background interface {
	begin()
	take(m *raft.Message)
	bytes() int64
	snapshots() []time.Duration
	stop(ctx context.Context) error
}

func (e *end) newBackground(o Beat) background {
	switch o.Background {
	case Append, OneLane:
		l := e.newLoop(raft.Message{Kind: raft.MsgAppend, Span: spanOf(fullMessageBytes, 1)}, fullMessages)
		l.timed.To = 24 * time.Hour // run until stop is called
		return fullLane{l}
	case Snapshot:
		e.loads++
		return newSnapshots(e, e.loads, o.SnapshotBytes)
	default:
		return quiet{}
	}
}

// quiet sends no background traffic.
type quiet struct{}

func (quiet) begin()                     {}
func (quiet) take(*raft.Message)         {}
func (quiet) bytes() int64               { return 0 }
func (quiet) snapshots() []time.Duration { return nil }
func (quiet) stop(context.Context) error { return nil }

// fullLane saturates the append lane.
type fullLane struct{ *loop }

func (f fullLane) bytes() int64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.messages * fullMessageBytes
}

func (f fullLane) snapshots() []time.Duration { return nil }
