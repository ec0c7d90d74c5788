package election

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/raftmark/raftmark/internal/node/simworld"
	"github.com/raftmark/raftmark/raft"
)

// servers is the size of the paper's cluster.
const servers = 5

// lanes keep the order of what is sent on them: a large append never holds up a vote.
const lanes = 2

type eventKind uint8

const (
	eventDeliver eventKind = iota // a message arrives
	eventSynced                   // a disk has done what it was doing
	eventPropose                  // a command of the load is due
	eventPause                    // a server is paused
	eventResume                   // and goes on
)

// event is something that will happen.
type event struct {
	kind    eventKind
	node    int
	message *raft.Message
	sum     uint64 // of the message, when it was sent
}

// node is one server, and when it does what it owes.
type node struct {
	simworld.Node
	paused   bool
	inbox    []event   // what came while it was paused
	syncing  int       // how many writes the sync under way covers
	campaign raft.Term // the last one it stood in
}

// tickPhase is when in a round a server's clock ticks.
type tickPhase struct {
	node int
	at   time.Duration
}

// cluster is one simulated cluster.
type cluster struct {
	world *simworld.World
	model Model
	tick  time.Duration
	rng   *rand.Rand // of messages, disks and load
	now   time.Duration
	queue simworld.Queue[event]
	size  int // of the cluster
	nodes [servers]node
	// Clocks tick round after round, each at its place in the order: too often for the heap.
	ticks    [servers]tickPhase
	nextTick int           // of ticks
	round    time.Duration // when the round began
	// arrival is when the last message of a lane between two servers comes.
	arrival [servers][servers][lanes]time.Duration
	// logMax, when it is not 0, is how far a server's log may get: what reaches beyond is lost on its way.
	logMax [servers]raft.Index
	// followersFrom is when the clocks of all but the first leader begin.
	followersFrom time.Duration
	// disturbance, when not nil, delays messages.
	disturbance *Disturbance
	pauses      []Quantile // when there are some, pauses are drawn from them
	ratePerS    float64    // of the load; 0: none

	// delay, if not nil, returns how much later a message arrives.
	delay func(*raft.Message) time.Duration

	gone int // the server whose machine is gone; -1: none
	sent int // messages

	watch func(n int) // called when something is new at a server

	heartbeats int // broadcasts by server 0 so far
	beatAt     time.Duration
	err        error
}

var (
	// ErrUnsafe is what a study ends with in which the core broke a rule.
	ErrUnsafe = errors.New("Raft invariant violated")
	errModel  = errors.New("the simulation does not model this case")
)

// newCluster makes five servers that have not run. Randomness comes from seed alone.
func newCluster(a Arm, tick time.Duration, seed uint64) (*cluster, error) {
	c := &cluster{
		model: a.Model, tick: tick, rng: rand.New(rand.NewPCG(seed, 1)), watch: func(int) {},
		size: cmp.Or(a.servers, servers), gone: -1,
	}
	configuration := raft.NewConfiguration([]raft.NodeID{1, 2, 3, 4, 5}[:c.size]...)
	switch a.Priorities {
	case LeaderFirst:
		configuration.Members[0].Priority = 1
	case FollowerFirst:
		configuration.Members[1].Priority = 1
	case Equal:
	}
	c.world = simworld.New(configuration, simworld.NewSums, c.send)
	c.world.Check.EarlyVotes = a.Model.RequestsEarly
	for i := range c.nodes[:c.size] {
		n := &c.nodes[i].Node
		c.world.Add(n, configuration)
		if err := c.world.Start(n, raft.Config{
			ID: raft.NodeID(i + 1), Bootstrap: configuration, Seed: seed,
			ElectionTicksMin: int(a.Timeouts.Min / tick), ElectionTicksMax: int(a.Timeouts.Max / tick),
			HeartbeatTicks:  int(cmp.Or(a.heartbeat, a.Timeouts.Heartbeat()) / tick),
			AdaptiveTimeout: a.adaptive,
			NoPreVote:       !a.Protocol.PreVote, NoCheckQuorum: !a.Protocol.CheckQuorum,
		}); err != nil {
			return nil, fmt.Errorf("create server %d of %s: %w", i+1, a.Name, err)
		}
	}
	return c, nil
}

// start lets time pass: each clock has a phase of its own. What was said before is as if it took its time: the others'
// clocks begin when it arrives.
func (c *cluster) start() {
	ticks := c.ticks[:c.size]
	for i := range ticks {
		ticks[i] = tickPhase{node: i, at: uniform(c.rng, 0, c.tick)}
	}
	slices.SortFunc(ticks, func(a, b tickPhase) int { return cmp.Compare(a.at, b.at) })
	c.followersFrom = c.now + c.model.OneWayMax
	if c.ratePerS > 0 {
		c.proposeLater()
	}
}

// next returns when the next thing happens.
func (c *cluster) next() time.Duration {
	at := c.round + c.ticks[c.nextTick].at
	if due, some := c.queue.Next(); some {
		at = min(at, due)
	}
	return at
}

// advance makes the next thing happen.
func (c *cluster) advance() {
	at := c.round + c.ticks[c.nextTick].at
	if due, some := c.queue.Next(); some && due <= at {
		c.step()
		return
	}
	i := c.ticks[c.nextTick].node
	if c.nextTick++; c.nextTick == c.size {
		c.nextTick, c.round = 0, c.round+c.tick
	}
	n := &c.nodes[i]
	if !n.Up() || n.paused || i > 0 && at < c.followersFrom { // the clock stands still
		return
	}
	c.now = at
	n.Core.Tick()
	if role := n.Core.Role(); role == raft.Leader || role == raft.PreCandidate || role != n.Seen.Role ||
		n.Core.Term() != n.Seen.Term {
		c.processReady(i) // else a tick has led to nothing
	}
}

func uniform(rng *rand.Rand, low, high time.Duration) time.Duration {
	if high <= low {
		return low
	}
	return low + time.Duration(rng.Int64N(int64(high-low)))
}

func (c *cluster) proposeLater() {
	wait := time.Duration(c.rng.ExpFloat64() / c.ratePerS * float64(time.Second))
	c.queue.Push(c.now+wait, event{kind: eventPropose})
}

// step makes the next event of the heap happen.
func (c *cluster) step() {
	var e event
	c.now, e = c.queue.Pop()
	n := &c.nodes[e.node]
	switch e.kind {
	case eventPropose:
		c.propose()
		return
	case eventPause, eventResume:
		c.pause(e)
		return
	case eventDeliver, eventSynced:
	}
	switch {
	case !n.Up():
	case n.paused:
		n.inbox = append(n.inbox, e)
	default:
		c.handle(e)
	}
}

// happen gives an event to a server that runs.
func (c *cluster) handle(e event) {
	n := &c.nodes[e.node]
	switch e.kind {
	case eventDeliver:
		c.world.Receive(&n.Node, e.message, e.sum)
	default:
		c.synced(n)
	}
	c.processReady(e.node)
}

// propose gives a command to whoever leads.
func (c *cluster) propose() {
	if c.ratePerS == 0 {
		return
	}
	c.proposeLater()
	for i := range c.nodes {
		if n := &c.nodes[i]; n.Leads() {
			n.Core.Propose([]raft.Entry{{Data: make([]byte, 128)}})
			c.processReady(i)
			return
		}
	}
}

// pay pays what a core owes, as package replica does. There is no machine: what is committed is applied at once.
func (c *cluster) processReady(i int) {
	n := &c.nodes[i]
	for n.Core.Ready(&n.Ready) {
		r := &n.Ready
		if len(r.Fetch)+len(r.ReadChunks)+len(r.StoreChunks) > 0 && c.err == nil {
			c.err = fmt.Errorf("%w: server %d needs entries that are not in memory", errModel, i+1)
		}
		var early []raft.Message
		if c.model.RequestsEarly {
			early = slices.DeleteFunc(slices.Clone(r.SendAfterSync), func(m raft.Message) bool { return m.Kind != raft.MsgVote })
			r.SendAfterSync = slices.DeleteFunc(r.SendAfterSync, func(m raft.Message) bool { return m.Kind == raft.MsgVote })
		}
		c.world.Take(&n.Node)
		for j := range early {
			c.send(&n.Node, &early[j])
		}
		if count := len(n.Jobs); count > 0 {
			n.Core.Applied(n.Jobs[count-1].Apply.Upto)
			n.Jobs = n.Jobs[:0]
		}
	}
	c.startSync(i)
	c.observe(i)
}

// startSync lets the disk take all that waits, when it is free: also what came during the last sync.
func (c *cluster) startSync(i int) {
	if n := &c.nodes[i]; n.syncing == 0 && len(n.Disk.Writes) > 0 {
		n.syncing = len(n.Disk.Writes)
		c.queue.Push(c.now+uniform(c.rng, c.model.SyncMin, c.model.SyncMax), event{kind: eventSynced, node: i})
	}
}

// synced takes the end of a sync: what waited for it leaves.
func (c *cluster) synced(n *node) {
	var last raft.WriteID
	for range n.syncing {
		done, _ := c.world.Persist(&n.Node)
		last = done.ID
	}
	n.syncing = 0
	n.Core.Synced(last)
}

// send puts a message on its way.
func (c *cluster) send(_ *simworld.Node, m *raft.Message) {
	from, to := int(m.From)-1, int(m.To)-1
	if m.Kind == raft.MsgHeartbeat && from == 0 && to == c.size-1 {
		c.heartbeats++
		c.beatAt = c.now
	}
	if most := c.logMax[to]; m.Kind == raft.MsgAppend && most > 0 && m.Span.LastIndex() > most {
		return
	}
	if !c.nodes[to].Up() || from == c.gone || to == c.gone {
		return
	}
	c.sent++
	lane := 0
	if m.Kind == raft.MsgAppend || m.Kind == raft.MsgAppendReply {
		lane = 1
	}
	at := c.now + uniform(c.rng, c.model.OneWayMin, c.model.OneWayMax)
	if d := c.disturbance; d != nil && d.LossOneIn > 0 && c.rng.IntN(d.LossOneIn) == 0 {
		at += d.LossDelay
	}
	if c.delay != nil {
		at += c.delay(m)
	}
	at = max(at, c.arrival[from][to][lane])
	c.arrival[from][to][lane] = at
	message := *m
	c.queue.Push(at, event{kind: eventDeliver, node: to, message: &message, sum: simworld.SumMessage(m)})
}

// crash ends a server. What it has sent arrives.
func (c *cluster) crash(i int) {
	c.world.Crash(&c.nodes[i].Node, 0)
	c.watch(i)
}

// pause stops a server, or lets it go on: then it takes what came meanwhile, before its clock ticks.
func (c *cluster) pause(e event) {
	n := &c.nodes[e.node]
	if e.kind == eventPause {
		n.paused = true
		lasts := pareto(c.rng, c.disturbance)
		if len(c.pauses) > 0 {
			lasts = drawPause(c.rng, c.pauses)
		}
		c.queue.Push(c.now+lasts, event{kind: eventResume, node: e.node})
		c.watch(e.node)
		return
	}
	c.resume(e.node)
	c.pauseLater(e.node)
	c.watch(e.node)
}

// resume ends a pause, and delivers the events that arrived during it.
func (c *cluster) resume(i int) {
	n := &c.nodes[i]
	n.paused = false
	for _, missed := range n.inbox {
		c.handle(missed)
	}
	clear(n.inbox)
	n.inbox = n.inbox[:0]
}

func (c *cluster) pauseLater(i int) {
	wait := time.Duration(c.rng.ExpFloat64() * float64(c.disturbance.PauseEvery))
	c.queue.Push(c.now+wait, event{kind: eventPause, node: i})
}

func pareto(rng *rand.Rand, d *Disturbance) time.Duration {
	lasts := float64(d.PauseMin) * math.Pow(1-rng.Float64(), -1/d.PauseShape)
	return time.Duration(min(lasts, float64(d.PauseMax)))
}

// observe looks at a core after its debts were taken.
func (c *cluster) observe(i int) {
	n, check := &c.nodes[i], &c.world.Check
	changed := n.Observed() != n.Seen
	if changed {
		check.Observe(&n.Node)
		check.Followers(&n.Node)
	}
	if check.Violation != nil && c.err == nil {
		c.err = fmt.Errorf("%w: %w", ErrUnsafe, check.Violation)
	}
	if changed {
		c.watch(i)
	}
}
