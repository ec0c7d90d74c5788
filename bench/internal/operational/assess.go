package operational

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/raft/replica"
)

// covers reports whether t falls within the operational scenario, excluding bulk-load (backlog) steps. It is false if c
// is nil.
func (c *record) covers(t time.Duration) bool {
	if c == nil || len(c.segments) == 0 || t < c.segments[0].from || t >= c.end {
		return false
	}
	// A backlog step only prepares data, so only a sample of the client operations during it is stored.
	return !slices.ContainsFunc(c.steps, func(s stepRecord) bool {
		return s.kind == stepBacklog && t >= s.from && t < s.end
	})
}

// Record summarizes the operational scenario of a run, and reports findings that invalidate it.
func (r *courseRun) Record(m *run.Measurement, a *experiment.Arm) (notes run.Notes) {
	c := r.course
	if c == nil {
		return notes
	}

	o := observe.NewRecords(m.Ops, m.Events, r.Baseline).Around(c.segments[0].from, m.To)
	gaps := leaderless(o, m.Actions, c.segments[0].from, c.end)
	course := result.Course{
		Kind:       c.kind,
		Run:        r.Number,
		FromUs:     a.Clock.Us(c.segments[0].from),
		ToUs:       a.Clock.Us(c.end),
		Marks:      []result.Mark{},
		Leaderless: []result.Gap{},
		Steps:      []result.Step{},
	}

	for _, s := range c.segments {
		segment, findings := segmentOf(o, s, a.Clock, m.Host)
		course.Segments = append(course.Segments, segment)
		at := finding.Values{finding.At: "segment " + s.name}
		notes.Findings = append(notes.Findings, observe.In(r.Number, at, findings...)...)
	}

	slices.SortStableFunc(course.Segments, func(x, y result.Segment) int { return cmp.Compare(x.FromUs, y.FromUs) })
	for _, s := range c.steps {
		course.Steps = append(course.Steps, stepOf(o, s, gaps, a.Clock))
	}

	for _, g := range gaps {
		course.Leaderless = append(course.Leaderless, result.Gap{FromUs: a.Clock.Us(g.From), ToUs: a.Clock.Us(g.To)})
	}
	course.Members = memberships(o, c.segments[0].from, c.end, a.Clock)
	course.Marks = append(course.Marks, marksOf(o, c, a.Clock)...)

	if c.catchUp != nil {
		course.CatchUp = catchUpOf(o, c.catchUp, c.end, a.Clock)
		r.judgeCatchUp(&notes, course.CatchUp)
	}
	if c.kind == scenario.CourseRestart {
		course.Restarts = c.restartResults(a.Clock)
		r.judgeRestarts(&notes, course.Restarts)
	}

	courses := r.kind.courses[a]
	*courses = append(*courses, course)
	return notes
}

// segmentOf summarizes a segment. A control segment, in which no step runs, must meet the validity conditions of a
// steady phase. Other segments may fall short of the offered rate, but the load generator must not be the cause of
// their latency.
func segmentOf(
	o observe.Observations, s segmentRecord, arm observe.Clock, host *hostwatch.Meter,
) (result.Segment, []result.Finding) {
	stats := o.Ops.Stats(s.from, s.to)
	gap := o.Outage(s.from, s.to)
	segment := result.Segment{
		Name:            s.name,
		Control:         s.control,
		FromUs:          arm.Us(s.from),
		ToUs:            arm.Us(s.to),
		OfferedPerS:     stats.OfferedPerS,
		AchievedPerS:    stats.AchievedPerS,
		ResponseUs:      result.Quantiles(stats.ResponseUs),
		ReadResponseUs:  result.Quantiles(stats.ReadResponseUs),
		WriteResponseUs: result.Quantiles(stats.WriteResponseUs),
		GapMs:           observe.Milliseconds(gap.To - gap.From),
		OK:              stats.OK,
		Failed:          stats.Failed,
		Unknown:         stats.Unknown,
		Shed:            stats.Shed,
	}

	if s.name == segmentBefore {
		return segment, nil // already checked as the steady phase
	}
	if !s.control {
		return segment, observe.During(stats, host)
	}
	return segment, host.Check(stats)
}

func stepOf(o observe.Observations, s stepRecord, gaps []observe.Gap, arm observe.Clock) result.Step {
	end := s.end
	if end == observe.Never {
		end = max(s.from, s.to)
	}

	outage := o.Outage(s.from, end)
	byOutcome, debt := o.Tally(s.from, s.from, end)
	stats := o.Ops.Stats(s.from, end)
	step := result.Step{
		Kind:            s.kind,
		Name:            s.name,
		Nodes:           s.nodes,
		FromUs:          arm.Us(s.from),
		DoneUs:          arm.Us(s.to),
		EndUs:           arm.Us(end),
		ResponseUs:      result.Quantiles(stats.ResponseUs),
		ReadResponseUs:  result.Quantiles(stats.ReadResponseUs),
		WriteResponseUs: result.Quantiles(stats.WriteResponseUs),
		OutageMs:        observe.Milliseconds(outage.To - outage.From),
		OutageIdleMs:    observe.Milliseconds(o.Idle(outage, s.from, end)),
		LatencyDebtOpS:  debt,
		NotOK:           byOutcome[loadgen.Failed] + byOutcome[loadgen.Unknown] + byOutcome[loadgen.Shed],
	}

	for _, g := range gaps {
		if from, to := max(g.From, s.from), min(g.To, end); to > from {
			step.LeaderlessMs += observe.Milliseconds(to - from)
		}
	}
	return step
}

// leaderless returns the intervals of [from, to] in which no leader could commit. Such an interval starts when the
// leader steps down, starts a leadership transfer, or is stopped by the benchmark. No interval starts if a new leader
// has already committed in a later term.
func leaderless(o observe.Observations, actions []observe.Action, from, to time.Duration) []observe.Gap {
	type change struct {
		at     time.Duration
		node   uint64
		begins bool
	}

	var changes []change
	for i := range o.Events {
		e := &o.Events[i]
		switch e.Event.Kind {
		case replica.EventTermCommitted:
			changes = append(changes, change{e.At, e.Node, true})
		case replica.EventFollower, replica.EventTransfer:
			changes = append(changes, change{e.At, e.Node, false})
		default: // irrelevant to leadership
		}
	}

	for _, a := range actions {
		if a.Kind == result.EventKill || a.Kind == result.EventStop {
			changes = append(changes, change{a.At, a.Node, false})
		}
	}

	slices.SortStableFunc(changes, func(x, y change) int { return cmp.Compare(x.at, y.at) })
	leader := uint64(0)
	since := observe.Never
	var gaps []observe.Gap
	for _, c := range changes {
		switch {
		case c.begins:
			if leader == 0 && since != observe.Never && c.at >= from && since <= to {
				gaps = append(gaps, observe.Gap{From: since, To: c.at})
			}
			leader = c.node
			since = observe.Never
		case c.node == leader && leader != 0:
			leader = 0
			since = c.at
		}
	}

	if leader == 0 && since != observe.Never && since <= to {
		gaps = append(gaps, observe.Gap{From: since, To: to, Open: true})
	}
	return gaps
}

// memberships returns each configuration with the time at which it first took effect on any node.
func memberships(o observe.Observations, from, to time.Duration, arm observe.Clock) []result.Mark {
	var marks []result.Mark
	latest := uint64(0) // index of the newest configuration seen
	for i := range o.Events {
		e := &o.Events[i]
		if e.Event.Kind != replica.EventConfig || e.Members == "" || e.At > to {
			continue
		}
		index := uint64(e.Event.ConfigurationIndex)
		if len(marks) > 0 && index <= latest {
			continue
		}
		latest = index
		marks = append(marks, result.Mark{AtUs: arm.Us(max(e.At, from)), Kind: "members", Text: e.Members})
	}

	return marks
}

// marksOf returns the annotations for a chart: the steps and the related node events.
func marksOf(o observe.Observations, c *record, arm observe.Clock) []result.Mark {
	var marks []result.Mark
	add := func(at time.Duration, kind, format string, args ...any) {
		if at != observe.Never {
			marks = append(marks, result.Mark{AtUs: arm.Us(at), Kind: kind, Text: fmt.Sprintf(format, args...)})
		}
	}

	for _, s := range c.steps {
		switch s.kind {
		case stepCatchUp:
			add(s.to, "caught-up", "%s", s.name)
		case stepReturn:
			add(s.from, s.kind, "%s", s.name)
			add(s.to, "caught-up", "%s caught up", nodeList(s.nodes))
		case stepStop:
			add(s.to, s.kind, "%s", s.name)
		default:
			add(s.from, s.kind, "%s", s.name)
		}
	}

	first := c.segments[0].from
	joint := false
	index := replica.Event{}.ConfigurationIndex
	for i := range o.Events {
		e := &o.Events[i]
		if e.At < first || e.At > c.end {
			continue
		}

		switch e.Event.Kind {
		case replica.EventConfig:
			is := result.IsJoint(e.Members)
			if e.Event.ConfigurationIndex > index && is != joint {
				joint = is
				kind := "joint"
				text := "joint"
				if !is {
					kind = "left-joint"
					text = "joint left"
				}
				add(e.At, kind, "%s", text)
			}
			index = max(index, e.Event.ConfigurationIndex)
		case replica.EventTransfer:
			add(e.At, "transfer", "%d hands over to %d", e.Node, uint64(e.Event.Peer))
		case replica.EventTermCommitted:
			add(e.At, "leader", "%d leads", e.Node)
		case replica.EventSnapshotInstalled:
			add(e.At, "installed", "%d installed a snapshot", e.Node)
		default: // unrelated to any step
		}
	}

	slices.SortStableFunc(marks, func(x, y result.Mark) int { return cmp.Compare(x.AtUs, y.AtUs) })
	return marks
}

func catchUpOf(o observe.Observations, c *catchUpRecord, end time.Duration, arm observe.Clock) *result.CatchUp {
	u := &result.CatchUp{
		Node:           c.node,
		Behind:         int64(c.commitAtReturn) - int64(c.appliedAtStop),
		AppliedAtStop:  c.appliedAtStop,
		CommitAtReturn: c.commitAtReturn,
		LogFirst:       c.logFirst,
		BacklogS:       (c.backlog.to - c.backlog.from).Seconds(),
		StartUs:        arm.Us(c.start),
		AnswersUs:      arm.Us(c.answers),
		InstalledUs:    -1,
		CaughtUpUs:     arm.Us(c.caughtUp),
		SnapshotBytes:  int64(c.snapshotBytes),
	}
	if u.BacklogS > 0 {
		u.BacklogPerS = float64(c.backlog.acked) / u.BacklogS
	}

	for i := range o.Events {
		e := &o.Events[i]
		if e.Event.Kind == replica.EventSnapshotInstalled && e.Node == c.node && e.At >= c.start && e.At <= end {
			u.Snapshots++
			if u.InstalledUs < 0 {
				u.InstalledUs = arm.Us(e.At)
				u.SnapshotIndex = e.Snapshot
			}
		}
	}

	return u
}

// judgeCatchUp checks that the follower caught up, and that it did so from a snapshot.
func (r *courseRun) judgeCatchUp(notes *run.Notes, u *result.CatchUp) {
	if u.CaughtUpUs < 0 {
		notes.Report(finding.CatchUpIncomplete, r.Number, nil)
	}
	if want := int64(r.Scenario.Course.Backlog.Entries); u.Behind < want {
		notes.Report(finding.BacklogShort, r.Number, finding.Values{"entries": u.Behind, "expected": want})
	}
	if u.LogFirst < u.AppliedAtStop {
		notes.Report(finding.SnapshotNotNeeded, r.Number, finding.Values{"applied": u.AppliedAtStop, "first": u.LogFirst})
	}
	if u.Snapshots == 0 {
		notes.Report(finding.SnapshotNotInstalled, r.Number, nil)
	}
}
