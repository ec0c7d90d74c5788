package steady

import (
	"maps"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// timelineArms merges each arm's timeline bins into chart columns of equal width. The number of columns is
// approximately limited by the parameter named most.
func timelineArms(s *model.Study, most float64) []plot.TimelineArm {
	longest := int64(0)
	for _, a := range s.Arms {
		if n := len(a.Bins); n > 0 {
			longest = max(longest, a.Bins[n-1].StartUs+a.Bins[n-1].WidthUs)
		}
	}

	var arms []plot.TimelineArm
	for _, a := range s.Arms {
		if len(a.Bins) == 0 {
			continue
		}
		perColumn := max(1, int(math.Ceil(float64(longest)/float64(widestBinUs(a))/most)))
		arms = append(arms, plot.TimelineArm{
			Label:        a.Label,
			Points:       columns(withoutPreload(a), perColumn),
			Faults:       faultMarks(a),
			Steady:       seconds(a.Calm),
			Lanes:        s.Lanes(a),
			MaintenanceS: maintenanceMarks(s, a),
		})
	}

	return arms
}

func inPreload(b result.TimelineBin) bool { return b.Phase == "preload" }

// withoutPreload returns a copy of a whose timeline has a gap in place of each preload, which is not measured.
func withoutPreload(a *model.Arm) *model.Arm {
	own := *a
	own.Bins = slices.DeleteFunc(slices.Clone(a.Bins), inPreload)
	return &own
}

// preloadNote returns the sentence that explains those gaps, with a leading space, or "" if there are none.
func preloadNote(s *model.Study) string {
	if slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return slices.ContainsFunc(a.Bins, inPreload) }) {
		return " The preload before the warm-up is left blank."
	}
	return ""
}

func maintenanceMarks(s *model.Study, a *model.Arm) (marks []float64) {
	for _, e := range s.Events {
		if e.Arm == a.Name && e.Kind == result.EventMaintenance {
			marks = append(marks, float64(e.TimeUs)/1e6)
		}
	}
	return marks
}

func seconds(windows []model.Window) []plot.Span {
	var spans []plot.Span
	for _, w := range windows {
		spans = append(spans, plot.Span{FromS: float64(w.From) / 1e6, ToS: float64(w.To) / 1e6})
	}
	return spans
}

// widestBinUs returns the width of the bins outside faults. A long run has narrower bins around each fault.
func widestBinUs(a *model.Arm) (us int64) {
	for i := range a.Bins {
		us = max(us, a.Bins[i].WidthUs)
	}
	return us
}

// columns merges consecutive bins into chart columns that are as wide as perColumn of the widest bins. It inserts an
// empty column where the timeline has a gap.
func columns(a *model.Arm, perColumn int) []plot.TimelinePoint {
	var points []plot.TimelinePoint
	follows := func(i int) bool { return i > 0 && a.Bins[i].StartUs == a.Bins[i-1].StartUs+a.Bins[i-1].WidthUs }
	width := int64(perColumn) * widestBinUs(a)
	end := int64(0)
	for i := 0; i < len(a.Bins); {
		if !follows(i) {
			end = a.Bins[i].StartUs
		}

		end += width
		j := i + 1
		for j < len(a.Bins) && a.Bins[j].StartUs < end && follows(j) {
			j++
		}

		if n := len(points); n > 0 && !follows(i) {
			from := points[n-1].StartS + points[n-1].WidthS
			points = append(points, plot.TimelinePoint{
				StartS:    from,
				WidthS:    float64(a.Bins[i].StartUs)/1e6 - from,
				MidUs:     math.NaN(),
				HighUs:    math.NaN(),
				OfferedPS: math.NaN(),
				OKPS:      math.NaN(),
				NotOKPS:   math.NaN(),
			})
		}

		points = append(points, column(a, i, j))
		i = j
	}

	return points
}

func column(a *model.Arm, i, j int) plot.TimelinePoint {
	var offered, ok, notOK int64
	var warmup bool
	var mids, negated stats.Weighted // by width, so that the narrow bins of a fault do not dominate
	high := math.NaN()
	for _, b := range a.Bins[i:j] {
		offered += b.Offered
		ok += b.OK
		warmup = warmup || b.Phase == "warmup"
		notOK = notOK + b.Failed + b.Unknown + b.Shed
		if b.P50Us >= 0 {
			mids.Add(float64(max(1, b.P50Us)), float64(b.WidthUs))
			negated.Add(-float64(max(1, b.P50Us)), float64(b.WidthUs))
			if slowest := float64(max(1, b.MaxUs)); !(slowest <= high) {
				high = slowest
			}
		}
	}

	from := a.Bins[i].StartUs
	to := a.Bins[j-1].StartUs + a.Bins[j-1].WidthUs
	width := float64(to-from) / 1e6
	p := plot.TimelinePoint{
		StartS:    float64(from) / 1e6,
		WidthS:    width,
		MidUs:     math.NaN(),
		HighUs:    high,
		OfferedPS: float64(offered) / width,
		OKPS:      float64(ok) / width,
		NotOKPS:   float64(notOK) / width,
		Warmup:    warmup,
	}

	if half := []float64{.5}; mids.Len() > 0 { // the mean of the lower and the upper median
		p.MidUs = (mids.Quantiles(half)[0] - negated.Quantiles(half)[0]) / 2
	}
	return p
}

func faultMarks(a *model.Arm) []plot.TimelineFault {
	var marks []plot.TimelineFault
	trials := a.AllTrials()
	for _, kind := range slices.Sorted(maps.Keys(trials)) {
		for _, t := range trials[kind] {
			if t.InjectUs >= 0 {
				marks = append(marks, plot.TimelineFault{AtS: float64(t.InjectUs) / 1e6, Control: kind == faultkind.NoOp})
			}
		}
	}
	return marks
}

// The maximum number of columns of a static and of a zoomable timeline.
const (
	columnsMax     = 240
	zoomColumnsMax = 800
)

// LatencyTimeline plots the response time over the whole experiment, and shows which node was the leader.
func LatencyTimeline(s *model.Study) page.Block {
	return page.Figure{
		Figure: plot.LatencyTimeline("latency-timeline", timelineArms(s, columnsMax)),
		Caption: "Response time by completion time. The solid line is the median of the bins' p50, the pale line the " +
			"maximum. A gap is a period without acknowledgements. The strip shows the leader." + preloadNote(s),
	}
}

// MaximumTimeline plots the maximum response time over the whole experiment as a zoomable chart. Like the tables, it
// omits the warm-up.
func MaximumTimeline(s *model.Study) page.Block {
	arms := timelineArms(withoutWarmup(s), zoomColumnsMax)
	return page.Figure{
		Figure: plot.Slowest("slowest", "Maximum response time over the whole experiment", arms),
		Caption: "The slowest operation that completed in each interval after the warm-up; operations without a response " +
			"are not shown. A red mark is a fault. Drag to zoom in, and click to zoom out.",
	}
}

// withoutWarmup returns a copy of s whose timelines have no latencies in the warm-up.
func withoutWarmup(s *model.Study) *model.Study {
	measured := *s
	measured.Arms = nil
	for _, a := range s.Arms {
		own := *a
		own.Bins = slices.Clone(a.Bins)
		for i := range own.Bins {
			if own.Bins[i].Phase == "warmup" {
				own.Bins[i].P50Us = -1
			}
		}
		measured.Arms = append(measured.Arms, &own)
	}
	return &measured
}

// ThroughputTimeline draws the offered and the achieved throughput over the whole experiment.
func ThroughputTimeline(s *model.Study) page.Block {
	return page.Figure{
		Figure: plot.ThroughputTimeline("throughput-timeline", timelineArms(s, columnsMax)),
		Apart:  s.HasManyArms(),
		Caption: "Offered load (gray), acknowledged operations (color) and errors (red). A drop to zero is an outage, and " +
			"the spike after it is the backlog. Outages shorter than a column are not visible." + preloadNote(s),
	}
}
