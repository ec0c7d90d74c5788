package trials

import (
	"cmp"
	"context"
	"slices"
	"sort"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// trialRecord is the raw record of a trial. Timestamps use the host's clock.
type trialRecord struct {
	kind     string
	number   int    // 1-based, per arm and fault kind
	node     uint64 // the target node; the leader if the fault affects all nodes; 0 for none
	term     uint64 // the term before the fault
	wait     time.Duration
	from     time.Duration // start of the settle phase
	command  time.Duration
	inject   time.Duration
	heal     time.Duration
	caughtUp time.Duration // when polling showed that all nodes had caught up
	recover  time.Duration // when polling showed that clients were served again
	end      time.Duration
	injected bool
	note     string // describes the fault's random choices
	silent   bool   // the nodes report no events
	inTurn   bool   // targets are chosen round-robin because the leader is unknown
	seen     int    // leader changes observed by polling; set only if silent is true
	gaveUp   bool   // no new leader answered within trial.recover

	sparedLeader bool             // see fault.Injection
	newLeader    uint64           // the node that took over during the fault, or 0
	watchFrom    time.Duration    // the start of the observation window
	baseline     observe.Baseline // against which the recovery was judged; zero for that of the steady phase
}

func (t *trialRecord) traits() faultkind.Traits {
	return faultkind.TraitsOf(t.kind).OfTrial(t.sparedLeader)
}

// anomalies are the findings about one trial, before they are tagged with its fault kind and number.
type anomalies []result.Finding

func anomaly(code result.FindingCode, values finding.Values) anomalies {
	return anomalies{result.NewFinding(code, 0, values)}
}

// outage returns the trial's longest gap. It is measured from when the fault was requested, not from when it took
// effect: clients lose their leader when the signal arrives, milliseconds before the process exits.
func (t *trialRecord) outage(o observe.Observations) observe.Gap {
	out := o.Outage(t.command, t.end)
	if out.Open && t.recover != observe.Never {
		out = o.Closed(out) // the cluster had recovered; the trial just ended between two acknowledgements
	}
	if out.Open && t.servedBefore(out) && !o.Attempted(out.From+1, out.To) {
		out.Open = false // the load ended before its next write
	}
	return out
}

// assess computes a trial's row and its anomalies.
func assess(o observe.Observations, t trialRecord, arm observe.Clock) (row result.Trial, odd anomalies) {
	out := t.outage(o)
	idle := o.Idle(out, t.command, t.end)
	mostlyIdle := 2*idle > out.To-out.From
	readOutage, readIdle := o.ReadOutage(t.command, t.end)

	end := max(t.end, out.To)
	// With several hosts, the timestamps of the fault and of node events each have a clock error of up to this bound.
	// Acknowledgement timestamps are exact.
	bound := o.ClockBound(t.from, t.end)
	e := o.Election(t.term, t.inject-2*bound, t.end)
	if t.traits().Mixed {
		e = observe.Election{Detect: observe.Never, Elect: observe.Never, Commit: observe.Never}
	}

	first := o.FirstAck(out.To, end)
	if e.Commit != observe.Never {
		first = o.FirstAck(e.Commit-bound, end)
	}

	recovered, held := t.recovery(o, first, out, mostlyIdle)
	firstWrite := observe.Never
	if first != observe.Never {
		firstWrite = observe.FirstOf(o.Writes, first, end)
	}

	counts, debt := o.Tally(t.from, t.command, t.end)
	row = result.Trial{
		Arm:            arm.Name,
		Kind:           t.kind,
		Trial:          t.number,
		Node:           t.node,
		PhaseUs:        t.wait.Microseconds(),
		CommandUs:      arm.Us(t.command),
		InjectUs:       arm.Us(t.inject),
		LastAckUs:      arm.Us(o.LastAck(out.To)),
		DetectUs:       arm.Us(e.Detect),
		ElectUs:        arm.Us(e.Elect),
		CommitUs:       arm.Us(e.Commit),
		FirstAckUs:     arm.Us(first),
		RecoverUs:      arm.Us(recovered),
		HealUs:         arm.Us(t.heal),
		CaughtUpUs:     arm.Us(t.caughtUp),
		EndUs:          arm.Us(t.end),
		Rounds:         e.Rounds,
		OutageMs:       observe.Milliseconds(out.To - out.From),
		LatencyDebtOpS: debt,
		OK:             counts[loadgen.OK],
		Failed:         counts[loadgen.Failed],
		Unknown:        counts[loadgen.Unknown],
		Shed:           counts[loadgen.Shed],
		FirstWriteUs:   arm.Us(firstWrite),
		Note:           t.note,
		Run:            arm.Run,
		UnixUs:         arm.UnixUs(t.inject),
		NewLeader:      t.newLeader,
		ReadOutageMs:   observe.Milliseconds(readOutage),
		ClockBoundUs:   int64((bound + time.Microsecond - 1) / time.Microsecond),

		OutageIdleMs:     observe.Milliseconds(idle),
		ReadOutageIdleMs: observe.Milliseconds(readIdle),
	}

	if t.traits().Mixed {
		row.Rounds, row.Terms = o.Turmoil(t.term, t.inject, t.end)
	}
	if e.Commit != observe.Never {
		row.Terms = int(e.Term - t.term)
		row.LeaderlessMs = observe.Milliseconds(e.Commit - t.inject)
		if e.Commit-t.inject < 2*bound {
			row.LeaderlessMs = -1
		}
		row.LastAckUs = arm.Us(o.LastAck(e.Commit))
		if first != observe.Never {
			row.LastAckUs = arm.Us(o.LastAck(first))
		}
	} else if t.node != 0 {
		row.LeaderlessMs = -1
	}

	if t.silent {
		row.Terms = t.seen
	}

	if t.unobserved(o, out) {
		return row, anomaly(finding.OutageUnobserved, nil)
	}
	if row.NoFailoverMs = t.noFailoverMs(o); row.NoFailoverMs > 0 {
		return row, noFailover(row.NoFailoverMs, out)
	}

	odd = slices.DeleteFunc(anomaliesOf(t, out, e, row.Terms, first, recovered), func(f result.Finding) bool {
		return mostlyIdle && f.Code == finding.OutageAfterFailover // that gap was no second outage
	})
	return row, append(odd, held...)
}

// noFailover returns the anomalies of a trial that waited in vain for a failover.
func noFailover(waitedMs float64, out observe.Gap) anomalies {
	odd := anomaly(finding.NoFailover, finding.Values{"within_s": finding.FloorSeconds(waitedMs)})
	if out.Open {
		odd = append(odd, anomaly(finding.OutageUnfinished, nil)...)
	}
	return odd
}

// recovery returns when service was back to normal, or Never. first is the new leader's first acknowledgement. held
// concerns the failover, because the client did not cause a later outage.
func (t *trialRecord) recovery(
	o observe.Observations, first time.Duration, out observe.Gap, mostlyIdle bool,
) (recovered time.Duration, held anomalies) {
	since := first
	if t.overWhenHealed() {
		since = t.heal
	}
	if since == observe.Never {
		return observe.Never, nil
	}

	end := max(t.end, out.To)
	recovered = o.Recovery(t.from, since, end)
	held = t.held(recovered)
	if recovered != observe.Never && recovered < out.To && out.To-out.From >= observe.RecoveryWindow && !mostlyIdle {
		recovered = o.Recovery(t.from, out.To, end) // the longest outage followed the failover
	}
	return recovered, held
}

// servedBefore reports whether the cluster had served clients after the fault when the gap began, and has recovered.
func (t *trialRecord) servedBefore(gap observe.Gap) bool {
	return t.recover != observe.Never && !t.gaveUp && gap.From > t.inject
}

// unobserved reports whether writes were so rare that none tested the cluster: in the gap that lasted until the end of
// the trial, or in the second half of a wait for a failover.
func (t *trialRecord) unobserved(o observe.Observations, out observe.Gap) bool {
	return (out.Open && !o.Attempted(out.From+1, out.To)) ||
		(t.noFailoverMs(o) > 0 && !o.Attempted((t.inject+t.heal)/2, t.heal))
}

// held returns a note if earlier operations delayed the recovery after the cluster had begun to serve new ones.
func (t *trialRecord) held(recovered time.Duration) anomalies {
	if t.recover == observe.Never || recovered <= t.recover+observe.RecoveryWindow {
		return nil
	}
	return anomaly(finding.RecoveryHeld,
		finding.Values{"cluster_ms": t.recover - t.command, "client_ms": recovered - t.command})
}

// onset returns when a killed leader stopped serving (see R11 in docs/contributing/rules.md). A process stops when
// SIGKILL arrives, but its exit is confirmed only once the kernel has freed its memory, which can take tens of
// milliseconds. On a busy host, any fault that deposes the leader may be confirmed only after the election.
func (t *trialRecord) onset(o observe.Observations) time.Duration {
	if t.traits().Election != faultkind.ElectionSure || t.inTurn {
		return t.inject
	}

	onset := t.inject
	if out := o.Outage(t.command, t.end); t.traits().Kills && out.To > t.inject {
		onset = min(onset, out.From)
	}

	slack := 2 * o.ClockBound(t.from, t.end)
	if e := o.Election(t.term, t.command-slack, t.end); e.Elect != observe.Never && e.Elect < onset-slack {
		onset = o.LastAck(e.Elect)
		if e.Detect != observe.Never { // a reply of the old leader may arrive late
			onset = min(onset, e.Detect)
		}
	}
	return max(t.command, onset)
}

// noFailoverMs returns how long the trial waited for a failover that never happened, or 0. Availability is judged from
// the client's view: if a write was acknowledged in the second half of the wait, the service was available, regardless
// of the reported leader. Reads count only if the load has no writes, because replicas may serve them.
func (t *trialRecord) noFailoverMs(o observe.Observations) float64 {
	if !t.gaveUp || t.heal == observe.Never || o.FirstAck((t.inject+t.heal)/2, t.heal) != observe.Never {
		return 0
	}
	return observe.Milliseconds(t.heal - t.inject)
}

// overWhenHealed reports whether recovery is measured from the healing of the fault. That applies if clients were
// served during the fault, continuously or intermittently.
func (t *trialRecord) overWhenHealed() bool {
	return t.traits().Lasts() && (t.traits().Election == faultkind.ElectionNone || t.traits().Mixed)
}

// anomaliesOf returns the anomalies of a trial.
func anomaliesOf(
	t trialRecord, out observe.Gap, e observe.Election, terms int, first, recovered time.Duration,
) anomalies {
	traits := t.traits()
	if t.inTurn { // leader changes cannot be observed
		traits.Election = faultkind.ElectionPossible
		traits.Mixed = false
	}

	switch {
	case out.Open:
		return anomaly(finding.OutageUnfinished, nil)
	case traits.Election == faultkind.ElectionSure && !traits.All && t.silent && terms == 0:
		return anomaly(finding.OldLeaderReturned, nil)
	case traits.Election == faultkind.ElectionSure && e.Commit == observe.Never && !t.silent:
		return anomaly(finding.NoNewLeader, nil)
	case traits.Mixed && traits.All && terms == 0:
		return anomaly(finding.NoNewLeader, finding.Values{finding.Detail: "all nodes were restarted"})
	case traits.Election == faultkind.ElectionNone && (e.Commit != observe.Never || (t.silent && terms > 0)):
		return anomaly(finding.SpuriousElection, finding.Values{"condition": whySpurious(t)})
	case t.recover == observe.Never:
		return anomaly(finding.NotRecovered, nil)
	case e.Commit != observe.Never && t.node != 0 && out.To != first && !traits.Orderly:
		return anomaly(finding.OutageAfterFailover, finding.Values{"after_ms": out.To - first})
	case recovered == observe.Never && t.kind != faultkind.NoOp: // a control trial's longest gap may be at its very end
		return anomaly(finding.RecoveryUnknown, finding.Values{"window_ms": observe.RecoveryWindow})
	}

	return nil
}

// whySpurious explains why a trial needed no election.
func whySpurious(t trialRecord) string {
	switch traits := t.traits(); {
	case t.node == 0:
		return "no fault was injected"
	case traits.Follower:
		return "the fault affected only a follower"
	case traits.Links:
		return "it could still reach a majority"
	default:
		return "its disk was only slow"
	}
}

// aroundFault is the period before a fault in which all operations are stored, rather than a sample.
const aroundFault = time.Second

// Kind implements the experiment that injects faults repeatedly and measures their effect on clients.
type Kind struct {
	*run.Clusters
	under map[*experiment.Arm]*[]underFault
}

// underFault is the record of the operations that were scheduled while the fault of one trial was active.
type underFault struct {
	Kind string
	observe.Period
}

// New returns the Kind for an experiment.
func New(e *experiment.Experiment) *Kind {
	k := &Kind{under: experiment.TrackEach[[]underFault](e)}
	k.Clusters = run.NewClusters(e, func(r *run.Run) run.Procedure { return &trials{Run: r, kind: k} })
	return k
}

// trials holds the trials of one run.
type trials struct {
	*run.Run
	kind    *Kind
	records []trialRecord
	// steadyTrip is the time that a write spent on emulated links under the leader of the steady phase.
	steadyTrip time.Duration
}

// Do runs the trials after the steady phase, under the same load.
func (r *trials) Do(ctx context.Context) error { return r.UnderLoad(ctx, r.runTrials) }

// KeepsAllOps reports whether all operations at the given time are stored, rather than a sample. That is the case from
// shortly before a fault until the end of its trial.
func (r *trials) KeepsAllOps(at time.Duration) bool {
	i := sort.Search(len(r.records), func(i int) bool { return r.records[i].end >= at })
	return i < len(r.records) && at >= r.records[i].inject-aroundFault
}

// Record adds a row for each trial, and reports its anomalies. It moves each injection to the onset of its fault.
func (r *trials) Record(m *run.Measurement, a *experiment.Arm) run.Notes {
	if len(r.records) == 0 {
		return run.Notes{}
	}

	actions := slices.Clone(m.Actions)
	records := observe.NewRecords(m.Ops, m.Events, r.Baseline)
	for _, t := range r.records {
		o := records.Against(cmp.Or(t.baseline, r.Baseline)).Around(t.from, t.end)
		t.number = 1
		for _, earlier := range a.Trials {
			if earlier.Kind == t.kind {
				t.number++
			}
		}

		if onset := t.onset(o); onset < t.inject {
			for i := range actions {
				if actions[i].At == t.inject {
					actions[i].At = onset
				}
			}
			t.inject = onset
		}

		row, odd := assess(o, t, a.Clock)
		out := o.Outage(t.command, t.end)
		disturbed := m.InterferenceBetween(out.From, out.To).Foreign.Within(out.From, out.To)
		row.DisturbedMs = float64(hostwatch.Total(disturbed).Microseconds()) / 1000
		a.Trials = append(a.Trials, row)
		r.recordUnder(m, a, &t)
		a.Findings = append(a.Findings, t.locate(r.Number, odd)...)

		if len(odd) > 0 {
			actions = append(actions,
				observe.Action{At: t.end, Kind: result.EventAnomaly, Note: observe.Messages(t.locate(0, odd))})
		}
	}

	return run.Notes{Actions: actions}
}

// locate tags the findings with the run, the fault kind and the trial number.
func (t *trialRecord) locate(run int, findings []result.Finding) []result.Finding {
	return observe.In(run, finding.Values{finding.Fault: t.kind, finding.Trial: t.number}, findings...)
}

// recordUnder records the operations that were scheduled while a fault was active. It ignores instantaneous faults.
func (r *trials) recordUnder(m *run.Measurement, a *experiment.Arm, t *trialRecord) {
	if !t.traits().Lasts() || t.heal == observe.Never {
		return
	}

	from := t.inject
	if t.traits().Region {
		from = t.backlogServed(m.Ops)
	}
	if from >= t.heal {
		return
	}

	period, stats := observe.PeriodOf(m.Ops, from, t.heal)
	period.Findings = observe.During(stats, m.Host)
	a.Findings = append(a.Findings, t.locate(r.Number, period.Findings)...)

	under := r.kind.under[a]
	*under = append(*under, underFault{Kind: t.kind, Period: period})
}

// backlogServed returns when the first operation of the observation window was acknowledged, or else the time of the
// healing. The operations that waited during the outage precede it.
func (t *trialRecord) backlogServed(ops observe.Ops) time.Duration {
	for e := range ops.Due(t.watchFrom, t.heal) {
		if e.Outcome == loadgen.OK {
			return e.Done
		}
	}
	return t.heal
}

// Summarise adds the fault summaries to the common cluster summary.
func (k *Kind) Summarise(arm *experiment.Arm, sum *result.Arm) []result.Finding {
	sum.Faults = k.faults(arm)
	return append(k.Clusters.Summarise(arm, sum), observe.CoarseOutages(arm.Trials, sum.Faults)...)
}

// faults summarizes the trials by kind, in the order of the scenario.
func (k *Kind) faults(a *experiment.Arm) []result.FaultSummary {
	var summaries []result.FaultSummary
	for _, plan := range a.Scenario.Faults {
		if slices.ContainsFunc(summaries, func(f result.FaultSummary) bool { return f.Kind == plan.Kind }) {
			continue
		}

		own := slices.DeleteFunc(slices.Clone(a.Trials), func(t result.Trial) bool { return t.Kind != plan.Kind })
		byPhase := map[string][]float64{}
		for _, t := range own {
			for name, ms := range t.PhasesMs() {
				byPhase[name] = append(byPhase[name], ms)
			}
		}

		f := result.FaultSummary{Kind: plan.Kind, PhasesMs: map[string]result.Quantiles{}}
		setQuantiles(&f, own)
		f.Trials = f.OutageMs.N
		f.OutageLowMs, f.ReadOutageLowMs = observe.LowerBounds(own, f.Kind)
		for _, name := range result.PhaseNames() {
			f.PhasesMs[name] = observe.QuantilesOf(byPhase[name])
		}

		for _, t := range a.Trials {
			f.Censor(t)
		}
		setUndisturbed(&f, own)

		var under []observe.Period
		for _, u := range *k.under[a] {
			if u.Kind == plan.Kind {
				under = append(under, u.Period)
			}
		}
		if len(under) > 0 {
			f.Under = observe.Pool(under...).Sums()
			f.UnderStagesUs = observe.StageQuantiles(a.Stages, a.Followers, plan.Kind)
		}
		summaries = append(summaries, f)
	}

	return summaries
}

// setQuantiles sets the distribution of each metric of the trials in a summary.
func setQuantiles[S result.FaultSummary | result.UndisturbedTrials](summary *S, trials []result.Trial) {
	for _, field := range metric.Fault.Fields() {
		var values []float64
		for i := range trials {
			if v, ok := field.Value(&trials[i]); ok {
				values = append(values, v)
			}
		}
		if q, ok := field.Pointer(summary).(*result.Quantiles); ok {
			*q = observe.QuantilesOf(values)
		}
	}
}

// setUndisturbed records in f how the host disturbed its trials.
func setUndisturbed(f *result.FaultSummary, trials []result.Trial) {
	undisturbed := slices.DeleteFunc(slices.Clone(trials), func(t result.Trial) bool { return t.DisturbedMs > 0 })
	disturbed := len(trials) - len(undisturbed)
	f.Disturbed = 4*disturbed > len(trials)

	if disturbed > 0 && f.NoFailover == nil && float64(len(undisturbed)) >= finding.UndisturbedMin*float64(len(trials)) {
		f.Undisturbed = &result.UndisturbedTrials{}
		setQuantiles(f.Undisturbed, undisturbed)
		f.Undisturbed.OutageLowMs, f.Undisturbed.ReadOutageLowMs = observe.LowerBounds(undisturbed, f.Kind)
	}
}
