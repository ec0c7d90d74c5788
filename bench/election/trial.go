package election

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// never is the timestamp of an event that did not occur.
const never = time.Duration(-1)

// Trial is the result of one leader failure. Times are relative to the crash or the start of the leadership transfer.
type Trial struct {
	Phase  time.Duration // time from the leader's last heartbeats to its failure
	Detect time.Duration // first vote or pre-vote request
	Elect  time.Duration // election of the new leader
	Commit time.Duration // commit of the new leader's no-op
	Stands int           // campaigns until a leader was elected
	Terms  int           // how much the term increased
}

// Elected reports whether there was a new leader within Options.TrialMax.
func (t *Trial) Elected() bool { return t.Elect != never }

// beatsBefore is the number of heartbeat rounds before the leader's final round.
const beatsBefore = 1

// prologueTicksMax bounds the ticks needed to elect the initial leader.
const prologueTicksMax = 1 << 20

// trial is a trial in progress.
type trial struct {
	*cluster
	arm    Arm
	out    Trial
	from   time.Duration
	base   raft.Term
	gone   bool // the crash or shutdown has begun
	ending bool // the leader has stopped
}

// runTrial crashes one leader and waits for the next one.
func runTrial(ctx context.Context, a Arm, o Options, seed uint64) (Trial, error) {
	c, err := newCluster(a, o.Tick, seed)
	if err != nil {
		return Trial{}, err
	}

	chance := rand.New(rand.NewPCG(seed, 2))
	if err := c.prologue(); err != nil {
		return Trial{}, fmt.Errorf("%s: %w", a.Name, err)
	}

	if a.Load {
		c.ratePerS = o.RatePerS
	} else {
		c.unequalLogs(chance.Perm(servers - 1))
	}

	c.start()
	t := &trial{cluster: c, arm: a, out: Trial{Detect: never, Elect: never, Commit: never}}
	t.out.Phase = uniform(chance, 0, a.Timeouts.Heartbeat())
	return t.out, t.run(ctx, o.TrialMax)
}

// prologue makes the first server the leader without advancing virtual time.
func (c *cluster) prologue() error {
	model := c.model
	c.model = Model{}
	defer func() { c.model = model }()
	leader := &c.nodes[0]
	for range prologueTicksMax {
		if leader.Leads() && leader.Core.TermCommitted() {
			return c.err
		}
		leader.Core.Tick()
		c.processReady(0)
		c.drain()
	}
	return fmt.Errorf("%w: server 1 was not elected within %d ticks", errModel, prologueTicksMax)
}

// drain runs events until the queue is empty.
func (c *cluster) drain() {
	for _, some := c.queue.Next(); some; _, some = c.queue.Next() {
		c.step()
	}
}

// unequalLogs gives the servers logs of different lengths, the worst case that Raft allows. The leader has an entry
// that no follower has. Two followers have all committed entries and two do not. order lists the followers from the
// shortest log to the longest.
func (c *cluster) unequalLogs(order []int) {
	model := c.model
	c.model = Model{}
	for i, follower := range order {
		c.logMax[follower+1] = raft.Index(2 + i) // index 1 is the leader's no-op
	}
	for range order {
		c.nodes[0].Core.Propose([]raft.Entry{{Data: []byte("x")}})
		c.processReady(0)
		c.drain()
	}
	c.nodes[0].Core.Propose([]raft.Entry{{Data: []byte("x")}})
	c.processReady(0)
	c.drain()
	c.model = model
}

// run lets the leader send heartbeats, stops it at the offset Phase after its last heartbeat round, and waits for a new
// leader.
func (t *trial) run(ctx context.Context, most time.Duration) error {
	first := t.heartbeats
	t.watch = t.onChange
	for t.err == nil {
		due := never
		if t.heartbeats > first+beatsBefore {
			due = t.beatAt + t.out.Phase
		}

		next := t.next()
		if !t.gone && due != never && next >= due {
			t.now = due
			if err := t.leave(); err != nil {
				return err
			}
			continue
		}

		if t.gone && (t.out.Commit != never || next > t.from+most) {
			return t.err
		}

		t.advance()
		t.end()
		t.err = cmp.Or(t.err, ctx.Err())
	}

	return fmt.Errorf("%s: %w", t.arm.Name, t.err)
}

// leave crashes the leader or starts its shutdown.
func (t *trial) leave() error {
	leader := &t.nodes[0]
	if !leader.Leads() {
		return fmt.Errorf("%s: %w: the leader stepped down before the planned crash", t.arm.Name, errModel)
	}

	t.gone = true
	t.from = t.now
	t.base = leader.Seen.Term
	t.disturbance = t.arm.afterCrash
	t.logMax = [servers]raft.Index{} // the next leader may replicate without limit

	if t.arm.Ending != Shutdown {
		t.ending = true
		t.crash(0)
		return nil
	}
	if err := leader.Core.Transfer(raft.None); err != nil {
		return fmt.Errorf("%s: shut the leader down: %w", t.arm.Name, err)
	}

	t.processReady(0)
	return nil
}

// end stops a leader that is shutting down, once its leadership transfer has completed or was abandoned.
func (t *trial) end() {
	leader := &t.nodes[0]
	if t.gone && !t.ending && (!leader.Leads() || leader.Core.TransferTo() == raft.None) {
		t.ending = true
		t.crash(0)
	}
}

// onChange records a state change at server i after the leader's failure.
func (t *trial) onChange(i int) {
	n := &t.nodes[i]
	if !t.gone || i == 0 || t.out.Commit != never {
		return
	}

	since := t.now - t.from
	if t.out.Detect == never && n.Seen.Role != raft.Follower {
		t.out.Detect = since
	}
	if n.Seen.Role == raft.Candidate && n.campaign != n.Seen.Term {
		n.campaign = n.Seen.Term
		if t.out.Elect == never {
			t.out.Stands++
		}
	}
	if !n.Leads() {
		return
	}
	if t.out.Elect == never {
		t.out.Elect = since
		t.out.Terms = int(n.Seen.Term - t.base)
	}

	if n.Core.TermCommitted() {
		t.out.Commit = since
	}
}
