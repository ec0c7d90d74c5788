package leader

import (
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

const ms = time.Millisecond

var errNotLeader = errors.New("not the leader")

// behavior returns a request to the tracker when the reply arrives. A nil behavior never replies.
type behavior func(r *Request, now time.Duration)

func serve(r *Request, now time.Duration)    { r.Served(now) }
func redirect(r *Request, now time.Duration) { r.Redirected(nil, errNotLeader, now) }
func refuse(r *Request, now time.Duration)   { r.Refused(errNotLeader, now) }

// fakeNode is a driver in the virtual time of testing/synctest.
type fakeNode struct {
	*Node
	roundTrip time.Duration

	mu                 sync.Mutex
	behavior           behavior
	operations, probes int
}

func (f *fakeNode) set(b behavior) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.behavior = b
}

// count returns the requests since its last call.
func (f *fakeNode) count() (operations, probes int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer func() { f.operations, f.probes = 0, 0 }()
	return f.operations, f.probes
}

func (f *fakeNode) Send(r *Request) bool {
	f.mu.Lock()
	defer f.mu.Unlock()

	r.Op.Attempts++
	if r.Probe {
		f.probes++
	} else {
		f.operations++
	}

	reply := f.behavior
	after := f.roundTrip
	if left := r.Op.Deadline - r.Queued; reply == nil || after > left {
		reply = func(r *Request, now time.Duration) { r.Unanswered(ErrDeadline, now) }
		after = left
	}
	time.AfterFunc(after, func() {
		reply(r, f.t.opts.Clock.Now())
		f.t.Drain()
	})
	return true
}

type fakeCluster struct {
	*Tracker
	nodes []*fakeNode
}

// withCluster runs a test once the tracker has found a leader among nodes with the given behaviors.
func withCluster(t *testing.T, roundTrip time.Duration, behaviors []behavior, test func(*testing.T, *fakeCluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &fakeCluster{Tracker: New(Options{Writes: true})}
		for _, b := range behaviors {
			f := &fakeNode{roundTrip: roundTrip, behavior: b}
			f.Node = c.Add(f)
			c.nodes = append(c.nodes, f)
		}
		c.Start()
		defer c.Close()

		time.Sleep(time.Minute)
		if c.Leader() == nil {
			t.Fatal("the tracker found no leader")
		}
		for _, f := range c.nodes {
			f.count()
		}
		test(t, c)
	})
}

// load submits n operations at the given interval, and returns them once all have completed.
func (c *fakeCluster) load(kind loadgen.OpKind, n int, interval time.Duration) (ops []*loadgen.Op) {
	var pending sync.WaitGroup
	for range n {
		now := c.opts.Clock.Now()
		op := &loadgen.Op{Kind: kind, Intended: now, Deadline: now + 5*time.Second}
		ops = append(ops, op)
		pending.Add(1)
		c.Submit(op, func(*loadgen.Op) { pending.Done() })
		time.Sleep(interval)
	}
	pending.Wait()
	return ops
}

// firstAck returns the time from the start of a load until its first success.
func firstAck(ops []*loadgen.Op) time.Duration {
	first := loadgen.Forever
	for _, op := range ops {
		if op.Outcome == loadgen.OK {
			first = min(first, op.Done-ops[0].Intended)
		}
	}
	return first
}

// The followers either refuse, or lose their requests as if they had forwarded them to the paused leader.
func TestOutageOfAPausedLeaderEndsWithTheElection(t *testing.T) {
	const election = 137 * ms
	for name, c := range map[string]struct {
		follower behavior
		errorMax time.Duration
	}{"redirect": {redirect, 3 * ms}, "refuse": {refuse, 3 * ms}, "forward": {nil, 11 * ms}} {
		withCluster(t, ms/10, []behavior{serve, redirect, redirect}, func(t *testing.T, cluster *fakeCluster) {
			cluster.nodes[0].set(nil)
			cluster.nodes[1].set(c.follower)
			cluster.nodes[2].set(c.follower)
			time.AfterFunc(election, func() { cluster.nodes[2].set(serve) })

			ops := cluster.load(loadgen.Set, 500, ms)
			if got := firstAck(ops); got < election || got > election+c.errorMax {
				t.Errorf("%s: got an outage of %v, want %v to %v", name, got, election, election+c.errorMax)
			}
			for _, op := range ops {
				if op.Attempts != 1 || op.Outcome == loadgen.Failed {
					t.Fatalf("%s: got %v after %d attempts, want OK or Unknown after 1", name, op.Outcome, op.Attempts)
				}
			}
			if operations, _ := cluster.nodes[1].count(); operations != 0 {
				t.Errorf("%s: a follower got %d operations, want only probes", name, operations)
			}
		})
	}
}

// The second node would serve too, as a follower that forwards does.
func TestLongLinkCausesNoSuspicion(t *testing.T) {
	const roundTrip = 400 * ms
	for _, interval := range []time.Duration{ms, 150 * ms, roundTrip + ms, 2 * time.Second} {
		withCluster(t, roundTrip, []behavior{serve, redirect}, func(t *testing.T, c *fakeCluster) {
			c.nodes[1].set(serve)
			for _, op := range c.load(loadgen.Set, 50, interval) {
				if op.Outcome != loadgen.OK || op.Done-op.Intended != roundTrip {
					t.Fatalf("interval %v: got %v after %v, want OK after %v", interval, op.Outcome, op.Done-op.Intended, roundTrip)
				}
			}
			if operations, probes := c.nodes[1].count(); operations+probes != 0 {
				t.Errorf("interval %v: the follower got %d operations and %d probes, want none", interval, operations, probes)
			}
		})
	}
}

func TestSuspectedLeaderKeepsTheLoad(t *testing.T) {
	withCluster(t, ms, []behavior{serve, redirect}, func(t *testing.T, c *fakeCluster) {
		c.nodes[0].roundTrip = time.Second
		for _, op := range c.load(loadgen.Set, 100, 10*ms) {
			if op.Outcome != loadgen.OK || op.Attempts != 1 {
				t.Fatalf("got %v after %d attempts, want OK after 1", op.Outcome, op.Attempts)
			}
		}
		if _, probes := c.nodes[1].count(); probes == 0 {
			t.Error("the follower got no probe during the leader's stall")
		}
	})
}

func TestSlowFirstLeaderIsFoundWithFewProbes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := New(Options{})
		slow := &fakeNode{roundTrip: 5 * time.Second, behavior: serve}
		slow.Node = tracker.Add(slow)
		tracker.Start()
		defer tracker.Close()

		time.Sleep(time.Minute)
		if _, probes := slow.count(); tracker.Leader() == nil || probes != 4 {
			t.Errorf("got leader %v after %d probes, want one after timeouts of 1, 2 and 4 s", tracker.Leader(), probes)
		}
	})
}

// The tracker of a system file's reads gets its first leader from Follow, without a search.
func TestFirstSearchAfterFollowOverlapsItsProbes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &fakeCluster{Tracker: New(Options{})}
		first := &fakeNode{roundTrip: ms, behavior: serve}
		first.Node = c.Add(first)
		second := &fakeNode{roundTrip: ms}
		second.Node = c.Add(second)
		c.Follow(first.Node)
		c.Start()
		defer c.Close()
		c.load(loadgen.Get, 10, 10*ms)

		const election = 300 * ms
		first.set(nil)
		time.AfterFunc(election, func() { second.set(serve) })
		if got := firstAck(c.load(loadgen.Get, 2000, ms)); got > election+15*ms {
			t.Errorf("got an outage of %v, want about %v", got, election)
		}
	})
}

// A driver may close a connection when a probe on it expires, and lose the patient probe with it.
func TestNoProbeOfASlowLeaderExpires(t *testing.T) {
	withCluster(t, 1500*ms, []behavior{serve}, func(t *testing.T, c *fakeCluster) {
		start := c.opts.Clock.Now()
		c.nodes[0].Down()
		for c.Leader() == nil {
			time.Sleep(ms)
		}
		if got := c.opts.Clock.Now() - start; got > 1510*ms {
			t.Errorf("the search took %v, want one round trip of 1.5 s", got)
		}
	})
}

// An idle cluster must not take CPU time from the one that is being measured.
func TestSuspicionEndsWithTheLoad(t *testing.T) {
	withCluster(t, ms, []behavior{serve, redirect}, func(t *testing.T, c *fakeCluster) {
		c.nodes[0].set(nil)
		c.load(loadgen.Set, 1, 0)
		time.Sleep(2 * time.Second)
		c.nodes[1].count()

		time.Sleep(time.Second)
		if _, probes := c.nodes[1].count(); probes != 0 {
			t.Errorf("the follower got %d probes per second after the last timeout, want none", probes)
		}

		c.nodes[1].set(serve)
		if got := firstAck(c.load(loadgen.Set, 50, ms)); got > 15*ms {
			t.Errorf("the next load reached the successor after %v, want at once", got)
		}
	})
}

func TestDoubtedNodeDoesNotReplaceABrieflyStalledLeader(t *testing.T) {
	withCluster(t, ms, []behavior{serve, redirect}, func(t *testing.T, c *fakeCluster) {
		c.nodes[0].set(nil)
		c.nodes[1].set(serve)
		c.nodes[1].SetDoubted(true)

		if got := firstAck(c.load(loadgen.Set, 200, 10*ms)); got < doubtedAfter || got > doubtedAfter+20*ms {
			t.Errorf("the load moved after %v, want %v", got, doubtedAfter)
		}
	})
}

// Node 0 serves the probes, and node 2 the operations' key.
func TestRefusedOperationTriesAllNodes(t *testing.T) {
	onlyProbes := func(r *Request, now time.Duration) {
		if r.Probe {
			serve(r, now)
		} else {
			refuse(r, now)
		}
	}
	onlyOperations := func(r *Request, now time.Duration) {
		if r.Probe {
			refuse(r, now)
		} else {
			serve(r, now)
		}
	}

	withCluster(t, ms, []behavior{onlyProbes, refuse, onlyOperations}, func(t *testing.T, c *fakeCluster) {
		if op := c.load(loadgen.Set, 1, 0)[0]; op.Outcome != loadgen.OK || op.Attempts != 4 {
			t.Errorf("got %v after %d attempts (%v), want OK after 4", op.Outcome, op.Attempts, op.Err)
		}
	})
}

func TestOperationThatOnlyWaitedQuotesAProbesReply(t *testing.T) {
	withCluster(t, ms, []behavior{serve}, func(t *testing.T, c *fakeCluster) {
		c.nodes[0].set(redirect)
		op := c.load(loadgen.Set, 2, time.Second)[1]
		if op.Attempts != 0 || !errors.Is(op.Err, ErrDeadline) || !errors.Is(op.Err, errNotLeader) {
			t.Errorf("got %d attempts and error %v, want 0 and the reply", op.Attempts, op.Err)
		}
	})
}

func TestRejectedWriteIsResentOnlyInTime(t *testing.T) {
	tracker := New(Options{})
	for took, resent := range map[time.Duration]bool{time.Second: true, 4 * time.Second: false} {
		r := &Request{Op: &loadgen.Op{Kind: loadgen.Set, Deadline: 10 * time.Second}}
		tracker.delay(r, ms, took)
		if got := r.retryAt < r.Op.Deadline; got != resent {
			t.Errorf("rejected after %v of 10s: got resent = %v, want %v", took, got, resent)
		}
	}
}
