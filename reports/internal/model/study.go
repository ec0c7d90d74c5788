package model

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/hosts"
	"github.com/raftmark/raftmark/reports/internal/label"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/stat"
)

// Study is a result, arranged by arm and by kind of fault.
type Study struct {
	*result.Result
	Results *result.Table // every value and ratio that the report shows
	Calls   label.Arms    // display labels of the arms
	Arms    []*Arm
	Kinds   []string // fault kinds in the order of the summary, excluding fault-free trials
	Hosts   hosts.Hosts

	opsRead, IntervalsRead bool
	stored                 *Study // see [Study.Stored]
}

// Arm holds the data of one arm.
type Arm struct {
	result.Arm
	Results result.TableArm // the arm's row of [Study.Results]
	Label   string          // for display; data files use Name
	// Suffix keeps the arm's chart names and anchors unique if another arm's name or label has the same [format.Slug].
	Suffix string
	Bins   []result.TimelineBin
	Trials map[string][]result.Trial
	// Censored holds the trials by fault kind, for the kinds in which at least one trial had no failover. These kinds
	// are omitted from Trials. Quantiles that included such a trial would reflect the benchmark's timeout, and
	// quantiles that excluded it would be too low.
	Censored map[string][]result.Trial
	// Overloaded is set if the arm did not keep up with the offered load. Its latencies are lower bounds.
	Overloaded bool
	Invalid    bool     // the arm's measurement failed, so its numbers do not describe the system
	Calm       []Window // phases without faults, one per run
	Spans      []Window // contiguous ranges of the timeline
}

// Window is the interval [From, To), in microseconds since the start of the arm.
type Window struct{ From, To int64 }

// Latencies holds sampled latencies, each weighted by the number of operations that it represents.
type Latencies struct{ Response, Service stats.Weighted }

func (s *Study) distinguishSlugs() {
	for i, a := range s.Arms {
		if slices.ContainsFunc(s.Arms[:i], func(b *Arm) bool {
			return format.Slug(a.Name) == format.Slug(b.Name) || format.Slug(a.Label) == format.Slug(b.Label)
		}) {
			a.Suffix = "_" + strconv.Itoa(i+1) // no slug contains an underscore
		}
	}
}

// New builds a Study from a result. It does not read the operations; use [Study.EachOp] for that.
func New(r *result.Result) *Study {
	s := &Study{Result: r, Results: analysis.Tabulate(r), Hosts: hosts.Of(&r.Manifest)}
	byName := map[string]*Arm{}
	var names []string
	for i := range r.Summary.Arms {
		names = append(names, r.Summary.Arms[i].Name)
	}

	s.Calls = label.Of(names)
	for _, arm := range r.Summary.Arms {
		a := &Arm{Arm: arm, Label: s.Calls.Of(arm.Name), Trials: map[string][]result.Trial{}}
		a.Results = s.Results.Arm(arm.Name)
		a.Overloaded = r.Summary.Has(arm.Name, result.SeverityOverload)
		a.Invalid = r.Summary.Has(arm.Name, result.SeverityInvalid)
		s.Arms = append(s.Arms, a)
		byName[arm.Name] = a
		for _, f := range arm.Faults {
			if f.Kind != faultkind.NoOp && !slices.Contains(s.Kinds, f.Kind) {
				s.Kinds = append(s.Kinds, f.Kind)
			}
		}
	}

	s.labelHints()
	s.omitSharedSystem()
	for _, a := range s.Arms {
		if a.Baseline() {
			a.Label = strings.Replace(a.Label, a.System(), "baseline", 1)
			s.Calls.Rename(a.Name, a.Label)
		}
	}

	s.distinguishSlugs()
	for _, t := range r.Trials {
		a := byName[t.Arm]
		a.Trials[t.Kind] = append(a.Trials[t.Kind], t)
		if t.Kind != faultkind.NoOp && !slices.Contains(s.Kinds, t.Kind) {
			s.Kinds = append(s.Kinds, t.Kind)
		}
	}

	for _, a := range s.Arms {
		a.Censored = map[string][]result.Trial{}
		for kind, trials := range a.Trials {
			if slices.ContainsFunc(trials, func(t result.Trial) bool { return t.NoFailoverMs > 0 }) {
				a.Censored[kind] = trials
				delete(a.Trials, kind)
			}
		}
	}

	for _, b := range r.Timeline {
		byName[b.Arm].addBin(b)
	}
	return s
}

// addBin appends a timeline bin and updates Spans and Calm.
func (a *Arm) addBin(b result.TimelineBin) {
	a.Bins = append(a.Bins, b)
	end := b.StartUs + b.WidthUs
	if n := len(a.Spans); n > 0 && a.Spans[n-1].To == b.StartUs {
		a.Spans[n-1].To = end
	} else {
		a.Spans = append(a.Spans, Window{b.StartUs, end})
	}
	if b.Phase != "steady" {
		return
	}
	if n := len(a.Calm); n > 0 && a.Calm[n-1].To == b.StartUs {
		a.Calm[n-1].To = end
	} else {
		a.Calm = append(a.Calm, Window{b.StartUs, end})
	}
}

// AllTrials returns the trials by kind, including those in Censored.
func (a *Arm) AllTrials() map[string][]result.Trial {
	all := map[string][]result.Trial{}
	maps.Copy(all, a.Trials)
	maps.Copy(all, a.Censored)
	return all
}

// Sample extracts one value from each trial of a fault kind, skipping the trials in which it was not observed.
func (a *Arm) Sample(kind string, of func(*result.Trial) (value float64, observed bool)) stat.Sample {
	var values []float64
	for i := range a.Trials[kind] {
		if v, ok := of(&a.Trials[kind][i]); ok {
			values = append(values, v)
		}
	}
	return stat.Sorted(values)
}

// Outages returns the outage of each trial of a fault kind, in milliseconds.
func (a *Arm) Outages(kind string) stat.Sample {
	return a.Sample(kind, func(t *result.Trial) (float64, bool) { return t.OutageMs, true })
}

// Find returns the index of the window that contains t, and whether there is one.
func Find(windows []Window, t int64) (int, bool) {
	i, _ := slices.BinarySearchFunc(windows, t, func(w Window, t int64) int { return cmp.Compare(w.To, t+1) })
	return i, i < len(windows) && windows[i].From <= t
}

// Lanes returns the leadership intervals of an arm. An interval ends at the next election, when the leader is killed,
// or at the end of the run.
func (s *Study) Lanes(a *Arm) []plot.Lane {
	var lanes []plot.Lane
	end := func(at int64) {
		if n := len(lanes); n > 0 {
			lanes[n-1].ToS = min(lanes[n-1].ToS, float64(at)/1e6)
		}
	}

	for _, e := range s.Events {
		if e.Arm != a.Name {
			continue
		}
		if n := len(lanes); e.Kind == result.EventKill && n > 0 && lanes[n-1].Node == e.Node {
			end(e.TimeUs)
		}
		if e.Kind != result.EventLeader {
			continue
		}

		end(e.TimeUs)
		to := e.TimeUs
		if i, ok := Find(a.Spans, e.TimeUs); ok {
			to = a.Spans[i].To
		} else if i < len(a.Spans) {
			to = a.Spans[i].To
		}

		lanes = append(lanes, plot.Lane{
			FromS: float64(e.TimeUs) / 1e6, ToS: float64(to) / 1e6,
			Node: e.Node,
			Term: e.Term,
		})
	}

	return slices.DeleteFunc(lanes, func(l plot.Lane) bool { return l.ToS <= l.FromS })
}

// embeddedArmsMax is the number of arms up to which a page embeds its secondary charts that have a panel per arm.
const embeddedArmsMax = 4

// HasManyArms reports whether the page only links to the secondary charts that have a panel per arm. Each panel takes
// up to 10 kB.
func (s *Study) HasManyArms() bool { return len(s.Arms) > embeddedArmsMax }

// Foreign reports whether the result measures an external system, for which only client-side data is available.
func (s *Study) Foreign() bool { return s.OfService() || len(s.Manifest.Systems) > 0 }

// OfService reports whether the result measures an already running service, for which only client-side data is
// available.
func (s *Study) OfService() bool { return len(s.Manifest.Service) > 0 }
