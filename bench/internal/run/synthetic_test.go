package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/host/usage"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport"
)

const (
	// syntheticOrigin is the start of a synthetic run on the host's clock. It exceeds the uptime of any host.
	syntheticOrigin = 100_000 * time.Hour
	// syntheticBoot is the Unix time at which the host's clock reads 0. A synthetic run starts at 1,800,000,000 s.
	syntheticBoot = 400_000 * time.Hour
	// syntheticEvery is the time between two operations of a synthetic run.
	syntheticEvery = 5 * ms
)

// newSyntheticExperiment returns an experiment with one arm, and advances the fake time of package synctest to
// syntheticOrigin. The host is busy for one second, and pauses twice.
func newSyntheticExperiment() *experiment.Experiment {
	s := scenario.Default()
	s.Runs = 2
	s.Tracing = scenario.TracingOff
	s.Load.KeyDist = string(loadgen.KeysSequential)

	e := &experiment.Experiment{Scenario: s, Clock: clock.New(), Host: &hostwatch.Meter{}}
	time.Sleep(syntheticOrigin - e.Clock.Now())
	e.Progress = experiment.StartProgress(nil, time.Hour, 1)
	e.AddArm(scenario.Arm{Name: "synthetic", Scenario: s})

	for second := range time.Duration(20) {
		from := syntheticOrigin + second*time.Second
		sample := hostwatch.Sample{From: from, To: from + time.Second, CPUs: 4}
		switch second {
		case 3:
			sample.Others = 0.5
			sample.Top = "backup"
		case 5, 6: // in slices, the first pause is between two turns
			sample.Pauses = []hostwatch.Span{{From: from + 500*ms, To: from + 540*ms}}
		}
		e.Host.Add(sample)
	}
	return e
}

// syntheticSystem is a cluster of three nodes in memory, and its client. Operation n writes key n.
type syntheticSystem struct {
	system.System
	run     uint64 // the run in the IDs of the values
	commit  uint64
	missing map[uint64]bool // the keys that have no value
	events  []observe.Event
	traces  []replica.Trace
}

func (s *syntheticSystem) Members() []uint64 { return []uint64{1, 2, 3} }

func (s *syntheticSystem) Client(loadgen.Clock, connpool.Size) (system.Client, error) { return s, nil }

func (s *syntheticSystem) Release() error { return nil }

func (s *syntheticSystem) WaitReady(context.Context) error {
	time.Sleep(100 * ms)
	return nil
}

func (s *syntheticSystem) Close() error { return nil }

// Submit answers the final reads.
func (s *syntheticSystem) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	if key, _ := loadgen.KeyNumber(op.Key); !s.missing[key] {
		op.Value = []byte(loadgen.FormatValueID(s.run, key))
	}
	done(op)
}

func (s *syntheticSystem) Status(context.Context, bool) (statuses []sut.NodeStatus) {
	for _, node := range s.Members() {
		statuses = append(statuses, sut.NodeStatus{
			Node:         node,
			Leads:        node == 1,
			Term:         1,
			Commit:       s.commit,
			Applied:      s.commit,
			First:        10,
			Hash:         "state",
			Writes:       s.commit / node,
			MessagesSent: 2 * s.commit,
			Socket:       transport.SocketMetrics{Sends: 1 + s.commit, SendBytes: 100 * s.commit},
		})
	}
	return statuses
}

func (s *syntheticSystem) LogChain(_ context.Context, _, after, upto uint64) (string, error) {
	return fmt.Sprintf("chain-%d-%d", after, upto), nil
}

func (s *syntheticSystem) Events() ([]observe.Event, error) { return s.events, nil }

func (s *syntheticSystem) Stages(context.Context) observe.StageSample {
	return observe.JoinStages(server.StagesAnswer{Node: 1, Voters: []raft.NodeID{1}, Traces: s.traces}, nil)
}

func (s *syntheticSystem) Usage(node uint64) usage.Node {
	return usage.Node{PeakMemoryBytes: float64(node << 20), DiskBytes: float64(s.commit)}
}

// syntheticRun is a procedure that replaces the load generator with a fixed schedule. It must run in fake time.
type syntheticRun struct {
	*Run
	system   *syntheticSystem
	inSlices bool
	keyOf    func(uint64) string
	killedAt time.Duration // 0 in slices
}

func newSyntheticRun(e *experiment.Experiment, inSlices bool) *syntheticRun {
	r := New(e.Scenario, 2, e.Clock, e.Progress)
	r.Host = e.Host
	r.Paired = inSlices
	return &syntheticRun{Run: r, system: &syntheticSystem{missing: map[uint64]bool{}}, inSlices: inSlices}
}

// Do implements Procedure.
func (r *syntheticRun) Do(ctx context.Context) error {
	o := r.LoadOptions().WithDefaults()
	r.keyOf = o.Workload.Key
	r.trace = r.AddLoad("", "", o)
	r.system.run = r.trace.Run()
	r.elect(1)

	if r.inSlices {
		r.takeTurns(ctx)
	} else {
		r.runWhole(ctx)
	}

	r.Begin(observe.PhaseDrain)
	time.Sleep(50 * ms)
	r.endLoad()
	r.Report(finding.HealFailed, finding.Values{finding.Detail: "reported during the run"})
	return nil
}

// runWhole applies a warm-up, a steady phase, and a fault that loses a write.
func (r *syntheticRun) runWhole(ctx context.Context) {
	r.telemetry = r.StartTelemetry(ctx, 0, 0)
	r.Begin(observe.PhaseWarmup)
	r.offer(900 * ms)

	r.Begin(observe.PhaseSteady)
	before := r.readWire(ctx)
	steady := r.offer(8 * time.Second)
	r.observed.SteadyFrom = steady.From
	r.observed.SteadyTo = steady.To

	after := r.readWire(ctx)
	r.observed.wire = costBetween(before, after, r.Scenario.Nodes)
	r.observed.committedPerS = commitRate(before, after)
	r.Begin(observe.PhaseSettle)
	r.measureUsage()
	r.observed.stages.TakeSteady(r.Cluster.SampleStages(ctx), r.Number, before.commit, after.commit)
	r.offer(200 * ms)

	r.Begin(faultkind.LeaderKill)
	r.system.missing[r.system.commit-1] = true
	r.killedAt = r.Clock.Now()
	r.RecordAction(result.EventKill, 1, faultkind.LeaderKill)
	r.offer(150 * ms)
	r.elect(2)
	r.RecordAction(result.EventRestart, 1, "")
	r.offer(300 * ms)
}

// takeTurns applies a warm-up and four slices, each with a lead-in and a lead-out.
func (r *syntheticRun) takeTurns(ctx context.Context) {
	l := &slicedLoad{Run: r.Run, ready: r.Clock.Now()}
	r.sliced = l
	time.Sleep(400 * ms)
	r.telemetry = r.StartTelemetry(ctx, 0, 0)
	r.Begin(observe.PhaseWarmup)
	l.warmup = r.offer(500 * ms)

	before := r.readWire(ctx)
	for turn := range 4 {
		time.Sleep(500 * ms)
		if turn == 2 {
			r.elect(3) // between two turns
		}

		time.Sleep(400 * ms)
		leadIn := r.offer(100 * ms)
		l.slices = append(l.slices, r.offer(time.Second))
		l.loaded += r.offer(20*ms).To - leadIn.From
	}

	r.observed.SteadyFrom = l.slices[0].From
	r.observed.SteadyTo = l.slices[3].To
	after := r.readWire(ctx)
	r.observed.wire = costBetween(before, after, r.Scenario.Nodes)
	r.Begin(observe.PhaseSettle)
	r.measureUsage()
	r.observed.stages.TakeSteady(r.Cluster.SampleStages(ctx).During(l.slices), r.Number, before.commit, after.commit)
}

func (r *syntheticRun) elect(node uint64) {
	elected := replica.Event{Kind: replica.EventLeader, Term: raft.Term(node), Leader: raft.NodeID(node)}
	r.system.events = append(r.system.events, observe.Event{At: r.Clock.Now(), Node: node, Event: elected})
}

// offer records the writes of the given time, and returns that time. A few are slow, and a few are refused.
func (r *syntheticRun) offer(length time.Duration) hostwatch.Span {
	span := hostwatch.Span{From: r.Clock.Now(), To: r.Clock.Now() + length}
	for at := span.From; at < span.To; at += syntheticEvery {
		seq := r.system.commit
		r.system.commit++
		took := ms + time.Duration(seq*37%900)*time.Microsecond
		if seq%97 == 0 {
			took += 30 * ms
		}

		op := &loadgen.Op{
			Seq:        seq,
			Kind:       loadgen.Set,
			Key:        []byte(r.keyOf(seq)),
			Intended:   at,
			Dispatched: at + 10*time.Microsecond,
			Sent:       at + 20*time.Microsecond,
			Done:       at + took,
			Deadline:   at + time.Second,
			Attempts:   1,
			Node:       1,
		}
		if seq%500 == 50 {
			op.Outcome = loadgen.Failed
			op.Err = errors.New("refused")
			r.system.missing[seq] = true
		}

		r.trace.Record(op)

		if seq%20 == 0 {
			r.system.traces = append(r.system.traces, traceOf(op))
		}
	}

	time.Sleep(length)
	return span
}

// traceOf returns the leader's stage trace of an operation.
func traceOf(op *loadgen.Op) replica.Trace {
	return replica.Trace{
		ID:        raft.EntryID{Term: 1, Index: raft.Index(op.Seq + 1)},
		Proposed:  op.Sent,
		Batched:   op.Sent,
		Appended:  op.Sent,
		Writing:   op.Sent,
		Durable:   op.Done,
		Committed: op.Done,
		Applied:   op.Done,
		Answered:  op.Done,
	}
}

// KeepsAllOps implements Procedure.
func (r *syntheticRun) KeepsAllOps(at time.Duration) bool { return r.killedAt > 0 && at >= r.killedAt }

// Record does what the kinds of experiment do: it moves an action, adds one, and adds findings to the arm and the run.
func (r *syntheticRun) Record(m *Measurement, arm *experiment.Arm) Notes {
	notes := Notes{Actions: slices.Clone(m.Actions)}
	for i := range notes.Actions {
		if notes.Actions[i].Kind == result.EventKill {
			notes.Actions[i].At -= 3 * ms
		}
	}
	added := observe.Action{At: m.SteadyTo - ms, Kind: result.EventAnomaly, Note: "added by Record"}
	notes.Actions = append(notes.Actions, added)

	arm.Report(finding.NotRecovered, r.Number, nil)
	values := finding.Values{"faults": len(m.Events), "reads": m.Ops.Stats(0, m.To).OK}
	notes.Report(finding.SafetyUntested, r.Number, values)
	return notes
}
