package replica

import (
	"math"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// shiftAfterTicks is the leader's silence after which the ticks move to the phase of an electionDraw. A loaded leader
// is rarely silent for that long, and a disconnect hint arrives sooner.
const shiftAfterTicks = 3

// electionDraw replaces the two random parts of the time from the leader's last message to a follower's campaign: the
// number of ticks, and the phase of the ticks. The phase matters, because a follower refuses a pre-vote until its own
// count has reached the minimum.
type electionDraw struct {
	ticksMin, ticksMax int

	term    raft.Term     // in which phase applies; 0 without a draw
	phase   time.Duration // from the leader's last message to the first tick
	heardAt time.Duration // the time of that message
	shifted bool          // the ticker has another interval until its next tick
}

// SetElectionDraw replaces the random draw of the current election timeout with a quantile in [0, 1) of its
// distribution. A benchmark can thus give several clusters the same failover. The timeout stays in the configured
// range, and later ones are random again.
func (r *Replica) SetElectionDraw(quantile float64) error {
	return r.command(func(l *loop) {
		d := &l.draw
		ticks, phase := math.Modf(max(0, quantile) * float64(d.ticksMax-d.ticksMin+1))
		l.core.SetElectionTimeout(d.ticksMin + int(ticks))
		d.term = l.core.Term()
		d.phase = time.Duration(phase * float64(l.tickInterval))
	})
}

// tickElectionDraw moves the next tick by less than one interval, if a draw is set and the leader has fallen silent.
func (l *loop) tickElectionDraw() {
	d := &l.draw
	if d.shifted {
		d.shifted = false
		l.ticker.Reset(l.tickInterval)
	}

	follows := l.core.Role() == raft.Follower && l.core.Leader() != raft.None
	if elapsed, _ := l.core.ElectionTimer(); d.term != l.core.Term() || !follows || elapsed != shiftAfterTicks {
		return
	}

	// If that time has passed, the loop has missed ticks, which must still delay the election.
	if wait := d.heardAt + d.phase + shiftAfterTicks*l.tickInterval - l.clock(); wait > 0 {
		d.shifted = true
		l.ticker.Reset(wait)
	}
}
