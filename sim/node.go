package sim

import (
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// node is one simulated server and the scheduling state of its pending work.
type node struct {
	simworld.Node
	incarnation uint32 // incremented at each start and crash
	gone        bool   // wiped or retired, so it never restarts

	turning bool // an eventTurn is scheduled
	disk    disk
	machine work
	store   time.Duration // when the snapshot store finishes its queued work

	pending map[raft.Index]proposal // proposals not yet applied; never iterated, for determinism
	reads   readQueue

	frozen     time.Duration // paused until this time
	replacedIn raft.Term     // term in which the server was replaced as the leader during a long pause
	rate       float64       // clock speed
	clockBase  time.Duration // reading of the server's clock at virtual time clockAt
	clockAt    time.Duration // virtual time of the last rate change

	settings  settings      // startup settings of this incarnation
	quiet     int           // how many ticks the server denies votes after startup; survives crashes
	startedAt time.Duration // start of this incarnation
	peerInfo  []peerInfo    // each peer's handshake, by ID
	silence   int           // ticks since the last message from its leader
	trusts    bool          // last value passed to Core.TrustLeases
}

// whole reports whether the server's disk still has all entries that the server acknowledged.
func (n *node) whole() bool { return !n.gone && !n.Disk.Recovering() }

// monotonic returns the reading of the server's clock.
func (n *node) monotonic(now time.Duration) time.Duration {
	return n.clockBase + time.Duration(float64(now-n.clockAt)*n.rate)
}

// setRate makes the server's clock run faster or slower from now on.
func (n *node) setRate(now time.Duration, rate float64) {
	n.clockBase = n.monotonic(now)
	n.clockAt = now
	n.rate = rate
}

// addNode adds a stopped server with an empty disk.
func (w *world) addNode() *node {
	n := &node{rate: 1}
	n.Merged = true // one Ready may cover several events
	w.Add(&n.Node, raft.Configuration{})
	w.nodes = append(w.nodes, n)
	w.net.grow()
	return n
}

// bootstrapped reports whether a server is an initial member.
func (w *world) bootstrapped(n *node) bool { return int(n.ID) <= len(w.bootstrap.Members) }

func (w *world) node(id raft.NodeID) *node { return w.nodes[id-1] }

// start boots the server's core from its disk.
func (w *world) start(n *node) {
	if n.Up() || n.gone {
		return
	}

	n.incarnation++
	cfg := w.configure(n)
	if n.Store.Received != nil {
		w.cov.InstallsFinished++
	}
	if err := w.Start(&n.Node, cfg); err != nil {
		w.Check.Breach("a server starts from its disk", "server %d: %v", n.ID, err)
		return
	}

	n.pending = map[raft.Index]proposal{}
	n.reads = readQueue{asked: map[uint64]asked{}}
	n.turning = false
	n.frozen = 0
	w.Tracef("%d  starts: term %d, log (%v, %v], applied %d", n.ID, n.Core.Term(), n.Log.First, n.Log.Last(), n.Applied)
	w.cov.Starts++
	w.clock(n)
	w.tickLater(n)
	w.turn(n)
}

// crash stops a server. kept is the number of pending writes, oldest first, that become durable. The next write may be
// torn, in which case it is detected and dropped entirely.
func (w *world) crash(n *node, kept int, torn bool) {
	if !n.Up() {
		return
	}

	w.cov.Crashes++
	if torn && kept < len(n.Disk.Writes) {
		w.cov.TornWrites++
	}

	w.cov.LostWrites += uint64(w.Crash(&n.Node, kept))
	n.disk, n.machine, n.store = disk{}, work{persistAt: n.machine.persistAt}, 0
	n.incarnation++ // cancels its scheduled events
	n.pending = nil
	n.reads = readQueue{}
	for _, other := range w.nodes {
		w.disconnect(other, n) // a process's connections close when it exits
	}
}

func (w *world) restartLater(n *node) {
	w.after(between(w.serverRand, time.Millisecond, 2*time.Second), func() { w.start(n) })
}

// clock sets the core's clock.
func (w *world) clock(n *node) { n.Core.SetClock(int64(n.monotonic(w.now))) }

func (w *world) tickLater(n *node) {
	w.later(n, time.Duration(float64(w.plan.tick)/n.rate), event{kind: eventTick})
}

func (w *world) tick(n *node) {
	w.clock(n)
	followed := n.Core.Leader()
	n.Core.Tick()
	n.silence++
	if followed != raft.None && n.Core.Leader() == raft.None && n.silence < n.settings.electionMin {
		w.cov.Silences++
	}

	w.cov.Ticks++
	if w.plan.classes.has(Settings) {
		w.settleQuiet(n)
		w.compareLeases(n)
	}

	w.Check.Followers(&n.Node)
	w.Check.Bounded(&n.Node)
	w.turn(n)
	w.tickLater(n)
}

// turn processes the core's pending work, either at once or after a short delay that lets more accumulate.
func (w *world) turn(n *node) {
	if !n.Up() || n.turning {
		return
	}
	if w.plan.turnMean == 0 {
		w.processReady(n)
		return
	}
	n.turning = true
	w.later(n, expDuration(w.serverRand, w.plan.turnMean), event{kind: eventTurn})
}

// processReady processes each pending raft.Ready and runs the checker.
func (w *world) processReady(n *node) {
	n.turning = false
	for n.Up() && n.Core.Ready(&n.Ready) {
		w.take(n)
	}
	if n.Up() {
		w.observe(n)
	}
}

// take schedules the work of one Ready.
func (w *world) take(n *node) {
	r := &n.Ready
	if r.Restore != nil {
		w.cov.SnapshotsInstalled++
	}

	for _, c := range r.ReadChunks {
		w.atStore(n, func() { w.readChunk(n, c) })
	}
	for _, c := range r.StoreChunks {
		w.atStore(n, func() { w.storeChunk(n, c) })
	}

	w.Take(&n.Node)
	w.startApply(n)
	for _, f := range r.Fetch {
		w.fetch(n, f)
	}

	w.takeReads(n, r)
	w.startSync(n)
}

// fetch reads entries for a slow follower.
func (w *world) fetch(n *node, f raft.Fetch) {
	w.cov.Fetches++
	w.later(n, expDuration(w.serverRand, 100*time.Microsecond), event{
		kind: eventDo,
		do: func() {
			span, err := n.Log.Read(f.After, f.Upto, f.BytesMax)
			if w.on(DiskError) && w.serverRand.IntN(100) == 0 {
				span = raft.Span{}
				err = errInjected
			}
			n.Core.Fetched(f, span, err)
			w.turn(n)
		},
	})
}

// observe checks a core after its pending work was processed.
func (w *world) observe(n *node) {
	now := n.Observed()
	seen := n.Seen
	if now == seen {
		return
	}
	w.hash = simworld.Mix(w.hash, uint64(now.Term)<<32|uint64(now.Last)<<8|uint64(n.ID)<<2|uint64(now.Role))
	w.TraceChange(&n.Node)
	w.Check.Observe(&n.Node)
	if now.Role != seen.Role && now.Role == raft.Leader {
		w.cov.Elections++
		if n.WantedByLeader() {
			w.cov.TransfersDone++
		}
	}
}
