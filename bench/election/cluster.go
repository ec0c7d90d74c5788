package election

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/raftmark/raftmark/internal/jitter"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// servers is the cluster size used in the Raft paper.
const servers = 5

// lanes is the number of ordered channels between two servers. Appends have their own channel, so they never delay a
// vote.
const lanes = 2

type eventKind uint8

const (
	eventDeliver eventKind = iota // a message arrives
	eventSynced                   // a disk sync completes
	eventPropose                  // the load proposes a command
	eventPause                    // a server is paused
	eventResume                   // a paused server resumes
)

// event is a scheduled simulation event.
type event struct {
	kind    eventKind
	node    int
	message *raft.Message
	sum     uint64 // checksum of the message at send time
}

// node is one server and its scheduling state.
type node struct {
	simworld.Node
	paused   bool
	inbox    []event   // events that arrived during a pause
	syncing  int       // number of writes covered by the sync in progress
	campaign raft.Term // the last term in which it campaigned
}

// tickPhase is the offset of a server's tick within a round.
type tickPhase struct {
	node int
	at   time.Duration
}

// cluster is one simulated cluster.
type cluster struct {
	world *simworld.World
	model Model
	tick  time.Duration
	seed  uint64
	rng   *rand.Rand // random source for packet loss, disks and load
	now   time.Duration
	queue simworld.Queue[event]
	size  int // number of servers
	nodes [servers]node
	// Ticks are too frequent for the event queue, so they run in rounds, sorted by phase.
	ticks    [servers]tickPhase
	nextTick int           // index into ticks
	round    time.Duration // when the round began
	// arrival is the arrival time of the last message on each lane between two servers.
	arrival [servers][servers][lanes]time.Duration
	// logMax, if not 0, limits the length of a server's log. Appends beyond the limit are dropped.
	logMax [servers]raft.Index
	// followersFrom is the time at which the initial followers start ticking.
	followersFrom time.Duration
	// disturbance, when not nil, delays messages.
	disturbance *Disturbance
	pauses      []Quantile // if not empty, the distribution of pause lengths
	ratePerS    float64    // proposals per second; 0: no load

	// delay, if not nil, returns an additional delay for a message.
	delay func(*raft.Message) time.Duration

	gone int // index of the server whose host is down, or -1
	sent int // number of messages sent

	watch func(n int) // called when a server's state changes

	heartbeats int // number of heartbeat rounds sent by server 0
	beatAt     time.Duration
	err        error
}

var (
	// ErrUnsafe is returned if the Raft core violated a safety invariant during a study.
	ErrUnsafe = errors.New("Raft invariant violated")
	errModel  = errors.New("the simulation does not model this case")
)

// newCluster creates the servers of an arm, five by default. seed is the only source of randomness.
func newCluster(a Arm, tick time.Duration, seed uint64) (*cluster, error) {
	c := &cluster{
		model: a.Model,
		tick:  tick,
		seed:  seed,
		rng:   rand.New(rand.NewPCG(seed, 1)),
		watch: func(int) {},
		size:  cmp.Or(a.servers, servers),
		gone:  -1,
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
			ID:               raft.NodeID(i + 1),
			Bootstrap:        configuration,
			Seed:             seed,
			ElectionTicksMin: int(a.Timeouts.Min / tick),
			ElectionTicksMax: int(a.Timeouts.Max / tick),
			HeartbeatTicks:   int(cmp.Or(a.heartbeat, a.Timeouts.Heartbeat()) / tick),
			AdaptiveTimeout:  a.adaptive,
			NoPreVote:        !a.Protocol.PreVote,
			NoCheckQuorum:    !a.Protocol.CheckQuorum,
		}); err != nil {
			return nil, fmt.Errorf("create server %d of %s: %w", i+1, a.Name, err)
		}
	}

	return c, nil
}

// start starts each server's ticks at a random phase. Messages during setup were delivered instantly, so the followers
// start ticking one message delay later to compensate.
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

// next returns the time of the next event or tick.
func (c *cluster) next() time.Duration {
	at := c.round + c.ticks[c.nextTick].at
	if due, some := c.queue.Next(); some {
		at = min(at, due)
	}
	return at
}

// advance runs the next event or tick.
func (c *cluster) advance() {
	at := c.round + c.ticks[c.nextTick].at
	if due, some := c.queue.Next(); some && due <= at {
		c.step()
		return
	}

	i := c.ticks[c.nextTick].node
	c.nextTick++
	if c.nextTick == c.size {
		c.nextTick = 0
		c.round += c.tick
	}

	n := &c.nodes[i]
	if !n.Up() || n.paused || (i > 0 && at < c.followersFrom) { // skip this tick
		return
	}

	c.now = at
	n.Core.Tick()
	if role := n.Core.Role(); role == raft.Leader || role == raft.PreCandidate || role != n.Seen.Role ||
		n.Core.Term() != n.Seen.Term {
		c.processReady(i) // ticks in other states produce no work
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

// step runs the next event in the queue.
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

// handle delivers an event to a running server.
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

// propose proposes a command at the leader, if there is one.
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

// processReady processes a core's Ready, as package replica does. There is no state machine, so committed entries are
// applied immediately.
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

// startSync starts a sync of all pending writes if the disk is idle.
func (c *cluster) startSync(i int) {
	if n := &c.nodes[i]; n.syncing == 0 && len(n.Disk.Writes) > 0 {
		n.syncing = len(n.Disk.Writes)
		c.queue.Push(c.now+uniform(c.rng, c.model.SyncMin, c.model.SyncMax), event{kind: eventSynced, node: i})
	}
}

// synced completes a sync and sends the messages that waited for it.
func (c *cluster) synced(n *node) {
	var last raft.WriteID
	for range n.syncing {
		done, _ := c.world.Persist(&n.Node)
		last = done.ID
	}
	n.syncing = 0
	n.Core.Synced(last)
}

// send schedules the delivery of a message.
func (c *cluster) send(_ *simworld.Node, m *raft.Message) {
	from := int(m.From) - 1
	to := int(m.To) - 1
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

	at := c.now + c.oneWay(from, to)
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

// oneWay returns the current delay from one server to another. It drifts over time: with a draw per message, each
// would wait for the slowest earlier one, and the mean delay would grow with the load.
func (c *cluster) oneWay(from, to int) time.Duration {
	spread := (c.model.OneWayMax - c.model.OneWayMin) / 2
	link := c.seed*servers*servers + uint64(from*servers+to)
	return c.model.OneWayMin + spread + jitter.Offset(link, c.now, spread)
}

// crash stops a server. Messages that it has already sent are still delivered.
func (c *cluster) crash(i int) {
	c.world.Crash(&c.nodes[i].Node, 0)
	c.watch(i)
}

// pause pauses or resumes a server. A resumed server handles its queued events before its next tick.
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

// observe checks the invariants after a core's Ready was processed, and reports state changes to watch.
func (c *cluster) observe(i int) {
	n := &c.nodes[i]
	check := &c.world.Check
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
