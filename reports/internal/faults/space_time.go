package faults

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/plot"
)

// Asked selects the trials to draw. The zero value selects the trials with the median and the longest outage of each
// fault kind.
type Asked struct {
	Arm   string // name or label; "" selects all arms, or the first arm that has the given Trial
	Kind  string // fault kind; "" selects all kinds, or the first kind if Trial is set
	Trial int    // 1-based number within the arm and kind; 0 selects the median and the worst trial
}

// Trace draws trials as space-time diagrams.
func Trace(all *model.Study, o Asked) ([]plot.Figure, error) {
	s := alignTrials(all)
	if o == (Asked{}) {
		s.watchMedianAndWorst()
	} else {
		s.watchAsked(o)
	}
	if err := s.EachOp(s.Take); err != nil {
		return nil, err
	}

	var figures []plot.Figure
	for _, w := range s.watching {
		if w.rank != "" || o.Trial != 0 {
			figures = append(figures, plot.SpaceTimeDiagram(s.spaceTime(w)))
		}
	}

	if len(figures) == 0 {
		return nil, fmt.Errorf("no such trial; there are %s", s.trialCounts())
	}
	return figures, nil
}

// watchAsked selects the trials to draw: the trial with the given number, or the median and the worst matching trial.
func (s *Trials) watchAsked(o Asked) {
	alike := slices.DeleteFunc(slices.Clone(s.Arms), func(a *model.Arm) bool {
		return !strings.EqualFold(a.Name, o.Arm) && !strings.EqualFold(a.Label, o.Arm)
	})
	if o.Arm != "" && len(alike) == 1 {
		o.Arm = alike[0].Name
	}

	if o.Trial == 0 {
		narrowed := &Trials{Study: &model.Study{Result: s.Result}, aligned: s.aligned}
		for _, a := range s.Arms {
			if o.Arm == "" || a.Name == o.Arm || a.Label == o.Arm {
				narrowed.Arms = append(narrowed.Arms, a)
			}
		}
		for _, kind := range s.Kinds {
			if o.Kind == "" || kind == o.Kind {
				narrowed.Kinds = append(narrowed.Kinds, kind)
			}
		}
		narrowed.watchMedianAndWorst()
		s.watching = narrowed.watching
		return
	}

	for _, a := range s.Arms {
		for _, kind := range append(slices.Clone(s.Kinds), faultkind.NoOp) {
			for _, t := range a.AllTrials()[kind] {
				if t.Trial == o.Trial && (o.Arm == "" || a.Name == o.Arm || a.Label == o.Arm) && (o.Kind == "" || kind == o.Kind) &&
					len(s.watching) == 0 {
					s.watch(a, t)
				}
			}
		}
	}
}

func (s *Trials) trialCounts() string {
	var parts []string
	for _, a := range s.Arms {
		for _, kind := range slices.Sorted(maps.Keys(a.AllTrials())) {
			parts = append(parts, fmt.Sprintf("%d of %s in %s", len(a.AllTrials()[kind]), kind, a.Name))
		}
	}
	return cmp.Or(strings.Join(parts, "; "), "none")
}

// marksMax limits the number of marks in a diagram, which flapping links would otherwise make unreadable.
const marksMax = 60

// spaceTime builds a space-time diagram from the events and operations around a trial.
func (s *Trials) spaceTime(w *watched) plot.SpaceTime {
	t := w.trial
	d := plot.SpaceTime{
		Name:       fmt.Sprintf("space-time-%s-%s-%d", format.Slug(t.Kind), format.Slug(w.arm.Name)+w.arm.Suffix, t.Trial),
		Scale:      plot.TimeByEvent,
		HasClients: len(w.ops) > 0,
	}

	if t.InjectUs < 0 {
		t.InjectUs = t.CommandUs
	}

	ms := func(us int64) float64 { return float64(us-t.InjectUs) / 1e3 }
	until := max(t.FirstAckUs, t.RecoverUs, t.HealUs, t.CaughtUpUs)
	if until < 0 {
		until = t.EndUs
	}
	until = min(max(until+20_000, t.InjectUs+50_000), max(t.EndUs, t.InjectUs+50_000))

	tracker := newRoleTracker(s.eventsOf(w.arm.Name), min(t.CommandUs, t.InjectUs)-20_000, until, t.InjectUs)
	d.From, d.To = ms(tracker.from), ms(tracker.to)
	d.Nodes = tracker.nodes
	d.Roles = tracker.spans
	d.Marks = tracker.marks
	s.clientMarks(w, &d, t, ms)
	slices.SortStableFunc(d.Marks, func(a, b plot.SpaceMark) int { return cmp.Compare(a.At, b.At) })

	all := len(d.Marks)
	if all > marksMax {
		d.Marks = d.Marks[:marksMax]
		d.To = d.Marks[marksMax-1].At
	}

	what := w.rank
	if what != "" {
		what = fmt.Sprintf(", %s of %s", what, format.Plural(w.n, "trial"))
	}

	d.Title = fmt.Sprintf("Node events: %s, trial %d of %s%s; outage %s", t.Kind, t.Trial, w.arm.Label, what,
		outageText(t))
	if all > marksMax {
		d.Title += fmt.Sprintf(" (the first %d of %d marks)", marksMax, all)
	}

	d.Alt = "A vertical line for each node, its color the term and its width the role, and one for the clients. " +
		"Times are relative to the fault."
	return d
}

// clientMarks adds the responses that the clients received.
func (s *Trials) clientMarks(w *watched, d *plot.SpaceTime, t result.Trial, ms func(int64) float64) {
	for i := range w.ops {
		op := &w.ops[i]
		if op.DoneUs >= 0 {
			d.Answers = append(d.Answers, plot.SpaceAnswer{At: ms(op.DoneUs), OK: op.Outcome == "ok"})
		}
	}

	slices.SortStableFunc(d.Answers, func(a, b plot.SpaceAnswer) int { return int(math.Copysign(1, a.At-b.At)) })
	if !t.Interrupted() {
		return
	}
	for _, m := range []struct {
		at   int64
		text string
	}{{t.LastAckUs, "last response"}, {t.FirstAckUs, "first response"}, {t.RecoverUs, "recovered"}} {
		if d.HasClients && m.at >= 0 && ms(m.at) >= d.From && ms(m.at) <= d.To {
			d.Marks = append(d.Marks, plot.SpaceMark{Clients: true, At: ms(m.at), Kind: plot.MarkAnswer, Text: m.text})
		}
	}
}

func (s *Trials) eventsOf(arm string) []result.Event {
	var own []result.Event
	for _, e := range s.Events {
		if e.Arm == arm {
			own = append(own, e)
		}
	}
	slices.SortStableFunc(own, func(a, b result.Event) int { return int(a.TimeUs - b.TimeUs) })
	return own
}
