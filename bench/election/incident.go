package election

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// Incident is one disturbance of a three-node cluster with pre-vote and check-quorum. Only the time around the incident
// is simulated, so rare incidents are cheap to study. For a given seed, all Timeouts use the same tick phases and the
// same quantiles of the randomized timeouts (common random numbers).
type Incident struct {
	Model    Model
	Timeouts Timeouts
	// Pause is how long the leader's process is paused.
	Pause time.Duration
	// Stalls holds one delay per follower, and applies only if Pause is 0. Each delays one heartbeat or heartbeat reply
	// and all messages queued behind it, like a retransmission. With pre-vote and check-quorum, a stall that affects only
	// one follower is harmless.
	Stalls [2]time.Duration
}

func (i Incident) arm() Arm {
	a := Arm{
		Timeouts:   i.Timeouts,
		Protocol:   product(),
		Ending:     Crash,
		Priorities: Equal,
		Model:      i.Model,
		servers:    vanishServers,
	}
	a.Name = a.name()
	return a
}

// tick returns a real node's tick interval, or 1% of the minimum timeout if that is longer, to bound the cost.
func (i Incident) tick() time.Duration { return max(vanishTick, i.Timeouts.Min/100) }

// Harmless reports whether the incident interrupts heartbeats too briefly to cause an election.
func (i Incident) Harmless() bool {
	jitter := 2 * (i.Model.OneWayMax - i.Model.OneWayMin)
	return max(i.Pause, min(i.Stalls[0], i.Stalls[1]))+i.Timeouts.Heartbeat()+jitter+2*i.tick() < i.Timeouts.Min
}

// Offsets returns the number of relative offsets, in heartbeat intervals, at which the two stalls can overlap.
// [Incident.Deposes] picks one of them uniformly at random.
func (i Incident) Offsets() int { return i.rounds(0) + i.rounds(1) + 1 }

// rounds returns an upper bound on the number of heartbeat intervals that a follower's stall covers.
func (i Incident) rounds(follower int) int { return int(i.Stalls[follower]/i.Timeouts.Heartbeat()) + 2 }

// Deposes simulates the incident once, and reports whether the leader loses its leadership.
func (i Incident) Deposes(seed uint64) (bool, error) {
	c, err := newCluster(i.arm(), i.tick(), seed)
	if err != nil {
		return false, err
	}
	if err := c.prologue(); err != nil {
		return false, fmt.Errorf("%s: %w", i.Timeouts, err)
	}

	term := c.nodes[0].Seen.Term
	deposed := false
	c.watch = func(n int) { deposed = deposed || c.nodes[n].Seen.Term > term || !c.nodes[0].Leads() }
	run := func(until time.Duration) {
		for c.err == nil && !deposed && c.next() <= until {
			c.advance()
		}
		c.now = until
	}

	c.start()
	chance := rand.New(rand.NewPCG(seed, 2))
	if i.Pause > 0 {
		run(i.Timeouts.Min + uniform(chance, 0, i.Timeouts.Min))
		c.nodes[0].paused = true
		run(c.now + i.Pause)
		if !deposed {
			c.resume(0)
		}
	} else {
		run(i.stall(c, chance))
	}

	run(c.now + i.Timeouts.Min + 2*i.Model.OneWayMax) // a pre-vote or a quorum check may be in progress
	return deposed, c.err
}

// stall schedules the two stalls, and returns the time at which the earlier one ends.
func (i Incident) stall(c *cluster, chance *rand.Rand) time.Duration {
	offset := int(chance.Float64()*float64(i.Offsets())) - i.rounds(1)
	first := 3 + chance.IntN(2) // a quorum check spans two heartbeat intervals
	round := [2]int{first + max(0, -offset), first + max(0, offset)}
	kinds := [2]raft.MessageKind{raft.MsgHeartbeat, raft.MsgHeartbeatReply}
	lost := [2]raft.MessageKind{kinds[chance.IntN(2)], kinds[chance.IntN(2)]}
	var sent [2]int
	c.delay = func(m *raft.Message) time.Duration {
		follower := int(max(m.From, m.To)) - 2
		if m.Kind == lost[follower] {
			sent[follower]++
			if sent[follower] == round[follower] {
				return i.Stalls[follower]
			}
		}
		return 0
	}

	end := func(f int) time.Duration { return time.Duration(round[f])*i.Timeouts.Heartbeat() + i.Stalls[f] }
	return min(end(0), end(1)) + 2*i.Model.OneWayMax
}

// Failover simulates a leader crash in a three-node cluster with pre-vote and check-quorum. The load is 10 proposals
// per minimum election timeout. The loss parameter sets the message loss after the crash; its pause settings are
// ignored. The trial times out after 30 s plus 20 times the maximum election timeout.
func Failover(m Model, t Timeouts, loss Disturbance, seed uint64) (Trial, error) {
	i := Incident{Model: m, Timeouts: t}
	a := i.arm()
	a.Load = true
	a.afterCrash = &loss
	o := Options{Tick: i.tick(), RatePerS: 10 / t.Min.Seconds(), TrialMax: 30*time.Second + 20*t.Max}
	return runTrial(context.Background(), a, o, seed)
}
