package operational

import (
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/plot"
)

// Kinds of operational scenarios.
const (
	courseMembers  = "members"
	courseSnapshot = "snapshot-catch-up"
	courseRestart  = "restart-time"
)

// Widths of the chart's time bins, in microseconds. The median and the maximum use the narrowest bins that their
// samples allow. The p99 bins are widened until they hold enough operations for a p99.
const (
	courseSlowWidth = 50_000
	courseMidWidth  = 200_000
)

// courses holds the operational scenarios of a result, by arm.
type courses struct {
	*model.Study
	arms []*courseArm
}

// courseArm is an arm with the runs of its scenario.
type courseArm struct {
	*model.Arm
	courses []*courseRun
}

// Is reports whether the result has an operational scenario.
func Is(s *model.Study) bool {
	return slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return len(a.Courses) > 0 })
}

func newCourses(s *model.Study) *courses {
	all := &courses{Study: s}
	for _, a := range s.Arms {
		arm := &courseArm{Arm: a}
		for i := range a.Courses {
			arm.courses = append(arm.courses, newCourseRun(arm, &a.Courses[i]))
		}
		all.arms = append(all.arms, arm)
	}
	return all
}

func (s *courses) take(a *model.Arm, op *result.OpRow, response float64) {
	for _, of := range s.arms {
		if of.Arm != a {
			continue
		}
		for _, c := range of.courses {
			c.add(op, response)
		}
	}
}

// courseRun is one run of an operational scenario, with its operations.
type courseRun struct {
	*result.Course
	arm       *courseArm
	midWidth  int64
	tailWidth int64
	mids      []stats.Weighted
	tails     []stats.Weighted
	slowest   []plot.SlowOperation
	segments  map[string]*model.Latencies
	zoom      *zoom // nil unless a follower is restarted to catch up
}

// zoom holds the operations around the restart of a follower, for a magnified panel.
type zoom struct {
	from, to int64
	mids     []stats.Weighted
	slowest  []plot.SlowOperation
}

// Margins and bin widths of the magnified panel, in microseconds.
const (
	zoomBefore    = 1_500_000
	zoomAfter     = 2_500_000
	zoomMidWidth  = 50_000
	zoomSlowWidth = 10_000
)

func newZoom(u *result.CatchUp, end int64) *zoom {
	z := &zoom{from: u.StartUs - zoomBefore, to: min(max(u.CaughtUpUs, u.StartUs)+zoomAfter, end)}
	z.mids = make([]stats.Weighted, (z.to-z.from)/zoomMidWidth+1)
	z.slowest = make([]plot.SlowOperation, (z.to-z.from)/zoomSlowWidth+1)
	return z
}

func (z *zoom) add(op *result.OpRow, response float64) {
	at := op.IntendedUs - z.from
	if at < 0 || op.IntendedUs >= z.to {
		return
	}
	z.mids[at/zoomMidWidth].Add(response, float64(op.SampledOneIn))
	slowest(&z.slowest[at/zoomSlowWidth], op, at)
}

// slowest replaces the kept operation with op if op is slower. An unsuccessful operation counts as slower than any
// successful one.
func slowest(kept *plot.SlowOperation, op *result.OpRow, at int64) {
	now := plot.SlowOperation{AtS: float64(at) / 1e6, Us: model.Waited(op)}
	if op.Outcome != "ok" {
		now.Us = max(1, model.GaveUp(op))
		now.NotOK = true
	}
	if (now.NotOK && !kept.NotOK) || (now.NotOK == kept.NotOK && now.Us > kept.Us) {
		*kept = now
	}
}

// picture returns the chart data of the magnified panel.
func (z *zoom) picture(c *courseRun) *plot.CourseRun {
	u := c.CatchUp
	since := func(us int64) float64 { return float64(us-z.from) / 1e6 }
	r := &plot.CourseRun{
		Label:      fmt.Sprintf("The return of node %d, in seconds after the start command", u.Node),
		LengthS:    since(z.to),
		OriginS:    since(u.StartUs),
		MidWidthS:  zoomMidWidth / 1e6,
		SlowWidthS: zoomSlowWidth / 1e6,
		Slowest:    observed(z.slowest),
	}

	for i := range z.mids {
		r.P50Us = append(r.P50Us, quantileOr(&z.mids[i], .5))
	}
	for _, m := range []struct {
		at    int64
		text  string
		order bool
	}{
		{u.StartUs, fmt.Sprintf("start follower %d", u.Node), true}, {u.AnswersUs, "ports open", false},
		{u.InstalledUs, "snapshot installed", false}, {u.CaughtUpUs, "caught up", false},
	} {
		if m.at >= z.from && m.at < z.to {
			r.Marks = append(r.Marks, plot.CourseMark{AtS: since(m.at), Text: m.text, Order: m.order})
		}
	}

	return r
}

// observed drops the empty time bins.
func observed(columns []plot.SlowOperation) []plot.SlowOperation {
	return slices.DeleteFunc(slices.Clone(columns), func(o plot.SlowOperation) bool { return o.Us <= 0 })
}

func newCourseRun(a *courseArm, c *result.Course) *courseRun {
	s := &courseRun{Course: c, arm: a, midWidth: courseMidWidth, segments: map[string]*model.Latencies{}}
	perS := 0.0
	for i := range c.Segments {
		s.segments[c.Segments[i].Name] = &model.Latencies{}
		if i == 0 {
			perS = c.Segments[i].OfferedPerS
		}
	}

	s.tailWidth = s.midWidth
	for perS > 0 && perS*float64(s.tailWidth)/1e6 < 1.1*float64(stats.MinSample(.99)) && s.tailWidth < c.ToUs-c.FromUs {
		s.tailWidth += courseMidWidth
	}

	if u := c.CatchUp; u != nil && u.StartUs >= 0 {
		s.zoom = newZoom(u, c.ToUs)
	}

	length := c.ToUs - c.FromUs
	s.mids = make([]stats.Weighted, length/s.midWidth+1)
	s.tails = make([]stats.Weighted, length/s.tailWidth+1)
	s.slowest = make([]plot.SlowOperation, length/courseSlowWidth+1)
	return s
}

// add records an operation if its intended start falls within the run.
func (c *courseRun) add(op *result.OpRow, response float64) {
	at := op.IntendedUs - c.FromUs
	if at < 0 || op.IntendedUs >= c.ToUs {
		return
	}
	if c.zoom != nil {
		c.zoom.add(op, response)
	}

	weight := float64(op.SampledOneIn)
	c.mids[at/c.midWidth].Add(response, weight)
	c.tails[at/c.tailWidth].Add(response, weight)
	slowest(&c.slowest[at/courseSlowWidth], op, at)
	for i := range c.Segments {
		if g := &c.Segments[i]; op.IntendedUs >= g.FromUs && op.IntendedUs < g.ToUs {
			c.segments[g.Name].Add(op, response)
		}
	}
}

// runs returns all runs of all arms.
func (s *courses) runs() []*courseRun {
	var all []*courseRun
	for _, a := range s.arms {
		all = append(all, a.courses...)
	}
	return all
}

func (c *courseRun) label() string {
	if len(c.arm.courses) == 1 {
		return c.arm.Label
	}
	return fmt.Sprintf("%s, run %d", c.arm.Label, c.Run)
}

// segment returns the named segment, or nil.
func (c *courseRun) segment(name string) *result.Segment {
	for i := range c.Segments {
		if c.Segments[i].Name == name {
			return &c.Segments[i]
		}
	}
	return nil
}

// since converts a timestamp in microseconds to seconds since the start of the run.
func (c *courseRun) since(us int64) float64 { return float64(us-c.FromUs) / 1e6 }

// picture returns the chart data of the run.
func (c *courseRun) picture(s *courses) plot.CourseRun {
	r := plot.CourseRun{
		Label:      c.label(),
		LengthS:    c.since(c.ToUs),
		MidWidthS:  float64(c.midWidth) / 1e6,
		TailWidthS: float64(c.tailWidth) / 1e6,
		SlowWidthS: courseSlowWidth / 1e6,
		Cut:        c.cut(),
	}

	for i := range c.mids {
		r.P50Us = append(r.P50Us, quantileOr(&c.mids[i], .5))
	}
	for i := range c.tails {
		r.P99Us = append(r.P99Us, quantileOr(&c.tails[i], .99))
	}

	r.Slowest = observed(c.slowest)
	if c.zoom != nil {
		r.Zoom = c.zoom.picture(c)
	}

	for _, g := range c.Segments {
		r.Segments = append(r.Segments, plot.NamedSpan{
			Name:  g.Name,
			Plain: g.Control,
			FromS: c.since(g.FromUs), ToS: c.since(g.ToUs),
		})
	}

	if before := c.segment("before"); before != nil && before.ResponseUs.P99 != nil {
		r.BaseP99Us = *before.ResponseUs.P99
	}

	for _, m := range c.Marks {
		if at := c.since(m.AtUs); r.Cut != nil && at > r.Cut.FromS && at < r.Cut.ToS && !isCommand(m.Kind) {
			continue
		}
		r.Marks = append(r.Marks, plot.CourseMark{AtS: c.since(m.AtUs), Text: m.Text, Order: isCommand(m.Kind)})
	}

	for _, lane := range s.Lanes(c.arm.Arm) {
		lane.FromS = max(0, lane.FromS-float64(c.FromUs)/1e6)
		lane.ToS = min(r.LengthS, lane.ToS-float64(c.FromUs)/1e6)
		if lane.ToS > lane.FromS {
			r.Leaders = append(r.Leaders, lane)
		}
	}

	r.Members = c.memberSpans()
	return r
}

// isCommand reports whether a mark is a command issued by the benchmark, as opposed to a node event.
func isCommand(kind string) bool {
	switch kind {
	case "joint", "left-joint", "transfer", "leader", "caught-up", "installed":
		return false
	default:
		return true
	}
}

// cut returns the period that the chart omits: the step that builds up the log backlog, and the pause after it.
func (c *courseRun) cut() *plot.NamedSpan {
	for i := range c.Steps {
		if c.Steps[i].Kind != "backlog" {
			continue
		}
		down := c.segment("down")
		if down == nil || c.CatchUp == nil {
			return nil
		}
		return &plot.NamedSpan{
			Name:  fmt.Sprintf("%s entries in %.0f s", format.Millions(c.CatchUp.Behind), c.CatchUp.BacklogS),
			FromS: c.since(c.Steps[i].FromUs), ToS: c.since(down.FromUs),
		}
	}
	return nil
}

func (c *courseRun) memberSpans() []plot.NamedSpan {
	var spans []plot.NamedSpan
	for i, m := range c.Members {
		end := c.ToUs
		if i+1 < len(c.Members) {
			end = c.Members[i+1].AtUs
		}
		if end <= c.FromUs {
			continue
		}
		spans = append(spans, plot.NamedSpan{
			Name:  m.Text,
			Plain: !result.IsJoint(m.Text),
			FromS: c.since(max(m.AtUs, c.FromUs)), ToS: c.since(end),
		})
	}

	return spans
}

// quantileOr returns a quantile, or NaN if the sample is too small or the operation at that quantile did not succeed.
func quantileOr(w *stats.Weighted, q float64) float64 {
	if w.Len() < stats.MinSample(q) {
		return math.NaN()
	}
	if us := w.Quantiles([]float64{q})[0]; !math.IsInf(us, 1) {
		return us
	}
	return math.NaN()
}
