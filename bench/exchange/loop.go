package exchange

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/raft"
)

// histogramMax is the highest trackable value, in nanoseconds.
const histogramMax = int64(time.Minute)

// NewHistogram returns an empty histogram of nanoseconds, like those that a [Pair] returns.
func NewHistogram() *hdrhistogram.Histogram { return hdrhistogram.New(100, histogramMax, 3) }

// record records d, clamped to between 100 ns and one minute.
func record(h *hdrhistogram.Histogram, d time.Duration) {
	_ = h.RecordValue(min(max(int64(d), 100), histogramMax)) // fails only for a value out of range
}

func encodeHistogram(h *hdrhistogram.Histogram) ([]byte, error) {
	text, err := h.Encode(hdrhistogram.V2CompressedEncodingCookieBase)
	if err != nil {
		return nil, fmt.Errorf("encode histogram: %w", err)
	}
	return text, nil
}

// loop is a running closed loop at the sending endpoint.
type loop struct {
	end     *end
	message raft.Message // template for each message, without Seq
	spans   []raft.Span  // if not empty, they replace the template's span in turn
	number  uint64       // identifies the loop in the high 32 bits of Seq
	done    chan struct{}

	mu          sync.Mutex
	start       time.Time
	sent        []time.Duration // send time of the message in each in-flight slot
	turn        int             // index in spans
	outstanding int             // messages in flight
	stopped     bool
	messages    int64
	timed       loadgen.ClosedWork // its window is the timed period, relative to start
	histogram   *hdrhistogram.Histogram
}

// newLoop creates a loop with a new ID for the high 32 bits of Seq.
func (e *end) newLoop(message raft.Message, inFlight int) *loop {
	e.loads++
	return &loop{
		end:       e,
		message:   message,
		number:    e.loads,
		done:      make(chan struct{}),
		sent:      make([]time.Duration, inFlight),
		histogram: NewHistogram(),
	}
}

// runLoop keeps messages in flight for the configured time, then waits for the remaining replies.
func (e *end) runLoop(ctx context.Context, o Loop) (*loopResult, error) {
	message := raft.Message{Kind: raft.MsgAppend}
	if o.Mode == Echo {
		message.Commit = echoCommit
	}
	l := e.newLoop(message, o.InFlight)
	l.spans = spansOf(o.SizeBytes)
	l.timed.From = o.Warmup
	l.timed.To = o.Warmup + o.Duration
	if err := e.complete(ctx, l); err != nil {
		return nil, fmt.Errorf("%s of %d B, %d in flight: %w", o.Mode, o.SizeBytes, o.InFlight, err)
	}
	completed, _ := l.timed.Operations()
	text, err := encodeHistogram(l.histogram)
	return &loopResult{Messages: l.messages, Completed: completed, Histogram: text}, err
}

// complete runs a loop to completion.
func (e *end) complete(ctx context.Context, l *loop) error {
	dropped := e.dropped.Load()
	stop := e.receive(l.take)
	defer stop()
	l.begin()
	if err := l.wait(ctx, l.timed.To+answerMax); err != nil {
		return err
	}
	if n := e.dropped.Load() - dropped; n > 0 {
		return fmt.Errorf("%d messages were dropped: %w", n, ErrLost)
	}
	return nil
}

// begin sends the initial messages, one per in-flight slot.
func (l *loop) begin() {
	l.mu.Lock()
	l.outstanding = len(l.sent)
	l.mu.Unlock()
	for slot := range l.sent {
		l.send(slot)
	}
}

func (l *loop) send(slot int) {
	m := l.message
	m.Seq = l.number<<32 | uint64(slot)
	l.mu.Lock()
	if len(l.spans) > 0 {
		l.turn = (l.turn + 1) % len(l.spans)
		m.Span = l.spans[l.turn]
	}
	if l.start.IsZero() {
		l.start = time.Now() // the first message is sent at time 0
	} else {
		l.sent[slot] = time.Since(l.start)
	}
	l.mu.Unlock()
	if !l.end.send(m) {
		l.finishOne()
	}
}

// take handles a reply.
func (l *loop) take(m *raft.Message) {
	slot := int(m.Seq & 0xFFFF_FFFF)
	if m.Seq>>32 != l.number || slot >= len(l.sent) {
		return // the reply does not belong to this loop
	}

	l.mu.Lock()
	now := time.Since(l.start)
	l.messages++
	sent := l.sent[slot]
	l.timed.Add(sent, now)
	if sent >= l.timed.From && sent < l.timed.To {
		record(l.histogram, now-sent) // includes replies after the timed period, which are the slowest
	}

	more := now < l.timed.To && !l.stopped
	l.mu.Unlock()

	if more {
		l.send(slot)
	} else {
		l.finishOne()
	}
}

// finishOne decrements the number of messages in flight.
func (l *loop) finishOne() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.outstanding--
	if l.outstanding == 0 {
		close(l.done)
	}
}

// stop stops sending and waits for the messages in flight.
func (l *loop) stop(ctx context.Context) error {
	l.mu.Lock()
	l.stopped = true
	l.mu.Unlock()
	return l.wait(ctx, answerMax)
}

func (l *loop) wait(ctx context.Context, limit time.Duration) error {
	err := answered(ctx, l.done, limit)
	if errors.Is(err, ErrLost) {
		l.mu.Lock()
		defer l.mu.Unlock()
		return fmt.Errorf("%d messages were not answered in %v: %w", l.outstanding, limit, err)
	}
	return err
}

// answered waits until done is closed. It returns [ErrLost] if limit expires first.
func answered(ctx context.Context, done <-chan struct{}, limit time.Duration) error {
	ctx, cancel := context.WithTimeoutCause(ctx, limit, ErrLost)
	defer cancel()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// ErrLost means that a transport lost or dropped a message although no fault was injected.
var ErrLost = errors.New("the transport lost a message")
