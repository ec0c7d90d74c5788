package versus

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"al.essio.dev/pkg/shellescape"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/scenario/scenariodoc"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/setup"
)

// topic is a part of an overview, with the metrics by which it answers a question.
type topic struct {
	question, part string
	metrics        []string
}

func topics() []topic {
	return []topic{
		{overview.QuestionLatency, overview.Latency, []string{
			metric.CommitP50, metric.WriteResponseP50, metric.WriteResponseP99, metric.ReadResponseP50,
			metric.ResponseP50, metric.ResponseP99,
		}},
		{overview.QuestionThroughput, overview.Sustained, []string{metric.Throughput, metric.ServiceP99}},
		{overview.QuestionThroughput, overview.Throughput, []string{metric.Throughput}},
		{overview.QuestionThroughput, overview.Capacity, []string{metric.Throughput}},
		{overview.QuestionBatching, overview.Batching, []string{metric.Throughput, metric.ResponseP50}},
		{overview.QuestionLeader, overview.Regions, []string{metric.WriteResponseP50, metric.ResponseP50}},
		{overview.QuestionFailover, overview.Standard, []string{metric.Outage, metric.Errors}},
		{overview.QuestionFailover, overview.Loaded, []string{metric.Outage, metric.Errors}},
		{overview.QuestionRegionLoss, overview.RegionLoss, []string{metric.Outage, metric.Errors}},
	}
}

// of returns the topic's series of an arm. If reads and writes are divided, it omits their common response time.
func (t topic) of(arm *result.Arm, all []*result.Series) (kept []*result.Series) {
	divided := slices.ContainsFunc(all, func(s *result.Series) bool { return s.Metric == metric.WriteResponseP50 })
	for _, name := range t.metrics {
		for _, s := range all {
			common := s.Point == "" && (name == metric.ResponseP50 || name == metric.ResponseP99)
			ofTrials := name == metric.Errors && s.Thresholds == result.NamedThreshold
			if s.Metric == name && !(divided && common) && (!s.Supplement || ofTrials) {
				kept = append(kept, s)
			}
		}
	}

	if t.part == overview.Capacity && len(arm.Closed) > 0 {
		best := analysis.Key{Name: metric.Throughput, At: analysis.BestLevel}
		if level := find(kept, analysis.AtPeak(arm, metric.Throughput)); level != nil && find(kept, best) == nil {
			peak := *level // a single level is its own peak
			peak.Point = analysis.BestLevel
			kept = append(kept, &peak)
		}
		for _, added := range arm.Closed[len(analysis.ListedLevels(arm)):] {
			kept = slices.DeleteFunc(kept, func(s *result.Series) bool { return s.Point == analysis.ClosedPoint(added) })
		}
	}
	return kept
}

// shared returns the selection of the topic's metrics for two results. If their peaks can lie at different levels,
// the selection has the peak, and only those levels that both have.
func (t topic) shared(was, now *result.Result) selection {
	levels := func(r *result.Result) (all []string) {
		for i := range r.Summary.Arms {
			for _, level := range analysis.ListedLevels(&r.Summary.Arms[i]) {
				all = append(all, analysis.ClosedPoint(level))
			}
		}
		return format.Distinct(all...)
	}

	withPeak := t.part == overview.Capacity &&
		(analysis.HasLevels(was) || analysis.HasLevels(now) || !slices.Equal(levels(was), levels(now)))
	return func(arm *result.Arm, all []*result.Series) []*result.Series {
		return slices.DeleteFunc(t.of(arm, all), func(s *result.Series) bool {
			if s.Point == analysis.BestLevel {
				return !withPeak
			}
			return withPeak && (!slices.Contains(levels(was), s.Point) || !slices.Contains(levels(now), s.Point))
		})
	}
}

// label names a row of the topic within its question.
func (t topic) label(arm *result.Arm, k analysis.Key) string {
	name := overview.ArmName(arm)
	switch i, ok := overview.Combination(arm.Name); {
	case ok && strings.Count(arm.Name, "=") == 2:
		return overview.Combinations()[i] + map[bool]string{true: " ops/s", false: " p50"}[k.Name == metric.Throughput]
	case k.Name == metric.Errors:
		return t.label(arm, analysis.Key{Name: metric.Outage, At: k.At}) + ", errors"
	case t.part == overview.Loaded:
		return name + ", heavy load"
	case k.At == faultkind.LeaderPause:
		return name + ", paused leader"
	case t.part == overview.Sustained && k.Name == metric.Throughput:
		return name + ", sustained"
	case t.part == overview.Sustained:
		return name + ", its p99 service time"
	case t.part == overview.Capacity:
		for _, level := range arm.Closed {
			if len(arm.Closed) > 1 && analysis.ClosedPoint(level) == k.At {
				return name + ", " + format.Plural(level.Proposers, "client")
			}
		}
		return name + ", peak"
	case len(t.metrics) == 1 || k.Name == metric.Outage:
		return cmp.Or(name, k.Name)
	}

	name += " " + strings.NewReplacer("_response", "", ".", " ").Replace(k.Name)
	if rate, ok := strings.CutPrefix(k.At, "rate="); ok {
		name += " at " + rate
	}
	return name
}

// openPart returns the result of a part, or nil if the overview in dir does not have it. In an overview of an earlier
// release, the part standard also has the latency.
func (c *Comparison) openPart(dir, part string) (*result.Result, error) {
	x, err := overview.Read(dir)
	if err != nil {
		return nil, err
	}
	if part == overview.Latency && !slices.Contains(x.Listed(), part) {
		part = overview.Standard
	}
	path := x.Find(dir, part)
	if path == "" {
		return nil, nil
	}

	r, err := result.Open(filepath.Join(dir, path))
	if err == nil {
		c.overviews[r.Dir] = filepath.Base(dir)
	}
	return r, err
}

// CompareOverviews is like [Compare] for two directories of "raftmark bench overview". It compares the metrics that
// answer the overview's questions. floor is the directory of a repeat of base, or empty; it replaces Options.Floor.
func CompareOverviews(base, fresh, floor string, o Options) (*Comparison, error) {
	c := newComparison(filepath.Base(base), o)
	c.News = []string{filepath.Base(fresh)}
	c.dirs = []string{base, fresh}

	if err := c.noteMethod(base, fresh); err != nil {
		return nil, err
	}

	var changed []string
	for _, t := range topics() {
		was, errWas := c.openPart(base, t.part)
		now, errNow := c.openPart(fresh, t.part)
		var errFloor error
		c.options.Floor = nil
		if floor != "" {
			c.options.Floor, errFloor = c.openPart(floor, t.part)
		}
		if err := cmp.Or(errWas, errNow, errFloor); err != nil {
			return nil, err
		}

		if c.leaveOut(t, was, now) {
			for _, r := range []*result.Result{was, now, c.options.Floor} {
				if r != nil && r.Status() == result.StatusUnsafe {
					c.checkValidity(r)
				}
			}
			continue
		}

		if f := c.options.Floor; f != nil && (t.rateDiffers(f, was) || t.connsDiffer(f, was)) {
			c.options.Floor = nil
		}
		if t.part == overview.Latency {
			c.inTurns = inTurns(was, now)
		}

		if t.part == overview.Standard {
			was, now = c.sharedFailures(was, now)
			now = c.withoutAddedArms(t, was, now)
		}

		first := len(c.Rows)
		if err := c.addBase(was); err != nil {
			return nil, err
		}

		own, err := c.addNew(was, now, t.shared(was, now))
		if err != nil {
			return nil, err
		}

		changed = append(changed, c.separateMethod(t.part, own)...)
		for i := range c.Rows[first:] {
			r := &c.Rows[first+i]
			r.New, r.question, r.label = c.News[0], t.question, t.label(counterpart(now, now, r.Arm), r.Key)
		}
	}

	if c.headlineDiffers != "" { // the other throughputs alone must not pass a limit on the throughput
		c.unmatched = []unmatchedMetric{{&result.Series{Metric: metric.Throughput}, c.headlineDiffers}}
	}
	if len(c.Rows) == 0 && len(c.Notes) > 0 {
		return nil, errors.New("nothing to compare: " + c.Notes[0])
	}

	c.describeChanges(c.News[0], format.Distinct(changed...))
	return c.finish()
}

// inTurns returns the command that measures the difference between two overviews in turns, given their latency parts.
// It returns "" unless they differ in exactly one axis, or else in their build.
func inTurns(was, now *result.Result) string {
	if len(was.Summary.Arms) == 0 || len(now.Summary.Arms) == 0 {
		return ""
	}

	all := setupChanges(was, now, pair{base: &was.Summary.Arms[0], fresh: &now.Summary.Arms[0]}, setup.UnderTest)
	all = slices.DeleteFunc(all, func(c change) bool { return model.RoleOf(c.what) != model.UnderTest })
	builds := !slices.EqualFunc(model.Builds(&was.Manifest), model.Builds(&now.Manifest), func(a, b result.Build) bool {
		return a.Commit == b.Commit && !a.Dirty && !b.Dirty
	})
	if len(all) == 0 && builds && slices.Contains([]string{"process", "netns"}, now.Manifest.Environment.Placement) {
		return withAxis(now.Manifest.Command, "program", "BASE-EXECUTABLE,NEW-EXECUTABLE")
	}
	if len(all) != 1 || all[0].was == unset || all[0].now == unset {
		return ""
	}

	for _, axis := range scenariodoc.Axes() {
		if axis.Key == all[0].what && axis.Name == strings.TrimPrefix(axis.Key, "raft.") {
			return withAxis(now.Manifest.Command, axis.Name, all[0].was+","+all[0].now)
		}
	}
	return ""
}

// withAxis returns an overview's command with other values of an axis, and without its output directory.
func withAxis(command []string, axis, values string) string {
	args := []string{"raftmark", "bench", "overview"}
	if at := slices.Index(command, overview.Name); at >= 0 {
		for rest := command[at+1:]; len(rest) > 0; rest = rest[1:] {
			flag, value, joined := strings.Cut(rest[0], "=")
			if !joined && len(rest) > 1 {
				value = rest[1]
			}
			if flag != "-o" && flag != "--output" &&
				((flag != "-L" && flag != "--axis") || !strings.HasPrefix(value, axis+"=")) {
				args = append(args, rest[0])
			} else if !joined && len(rest) > 1 {
				rest = rest[1:]
			}
		}
	}

	return shellescape.QuoteCommand(append(args, "-L", axis+"="+values))
}

// noteMethod records the kind of two overviews, and says so if only one took its throughput from a saturation search.
func (c *Comparison) noteMethod(base, fresh string) error {
	was, errWas := overview.Read(base)
	now, errNow := overview.Read(fresh)
	c.usualParts = overview.BuiltInParts()
	if was.Deployment != nil || now.Deployment != nil {
		c.usualParts = overview.DeploymentParts()
	} else {
		c.methodChanged = was.SearchIsHeadline() != now.SearchIsHeadline()
		c.searched = was.SearchIsHeadline()
	}
	if c.methodChanged {
		c.headlineDiffers = "the headline throughput is not compared, because its method differs"
		c.leftOut = append(c.leftOut, "The throughput through the client port and the leader kill under a heavy load are "+
			"not compared, because their method differs. Overviews of 0.5.0 and earlier searched for the highest rate within a "+
			"p99 limit, with ascending keys, and took their peak from bursts. Later ones give the means of closed loops "+
			"with scattered keys.")
	}
	return cmp.Or(errWas, errNow)
}

// leaveOut reports whether a part cannot be compared, and records the reason.
func (c *Comparison) leaveOut(t topic, was, now *result.Result) bool {
	out := "The part " + t.part + " is left out: "
	switch {
	case t.part == overview.Capacity && (was == nil || now == nil): // earlier releases did not measure it
	case t.question == overview.QuestionThroughput && was == nil && now == nil: // few overviews have all three
	case was == nil && now == nil && !slices.Contains(c.usualParts, t.part):
	case c.methodChanged && (t.part == overview.Capacity || t.part == overview.Loaded):
	case c.methodChanged && t.question == overview.QuestionThroughput && (was == nil || now == nil):
	case was == nil && now == nil:
		c.leftOut = append(c.leftOut, out+"neither overview has it.")
	case was == nil || now == nil:
		c.Notes = append(c.Notes, out+"only one overview has it.")
	case t.part == overview.Sustained && clientsOf(was) != clientsOf(now):
		c.headlineDiffers = "the headline throughput is not compared, because its clients differ"
		c.leftOut = append(c.leftOut, out+"the overviews measured it with different clients; set --clients.")
	case t.part == overview.Capacity && settingOf(was, "steady") != settingOf(now, "steady"): // short rounds flush less
		c.headlineDiffers = "the throughput of the rounds is not compared, because their lengths differ"
		c.leftOut = append(c.leftOut, out+"the overviews measured it in rounds of different lengths.")
	case t.part == overview.Loaded && hasPauses(was) != hasPauses(now):
		c.leftOut = append(c.leftOut, out+"one overview kills the leader, and the other pauses it.")
	case t.rateDiffers(was, now):
		c.leftOut = append(c.leftOut, fmt.Sprintf("%sits rate follows the throughput, and was %s in %s but %s in %s.",
			out, rateOf(was), c.Base, rateOf(now), c.News[0]))
	case was.Manifest.Name != now.Manifest.Name || !slices.ContainsFunc(now.Summary.Arms, func(a result.Arm) bool {
		return (len(was.Summary.Arms) == 1 && len(now.Summary.Arms) == 1) || counterpart(now, was, a.Name) != nil
	}):
		c.Notes = append(c.Notes, out+"the overviews measured it with different scenarios or arms.")
	case t.connsDiffer(was, now):
		c.Notes = append(c.Notes, out+"the overviews measured it with different connections; set --conns.")
	default:
		return false
	}

	return true
}

// withoutAddedArms omits the arms of a part that the base lacks because it comes from an earlier release. They must not
// keep a limit from passing.
func (c *Comparison) withoutAddedArms(t topic, was, now *result.Result) *result.Result {
	if !c.methodChanged && !c.searched {
		return now
	}

	kept := *now
	kept.Summary.Arms = nil
	c.tables[&kept] = c.tableOf(now)
	var added []string
	for i, arm := range now.Summary.Arms {
		if counterpart(now, was, arm.Name) == nil {
			added = append(added, overview.ArmName(&now.Summary.Arms[i]))
		} else {
			kept.Summary.Arms = append(kept.Summary.Arms, arm)
		}
	}

	if len(added) > 0 {
		c.leftOut = append(c.leftOut, "The part "+t.part+" of "+c.Base+" did not measure "+format.Listed(added)+".")
	}
	return &kept
}

// rateDiffers reports whether the overviews chose different rates for the topic's part.
func (t topic) rateDiffers(a, b *result.Result) bool {
	return t.part == overview.Loaded && rateOf(a) != rateOf(b)
}

// connsDiffer reports whether the overviews chose different connections for the topic's part, as they do by the disk.
func (t topic) connsDiffer(a, b *result.Result) bool {
	return t.part != overview.Latency && connsOf(a) != connsOf(b)
}

// settingOf returns a setting of a result's first arm, or "".
func settingOf(r *result.Result, key string) string {
	if len(r.Summary.Arms) == 0 {
		return ""
	}
	return model.Settings(r.Summary.Arms[0].Config)[key]
}

func connsOf(r *result.Result) string { return cmp.Or(settingOf(r, "load.conns"), "auto") }

func clientsOf(r *result.Result) string { return settingOf(r, "capacity.clients") }

// rateOf returns the configured rate of a result's first arm.
func rateOf(r *result.Result) string {
	if len(r.Summary.Arms) == 0 {
		return ""
	}
	load, _ := r.Summary.Arms[0].Config["load"].(map[string]any)
	return fmt.Sprint(load["rate"])
}

// ofOverviews reports whether the comparison comes from CompareOverviews.
func (c *Comparison) ofOverviews() bool { return len(c.Rows) > 0 && c.Rows[0].question != "" }
