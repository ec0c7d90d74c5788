package sim

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// errInjected is the error of an injected disk failure.
var errInjected = errors.New("injected read error")

// world is the state of one run, including virtual time.
type world struct {
	*simworld.World
	plan   *plan
	config raft.Config // the cores' configuration, with defaults

	now   time.Duration
	queue simworld.Queue[event]
	hash  uint64 // hash of all events
	cov   Coverage

	bootstrap raft.Configuration // initial configuration
	nodes     []*node
	net       network
	clients   clients
	spare     *node // a server that waits to be added

	serverRand, diskRand *rand.Rand
	faultRands           map[Class]*rand.Rand // never iterated, for determinism

	command []byte // reused buffer

	healed  bool
	crashes crashPoint
}

// eventKind is the type of an event.
type eventKind uint8

const (
	eventTick    eventKind = iota // a server's clock ticks
	eventDeliver                  // a message arrives
	eventSynced                   // a sync completes
	eventApplied                  // a state machine job completes
	eventTurn                     // a server processes its core's pending work
	eventDo                       // runs event.do, for rare events
)

// event is a scheduled event. A server's events are canceled when it crashes.
type event struct {
	kind        eventKind
	incarnation uint32 // the node's incarnation when the event was scheduled; 0 matches any
	node        *node  // nil for a global event
	pack        *packet
	do          func()
}

// newWorld creates the cluster that p describes, with all servers stopped.
func newWorld(o Options, p *plan) *world {
	w := &world{
		plan:       p,
		config:     p.core.WithDefaults(),
		net:        network{rng: newRand(o.Seed, purposeNetwork)},
		clients:    newClients(p, o.Seed),
		serverRand: newRand(o.Seed, purposeServer),
		diskRand:   newRand(o.Seed, purposeDisk),
		faultRands: map[Class]*rand.Rand{},
	}

	for _, c := range classesAll.List() {
		w.faultRands[c] = newRand(o.Seed, purposeFault+purpose(c))
	}
	w.faultRands[Members] = newRand(o.Seed, purposeMembers)
	for i := range p.servers + p.learners {
		m := raft.Member{ID: raft.NodeID(i + 1), Voter: i < p.servers, Learner: i >= p.servers}
		w.bootstrap.Members = append(w.bootstrap.Members, m)
		w.bootstrap.LastID = m.ID
	}

	w.World = simworld.New(w.bootstrap, newMachine, w.send)
	w.Check.Configured = w.configured
	w.Events = o.Chronicle
	if o.Trace != nil {
		w.Trace = func(line string) { o.Trace(fmt.Sprintf("%12v  %s", w.now, line)) }
	}

	for range w.bootstrap.Members {
		w.addNode()
	}
	w.cov.init(p)
	return w
}

// on reports whether a fault class is currently active.
func (w *world) on(c Class) bool { return w.plan.classes&c != 0 && !w.healed }

// after schedules a global event.
func (w *world) after(d time.Duration, do func()) {
	w.queue.Push(w.now+d, event{kind: eventDo, do: do})
}

// later schedules an event for a server's current incarnation.
func (w *world) later(n *node, d time.Duration, e event) {
	e.node = n
	e.incarnation = n.incarnation
	w.queue.Push(w.now+d, e)
}

// runUntil processes events until the given time or the first violation.
func (w *world) runUntil(end time.Duration) {
	for w.Check.Violation == nil {
		if next, some := w.queue.Next(); !some || next > end {
			break
		}
		var e event
		w.now, e = w.queue.Pop()
		w.Events.At(w.now)
		w.cov.Events++
		w.happen(&e)
	}
	if w.Check.Violation == nil {
		w.now = max(w.now, end)
	}
}

func (w *world) happen(e *event) {
	n := e.node
	if n != nil {
		if e.incarnation != 0 && e.incarnation != n.incarnation {
			return
		}
		if n.frozen > w.now {
			w.queue.Push(n.frozen, *e)
			return
		}
		w.hash = simworld.Mix(w.hash, uint64(w.now)^uint64(e.kind)<<56^uint64(n.ID)<<48)
	}

	switch e.kind {
	case eventTick:
		w.tick(n)
	case eventDeliver:
		m := &e.pack.message
		w.hash = simworld.Mix(w.hash, uint64(w.now)^uint64(m.Kind)<<56^uint64(m.Term)<<40^uint64(m.From)<<36^m.Seq)
		w.deliver(e)
	case eventSynced:
		w.synced(n)
	case eventApplied:
		w.applied(n)
	case eventTurn:
		w.processReady(n)
	case eventDo:
		e.do()
	}
}

// guarded runs f and reports a panic, such as a failed assertion in the core, as a violation.
func (w *world) guarded(f func()) {
	defer func() {
		if p := recover(); p != nil {
			w.Check.Breach("the core's own invariants", "%v\n%s", p, debug.Stack())
		}
	}()
	f()
}

// configured handles a newly committed configuration.
func (w *world) configured(before, now raft.ConfigurationAt) {
	w.Tracef("committed is the configuration %v at %d", now.Configuration, now.Index)
	switch {
	case now.Configuration.Joint():
		w.cov.ChangesJoint++
		return
	case !before.Configuration.Joint():
		w.cov.ChangesSimple++
	}
	w.retire(before.Configuration, now.Configuration)
}
