package longrun

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/series"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// arm is an arm that has intervals.
type arm struct {
	*model.Arm
	intervals []series.Interval
	trends    series.Trends // of the longest run
}

// Add adds the section on long runs to a report, if the result has any.
func Add(s *model.Study, c *layout.Chapter) error {
	all, err := series.Read(s.Stored().Result) // the file refers to the arms by position
	if err != nil {
		return err
	}

	var arms []arm
	leads := s.Manifest.Interrupted
	for i, intervals := range all {
		a := s.Stored().Arms[i]
		if len(intervals) == 0 || !slices.Contains(s.Arms, a) {
			continue
		}
		longest := slices.MaxFunc(series.Runs(intervals), func(a, b []series.Interval) int { return len(a) - len(b) })
		arms = append(arms, arm{a, intervals, series.TrendsOf(longest, .5, .99)})
		leads = leads || series.Merge(longest).Us >= (series.LongRun-time.Second).Microseconds()
	}

	if len(arms) == 0 {
		return nil
	}

	section := page.Section{ID: "over-time", Title: "Over time"}
	charts, whole := []page.Block{latencyFigure(arms), resourceFigure(arms)}, wholeTable(arms)
	if leads {
		c.Tables = append([]*table.Table{whole}, c.Tables...)
		at := min(len(c.Charts), len(s.Arms)-1, 1) // after the chart that compares the arms
		c.Charts = slices.Insert(c.Charts, at, charts...)
		charts = nil
		if len(s.Arms) == 1 {
			c.Lead = slices.Insert(c.Lead, 0, arms[0].summary())
		} else {
			c.Caveats = append(c.Caveats, caveats(arms)...)
		}
	} else {
		charts = append(layout.Tables(whole), charts...)
	}

	section.Blocks = append(charts, layout.Tables(trendTable(arms), worstTable(arms, false), worstTable(arms, true))...)
	if leads {
		c.Sections = slices.Insert(c.Sections, 0, section)
	} else {
		c.Sections = append(c.Sections, section)
	}
	return nil
}

// summary describes the whole time under load, and its trends.
func (a arm) summary() string {
	t := series.Merge(a.intervals)
	faults := ""
	if slices.ContainsFunc(a.intervals, func(i series.Interval) bool { return i.Faulty() }) {
		faults = " including the faults"
	}
	text := ""
	if p99 := t.Quantile(.99); p99 < math.Inf(1) {
		text = fmt.Sprintf("Over %s%s, p99 was %s and the slowest operation took %s. ", model.Length(t.Us), faults,
			format.Duration(p99), format.Duration(float64(t.SlowestUs)))
	}
	return text + a.unacknowledged() + trendSentence(a.trends)
}

// caveats names the arms that had unacknowledged operations or a trend of latency. A comparison of arms shows neither.
func caveats(arms []arm) (all layout.Caveats) {
	for _, a := range arms {
		all = append(all, layout.CaveatsOf(layout.RankFailure, strings.TrimSpace(a.unacknowledged())).In(a.Label)...)
		if slices.ContainsFunc(latencyTrends(a.trends), func(t namedTrend) bool { return t.Direction != 0 }) {
			all = append(all, layout.CaveatsOf(layout.RankSkew, trendSentence(a.trends)).In(a.Label)...)
		}
	}
	return all
}

// unacknowledged returns a sentence that counts the unsuccessful operations, or "". Only trials record their kinds.
func (a arm) unacknowledged() string {
	notOK := series.Merge(a.intervals).NotOK
	if notOK == 0 {
		return ""
	}

	var unknown int64
	for _, trials := range a.Trials {
		for i := range trials {
			unknown += trials[i].Unknown
		}
	}

	outcome := "were not acknowledged"
	if unknown == notOK {
		outcome = "had an unknown outcome during the faults"
	}
	return fmt.Sprintf("%s of the operations %s. ", format.Grouped(notOK), outcome)
}

// wholeTable summarizes all intervals of each arm.
func wholeTable(arms []arm) *table.Table {
	t := format.Table("Response time over the whole load. It includes the faults, and excludes the warm-up. "+
		"Unsuccessful operations rank above all others.", 1,
		"arm", "time", "acknowledged", "not ok", "p50", "p99", "p99.9", "p99.99", "slowest")
	for _, a := range arms {
		all := series.Merge(a.intervals)
		row := []table.Cell{table.Of(a.Label), table.Of(model.Length(all.Us)), format.Count(all.OK), format.Bad(all.NotOK)}
		for _, q := range []float64{.5, .99, .999, .9999} {
			row = append(row, quantileCell(all, q))
		}
		t.Rows = append(t.Rows, append(row, format.Exact(float64(all.SlowestUs), "µs", format.Duration)))
	}
	return t
}

func quantileCell(t series.Total, q float64) table.Cell {
	switch us := t.Quantile(q); {
	case math.IsNaN(us):
		return format.TooFew(int(t.OK+t.NotOK), q)
	case math.IsInf(us, 1):
		return format.Absent("not ok")
	default:
		return format.Exact(us, "µs", format.Duration)
	}
}

// clock formats a time since the start as h:mm:ss.
func clock(us int64) string {
	s := us / 1e6
	return fmt.Sprintf("%d:%02d:%02d", s/3600, s/60%60, s%60)
}
