package replica

import (
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/internal/logqueue"
	"github.com/raftmark/raftmark/internal/procs"
	"github.com/raftmark/raftmark/raft"
)

// Replica drives one [raft.Core]: see the package comment. Its methods are safe for concurrent use.
type Replica struct {
	id        raft.NodeID
	log       Log
	transport Transport
	machine   Machine
	snapshots snapshotFiles
	logger    *slog.Logger
	observe   func(Event)

	durable       *durableLog
	inbox         *inbox
	writes        *queue[writeTask]
	applies       *queue[applyTask]
	fetches       *queue[raft.Fetch]
	compactions   *queue[*compaction]
	snapshotTasks *queue[snapshotTask]

	waiters waiters

	procs      *procs.Limiter
	slowDisk   procs.Blocking // used only by the writer
	meter      *meter
	tracer     tracer
	journal    journal
	started    time.Time
	writeBegan atomic.Int64 // when the write in progress was queued, in ns since started; 0 if none
	applyBegan atomic.Int64 // when the Apply call in progress began, in ns since started; 0 if none
	stallMax   time.Duration
	diskAge    func() time.Duration // Options.OldestDiskOperation
	stalled    atomic.Bool          // whether the disk was stalled at the last tick

	onAdmissionWindow func(int)     // Options.OnAdmissionWindow
	answeredIndex     atomic.Uint64 // the applier sets it before it completes the proposals up to this index

	logBytesMax int
	logBytes    atomic.Int64
	noSpace     atomic.Pointer[error] // why commands are rejected; nil if there is space

	freesSpace   func(command []byte) bool
	measureSpare func() uint64
	shortage     atomic.Pointer[shortage] // nil unless the last snapshot was refused for lack of space
	needsReview  atomic.Bool              // see snapshotReceiver.review

	compacting     chan struct{} // capacity 1: holds a token while a compaction is in progress
	trigger        compactionTrigger
	cheapToCompact atomic.Bool // the last compaction wrote little state machine data
	readsWaiting   atomic.Int64
	readsMax       int64
	readTimeout    time.Duration

	stop    chan struct{} // closed to stop the event loop
	done    chan struct{} // closed when shutdown is complete
	running sync.WaitGroup
	failed  sync.Once
	stopped sync.Once
	err     error // why the replica stopped; valid once done is closed
	cause   atomic.Pointer[error]
	last    raft.Status // final status; valid once done is closed
}

// Start recovers a replica from its log, state machine and snapshots, and runs it until Stop is called or a fatal error
// occurs. If the options are valid but startup fails, Start closes the Log, Transport, Machine and Snapshots.
func Start(o Options) (*Replica, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, err
	}
	if o.Core.Incarnation == 0 {
		o.Core.Incarnation = incarnation(o.Log)
	}

	o.Logger = logqueue.Wrap(o.Logger)
	defer logqueue.Flush(o.Logger)

	// Recover the core from storage, and start to receive messages. They wait in the inbox until the loop runs.
	r := newReplica(o)
	booted, err := r.boot(o.Core)
	var prober Prober
	if err == nil && o.Core.DisconnectHints && o.Prober != nil {
		prober = o.Prober
		prober.WatchPorts(r.inbox.portClosed)
	}
	if err == nil {
		err = r.transport.Start(r.deliver, r.inbox.peerHint)
	}
	if err != nil {
		return nil, errors.Join(err, r.closePorts())
	}

	// The recovered log is durable. The state machine must never be ahead of it on the disk.
	r.durable.set(booted.core.LastIndex())
	if o.Core.ApplyUnsynced {
		o.Machine.(WriteBackMachine).AwaitLog(r.durable.await)
	}

	l := &loop{
		Replica:      r,
		core:         booted.core,
		tickInterval: o.TickInterval,
		draw:         electionDraw{ticksMin: o.Core.ElectionTicksMin, ticksMax: o.Core.ElectionTicksMax},
		appliedIndex: booted.applied.Index,
		size:         booted.size,
		proposalHold: hold{max: o.HoldMax},
		readHold:     hold{max: o.HoldMax},
		admission:    admission{timeout: o.ProposalTimeout},
		catchUps:     map[raft.NodeID]*catchUp{},
		probing:      probing{prober: prober},
	}
	l.lazy = newLazyApply(o)
	l.abstainFor = 2 * time.Duration(o.Core.ElectionTicksMax) * o.TickInterval
	l.electionMin = time.Duration(o.Core.ElectionTicksMin) * o.TickInterval
	a := &applier{Replica: r, applied: booted.applied, pace: compactionPace{since: booted.since}}

	// Start the event loop, and the goroutines that do its blocking work.
	r.running.Go(r.runWriter)
	r.running.Go(a.run)
	r.running.Go(r.runFetcher)
	r.running.Go(r.runCompactor)
	r.running.Go(l.run)
	r.running.Go(func() { r.runSnapshots(newSnapshotSender(r, o), newSnapshotReceiver(r)) })
	go r.awaitStop()

	return r, nil
}

// incarnation returns the default Core.Incarnation: the log's start count if it has one, and otherwise the current
// time.
func incarnation(log Log) uint64 {
	if l, ok := log.(IncarnationLog); ok && l.Incarnation() != 0 {
		return l.Incarnation()
	}
	return uint64(time.Now().UnixMilli())
}

func newReplica(o Options) *Replica {
	started := time.Now()
	recorder := o.Telemetry

	return &Replica{
		id:                o.Core.ID,
		log:               o.Log,
		transport:         o.Transport,
		machine:           o.Machine,
		snapshots:         snapshotFiles{port: o.Snapshots},
		logger:            o.Logger,
		observe:           o.Observe,
		durable:           newDurableLog(),
		inbox:             newInbox(o.QueueEntriesMax, o.QueueBytesMax),
		writes:            newQueue[writeTask](),
		applies:           newQueue[applyTask](),
		fetches:           newQueue[raft.Fetch](),
		compactions:       newQueue[*compaction](),
		snapshotTasks:     newQueue[snapshotTask](),
		started:           started,
		stallMax:          o.DiskStallMax,
		diskAge:           o.OldestDiskOperation,
		onAdmissionWindow: o.OnAdmissionWindow,
		logBytesMax:       o.LogBytesMax,
		freesSpace:        o.FreesSpace,
		measureSpare:      o.SpareDiskBytes,
		procs:             o.Procs,
		slowDisk:          procs.Blocking{Limiter: o.Procs},
		meter:             newMeter(),
		tracer:            newTracer(o.TraceOneIn, o.TraceKeptMax),
		journal:           journal{Recorder: recorder, origin: recorder.At(started)},
		compacting:        make(chan struct{}, 1),
		trigger:           newCompactionTrigger(o),
		readsMax:          int64(o.ReadsMax),
		readTimeout:       o.ReadTimeout,
		stop:              make(chan struct{}),
		done:              make(chan struct{}),
	}
}

// Status returns the core's current status, or its final status if the replica has stopped.
func (r *Replica) Status() raft.Status {
	answer := make(chan raft.Status, 1)
	posted := r.inbox.post(func(w *work) {
		w.inspect = append(w.inspect, func(c *raft.Core) { answer <- c.Status() })
	})
	if posted {
		select {
		case s := <-answer:
			return s
		case <-r.done:
		}
	}

	<-r.done
	return r.last
}

// command runs the given function on the event loop before the next Ready. An error means that the replica is stopping:
// the function either did not run (raft.ErrClosed) or may have run (ErrUnknown). Callers block, which bounds the queued
// commands.
func (r *Replica) command(do func(*loop)) error {
	done := make(chan struct{})
	posted := r.inbox.post(func(w *work) {
		w.commands = append(w.commands, func(l *loop) {
			do(l)
			close(done)
		})
	})
	if !posted {
		return raft.ErrClosed
	}

	select {
	case <-done:
		return nil
	case <-r.stop:
		return errStopped()
	}
}

// Done is closed when the replica has stopped, for whatever reason.
func (r *Replica) Done() <-chan struct{} { return r.done }

// Err returns the failure that stopped the replica. It is nil while the replica runs, and after Stop.
func (r *Replica) Err() error {
	if cause := r.cause.Load(); cause != nil {
		return *cause
	}
	return nil
}

// clock returns the monotonic time since the replica started, which is also the core's clock.
func (r *Replica) clock() time.Duration { return time.Since(r.started) }
