package link

import (
	"context"
	"errors"
	"time"

	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// sender owns the outgoing connection of one peer and lane.
type sender struct {
	peer  *Peer
	lane  transport.Lane
	queue *Queue
	// kicked has capacity 1, and is signaled to skip the backoff before the next attempt.
	kicked chan struct{}

	// Guarded by peer.mu.
	out     Outgoing
	abandon context.CancelFunc // cancels the attempt in progress
	begun   time.Time          // start time of the current attempt
	took    time.Duration      // duration of the last successful attempt, or 0; reset by kick
	breaks  uint64             // connections that have closed
}

const (
	// steadyAfter is how long a connection must have lasted to be redialed without backoff when it breaks.
	steadyAfter = 200 * time.Millisecond
	// refusedPause is the minimum backoff after a refusal that is likely to be permanent.
	refusedPause = time.Second
	// attemptRoundTrips is the maximum number of round trips that a connection attempt needs without packet loss. TCP
	// needs one each for the TCP, TLS and node handshakes. QUIC needs one each for a Retry, the QUIC handshake and the
	// node handshake.
	attemptRoundTrips = 3
	// attemptGraceMin is the minimum time that a connection attempt may run before kick cancels it. It is just below 1s,
	// after which the kernel retransmits a lost SYN.
	attemptGraceMin = 900 * time.Millisecond
	// probesPerTimeout is the number of probes on an idle connection per Options.DeadPeerTimeout.
	probesPerTimeout = 4
)

var errKicked = errors.New("dial abandoned: the peer has just connected, or changed its address")

func newSender(p *Peer, lane transport.Lane) *sender {
	o := &p.node.options
	return &sender{
		peer:   p,
		lane:   lane,
		queue:  NewQueue(o.QueueMessagesMax, o.QueueBytesMax),
		kicked: make(chan struct{}, 1),
	}
}

// run dials, writes and redials until the peer is stopped.
func (s *sender) run() {
	n := s.peer.node
	ctx := s.peer.ctx
	defer func() { n.Dropped(n.dropWhenGone(), s.queue.Drop()) }()

	pause := backoff{minimum: n.options.BackoffMin, maximum: n.options.BackoffMax}
	for ctx.Err() == nil && s.awaitUse() {
		out, err := s.connect()
		if err != nil {
			if ctx.Err() == nil && !errors.Is(err, errKicked) {
				s.failed(err)
			}
			if !s.waitBackoff(&pause, err) {
				return
			}
			continue
		}

		connected := time.Now()
		err = s.pump(out)
		s.disconnected(out, err)
		if time.Since(connected) > steadyAfter {
			pause.reset()
		} else if !s.waitBackoff(&pause, err) { // avoid a tight loop if the peer accepts and then closes
			return
		}
	}
}

// awaitUse blocks until a message is queued if the sender connects on demand. That is the case for the snapshot lane,
// and for learned peers (those not configured with SetPeers). It returns false if the peer was stopped.
func (s *sender) awaitUse() bool {
	for (s.lane == transport.LaneSnapshot || s.peer.learned.Load()) && s.queue.empty() {
		select {
		case <-s.queue.Wake():
		case <-s.kicked: // the learned peer may have become a configured peer
		case <-s.peer.ctx.Done():
			return false
		}
	}
	return true
}

// connect makes one connection attempt.
func (s *sender) connect() (Outgoing, error) {
	n := s.peer.node
	p := s.peer
	ctx, cancel := context.WithTimeout(p.ctx, n.options.DialTimeout+n.options.HandshakeTimeout)
	defer cancel()
	p.mu.Lock()
	s.abandon, s.begun = cancel, time.Now()
	address := p.address
	p.mu.Unlock()

	out, err := n.dial(ctx, p, s.lane)

	p.mu.Lock()
	defer p.mu.Unlock()
	s.abandon = nil
	if err == nil && (p.ctx.Err() != nil || p.address != address || p.checkStale(out.Incarnation()) != nil) {
		_ = out.Close()
		err = errKicked
	}
	if err == nil {
		s.out, s.took = out, time.Since(s.begun)
		p.noteAccepted(s.begun)
		p.failures = dialFailures{}
		select {
		case <-s.kicked: // discard a pending redial signal, since the sender is now connected
		default:
		}
		n.counters.connects.Add(1)
		n.options.Logger.Info("connected", "node", n.options.Self, "peer", p.id, "lane", s.lane.String())
		p.changed(true)
		return out, nil
	}
	if p.ctx.Err() == nil && errors.Is(ctx.Err(), context.Canceled) {
		return nil, errKicked
	}
	return nil, err
}

// failed counts a failed attempt and drops the queued messages.
func (s *sender) failed(err error) {
	n := s.peer.node
	n.counters.dialsFailed.Add(1)
	n.Dropped(transport.DropDisconnected, s.queue.Drop())
	n.options.Logger.Debug("not connected", "node", n.options.Self, "peer", s.peer.id, "lane", s.lane.String(),
		"err", err)
	s.warnUnreachable(err)
}

// waitBackoff waits for the backoff before the next attempt, or until s.kicked is signaled. err is the last attempt's
// error. It returns false if the peer was stopped.
func (s *sender) waitBackoff(pause *backoff, err error) bool {
	length := pause.pause()
	switch transport.ReasonOf(err) {
	case transport.RefusedRemoved, transport.RefusedDisk, transport.RefusedIncarnation, transport.RefusedDuplicate:
		length = max(length, refusedPause)
	default:
	}

	timer := time.NewTimer(length)
	defer timer.Stop()

	select {
	case <-timer.C:
	case <-s.kicked:
		pause.reset()
	case <-s.peer.ctx.Done():
		return false
	}
	return true
}

// kick makes the sender redial because the peer is known to be alive with the given incarnation. peer.mu must be held.
//
// A recent connection attempt is allowed to finish. Two nodes that start together dial each other, and the peer may
// already have admitted this attempt. Canceling it would close that connection, and the nodes could keep canceling each
// other's attempts indefinitely.
func (s *sender) kick(incarnation uint64) {
	if s.out != nil && s.out.Incarnation() >= incarnation {
		return
	}
	grace := attemptRoundTrips * s.peer.node.options.RoundTripMax
	if s.took > 0 { // an attempt that takes much longer than the last successful one is probably stuck
		grace = min(grace, max(attemptGraceMin, 2*s.took))
	}
	s.took = 0 // use the shorter grace period only once, because the network may have become slower
	if left := grace - time.Since(s.begun); s.out == nil && s.abandon != nil && left > 0 {
		s.skipBackoff()
		time.AfterFunc(left, s.abandon) // no effect if the attempt has finished
		return
	}
	s.redial()
}

// skipBackoff skips the backoff before the next attempt.
func (s *sender) skipBackoff() {
	select {
	case s.kicked <- struct{}{}:
	default:
	}
}

// redial closes the current connection or cancels the current attempt, and redials immediately. peer.mu must be held.
func (s *sender) redial() {
	s.skipBackoff()
	if s.out != nil {
		out := s.out
		s.peer.node.Go(func() { _ = out.Close() }) // Close may block briefly; sender.run sees the close through Done
	}
	if s.abandon != nil {
		s.abandon()
	}
}

// pump writes queued messages until the connection breaks, and probes it while it is idle.
func (s *sender) pump(out Outgoing) error {
	n := s.peer.node
	lane := &n.counters.lanes[s.lane]
	var tick <-chan time.Time
	prober, ok := out.(Prober)
	if ok {
		interval := n.options.DeadPeerTimeout / probesPerTimeout
		if own, ok := out.(IntervalProber); ok {
			interval = own.ProbeInterval()
		}
		ticker := time.NewTicker(interval / 2)
		defer ticker.Stop()
		tick = ticker.C
	}

	wrote := false // whether anything was written since the last tick
	var batch Batch
	for {
		batch = s.queue.Take(batch)
		if len(batch.Messages) == 0 {
			select {
			case <-s.queue.Wake():
			case <-tick:
				if !wrote {
					if err := prober.Probe(); err != nil {
						return err
					}
				}
				wrote = !wrote // a probe counts as a write, so the next one is due in two ticks
			case <-out.Done():
				return nil
			case <-s.peer.ctx.Done():
				return s.peer.ctx.Err()
			}

			continue
		}

		for begin := 0; begin < len(batch.Messages); {
			end, bytes := s.cut(batch, begin)
			written, err := out.Write(batch.Messages[begin:end])
			if err != nil {
				s.abort(batch, begin)
				return err
			}
			lane.sent(end-begin, written)
			wrote = true
			s.queue.Release(end-begin, bytes)
			begin = end
		}
	}
}

// cut selects the messages for the next frame, starting at index begin. It returns their end index and total size.
func (s *sender) cut(batch Batch, begin int) (end, bytes int) {
	o := &s.peer.node.options
	end = begin + 1
	bytes = batch.Sizes[begin]
	for end < len(batch.Messages) && bytes+batch.Sizes[end] <= o.BatchBytesMax-wire.HeaderBytes {
		bytes += batch.Sizes[end]
		end++
	}
	return end, bytes
}

// abort drops the rest of a batch after a write error. Some of these messages may have arrived.
func (s *sender) abort(batch Batch, begin int) {
	bytes := 0
	for _, size := range batch.Sizes[begin:] {
		bytes += size
	}
	messages := len(batch.Sizes) - begin
	s.queue.Release(messages, bytes)
	s.peer.node.Dropped(transport.DropDisconnected, messages)
}

func (s *sender) disconnected(out Outgoing, err error) {
	n := s.peer.node
	_ = out.Close()
	s.peer.mu.Lock()
	defer s.peer.mu.Unlock()
	s.breaks++
	if s.out == out {
		s.out = nil
		s.peer.changed(false)
	}
	if n.ctx.Err() == nil {
		n.options.Logger.Info("disconnected", "node", n.options.Self, "peer", s.peer.id, "lane", s.lane.String(),
			"err", err)
	}
}
