package simworld

import "github.com/raftmark/raftmark/raft"

// Node is one server: its core while it is up, and the state that survives a crash.
type Node struct {
	ID     raft.NodeID
	Core   *raft.Core  // nil while down
	Config raft.Config // the core's configuration, with defaults

	Disk    Disk
	Log     Log // everything that the core has asked to store, durable or not
	Machine Machine
	Applied raft.Index // last index applied to Machine
	Durable State      // the state of Machine that survives a crash
	Store   Store

	Ready raft.Ready // the latest Ready
	Jobs  []Job      // pending state machine jobs, in order
	// Merged is set if the current Ready may cover several calls to the core.
	Merged bool

	Seen     Observed
	preVotes preVotes
	reads    map[uint64]raft.Index // the global commit index when each pending read was requested, by token
}

// Job is a task for the state machine.
type Job struct {
	Apply   raft.Apply
	Restore *raft.Snapshot // if not nil, the job restores this snapshot instead
}

// Up reports whether the server is running.
func (n *Node) Up() bool { return n.Core != nil }

// Leads reports whether the server believes that it is the leader.
func (n *Node) Leads() bool { return n.Core != nil && n.Core.Role() == raft.Leader }

// Start boots a server's core from its disk, after completing any interrupted snapshot installation.
func (w *World) Start(n *Node, cfg raft.Config) error {
	w.finishInstall(n)
	core, err := raft.New(cfg, n.Disk.boot(n.Applied))
	if err != nil {
		return err
	}
	n.Core, n.Config = core, cfg.WithDefaults()
	n.Log = n.Disk.Log.clone()
	if base := &n.Log.Configurations[0]; base.Configuration.IsZero() {
		base.Configuration = n.Config.Bootstrap
	}

	n.preVotes = preVotes{won: map[raft.Term]bool{}}
	n.reads = map[uint64]raft.Index{}
	n.Seen = n.Observed()
	w.Check.starts(n)
	w.Events.Up(n.ID, n.Seen.Role, n.Seen.Term)
	return nil
}

// Crash stops a server and returns the number of lost writes. kept is the number of pending writes, oldest first, that
// become durable. The messages that waited for those writes are not sent.
func (w *World) Crash(n *Node, kept int) int {
	for range min(kept, len(n.Disk.Writes)) {
		if _, ok := w.persist(n); !ok {
			break
		}
	}

	lost := len(n.Disk.Writes)
	n.Disk.Writes = nil
	n.Machine = w.NewMachine()
	n.Applied = 0
	if n.Durable.Index > 0 {
		w.load(n, n.Durable)
	}

	n.Store.crash()
	n.Core = nil
	n.Ready = raft.Ready{}
	n.Jobs = nil
	n.Log = Log{}
	n.reads = nil
	w.Events.Down(n.ID)
	w.Tracef("%d  crashes, %d writes lost", n.ID, lost)
	return lost
}

// Take processes the parts of n.Ready whose order matters: the log reset, entries, messages, writes and state machine
// jobs. The caller processes the other parts, at any later time.
func (w *World) Take(n *Node) {
	r := &n.Ready
	if w.Trace != nil {
		w.traceReady(n)
	}
	if r.Restore != nil {
		w.beginInstall(n, *r.Restore)
	}

	w.Check.appends(n, r.Append)
	for i := range r.SendNow {
		w.send(n, &r.SendNow[i])
	}

	if r.Write != 0 {
		x := Write{ID: r.Write, Spans: append([]raft.Span(nil), r.Append...), end: n.Log.LastIndex()}
		x.sum, _ = n.Log.sum(x.end)
		if r.HardState != nil {
			hard := *r.HardState
			x.Hard = &hard
		}
		n.Disk.Writes = append(n.Disk.Writes, x)
	}

	if count := len(n.Disk.Writes); count > 0 {
		last := &n.Disk.Writes[count-1]
		last.sends = append(last.sends, r.SendAfterSync...)
	} else {
		for i := range r.SendAfterSync {
			w.send(n, &r.SendAfterSync[i])
		}
	}

	for i := range r.Apply {
		n.Jobs = append(n.Jobs, Job{Apply: r.Apply[i]})
	}
}

func (w *World) send(n *Node, m *raft.Message) {
	w.Check.Sends(n, m)
	w.Send(n, m)
}

// Receive delivers a message to a running server. sum is the message's hash at send time. It reports whether the core
// accepted the message. A correct core rejects only messages from servers outside its configuration.
func (w *World) Receive(n *Node, m *raft.Message, sum uint64) bool {
	if w.Trace != nil {
		w.Tracef("%d → %d  %s", m.From, m.To, Describe(m))
	}
	if SumMessage(m) != sum {
		w.Check.Breach(RuleUnchanged, "%s from %d to %d changed in flight", Describe(m), m.From, m.To)
	}

	w.Check.receives(n, m)
	err := n.Core.Step(*m)
	if err == nil {
		return true
	}

	w.Tracef("%d  refuses it: %v", n.ID, err)
	configuration, _ := n.Core.Configuration()
	if _, member := configuration.Member(m.From); member {
		w.Check.Breach(RuleWellFormed, "server %d refused %s from %d: %v", n.ID, Describe(m), m.From, err)
	}
	return false
}

// Persist makes a server's oldest write durable and sends the messages that waited for it. It does not notify the core.
func (w *World) Persist(n *Node) (Write, bool) {
	x, ok := w.persist(n)
	if w.Trace != nil {
		w.Tracef("%d  durable: %s", n.ID, describeWrite(&x))
	}
	if ok {
		for i := range x.sends {
			w.send(n, &x.sends[i])
		}
	}
	return x, ok
}

func (w *World) persist(n *Node) (Write, bool) {
	x, err := n.Disk.persist()
	if err != nil {
		w.Check.Breach(RuleDriver, "server %d: %v", n.ID, err)
		return x, false
	}
	w.Check.persisted(n)
	return x, true
}

// Pop removes and returns the first element of a non-empty list.
func Pop[T any](items *[]T) T {
	oldest := (*items)[0]
	*items = (*items)[:copy(*items, (*items)[1:])]
	return oldest
}

// ToApply returns the entries in the given range, and whether the state machine may apply them. Entries that are no
// longer in memory are read from the disk.
func (w *World) ToApply(n *Node, a raft.Apply) (raft.Span, bool) {
	span := a.Span
	if span.LastIndex() < a.Upto {
		rest, err := n.Disk.Log.Read(span.LastIndex(), a.Upto, 1<<30)
		if err != nil {
			w.Check.Breach(RuleDriver, "server %d: apply: %v", n.ID, err)
			return span, false
		}
		span.Entries = append(span.Entries[:len(span.Entries):len(span.Entries)], rest.Entries...)
	}
	return span, w.Check.applies(n, span, a.Upto)
}

// Apply applies entries to the state machine, and stores their replies in results unless that is nil.
func (w *World) Apply(n *Node, span raft.Span, results [][]byte) bool {
	if err := n.Machine.Apply(span, results); err != nil {
		w.Check.Breach(RuleMachine, "server %d: %v", n.ID, err)
		return false
	}
	n.Applied = span.LastIndex()
	return true
}
