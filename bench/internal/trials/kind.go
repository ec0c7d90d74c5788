package trials

import (
	"cmp"
	"context"
	"slices"
	"sort"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/result"
)

// aroundFault is the period before a fault in which all operations are stored, rather than a sample.
const aroundFault = time.Second

// Kind implements the experiment that injects faults repeatedly and measures their effect on clients.
type Kind struct {
	*run.Clusters
	under map[*experiment.Arm]*[]underFault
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
	// steadyTrip is the longest time that a write spent on emulated links under the leader of the steady phase.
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

	for i := range r.records { // KeepsAllOps needs the run's clock too
		r.records[i].omitWait(m.Waited(r.records[i].command))
	}

	actions := slices.Clone(m.Actions)
	records := observe.NewRecords(m.Ops, m.Events, r.Baseline)
	for _, t := range r.records {
		o := records.Against(cmp.Or(t.baseline, r.Baseline)).Around(t.from, t.end)
		t.number = r.nextNumber(a.Trials, t.kind)
		if onset := t.onset(o); onset < t.inject {
			for i := range actions {
				if actions[i].At == t.inject {
					actions[i].At = onset
				}
			}
			t.inject = onset
		}

		row, odd := assess(o, t, a.Clock)
		out := t.effects(o).outage
		from, to := out.From+t.waited, out.To+t.waited
		disturbed := m.InterferenceBetween(from, to).Foreign.Within(from, to)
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

// nextNumber returns the number of an arm's next trial of a kind. Paired trials have the same number, so in paired
// rounds, the trials that an earlier run has skipped leave a gap.
func (r *trials) nextNumber(earlier []result.Trial, kind string) int {
	var last result.Trial
	for i := range earlier {
		if earlier[i].Kind == kind {
			last = earlier[i]
		}
	}
	if !r.Paired || last.Run == r.Number {
		return last.Trial + 1
	}

	perRun := 0
	for _, plan := range r.Scenario.Faults {
		if plan.Kind == kind {
			perRun += plan.Trials
		}
	}
	return (last.Trial+perRun-1)/perRun*perRun + 1
}
