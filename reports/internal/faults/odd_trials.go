package faults

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/stat"
)

const (
	anomaliesMax = 12 // maximum number of trials that are listed individually
	excerptMax   = 14 // maximum number of events shown per trial
)

// anomaly is an unusual trial.
type anomaly struct {
	trial  result.Trial
	why    []string
	weight float64
}

// odd lists the unusual trials with their events. Unusual trials are not excluded from any table or chart.
func (s *Trials) odd() []page.Block {
	var blocks []page.Block
	odd := s.oddTrials()
	for _, o := range odd[:min(len(odd), anomaliesMax)] {
		summary := fmt.Sprintf("%s, %s, trial %d: %s", s.Calls.Of(o.trial.Arm), o.trial.Kind, o.trial.Trial,
			strings.Join(o.why, "; "))
		blocks = append(blocks, page.Details{
			Summary: summary,
			Blocks:  []page.Block{page.Code(s.excerpt(o.trial))},
		})
	}
	if left := len(odd) - anomaliesMax; left > 0 {
		blocks = append(blocks, page.Paragraph(fmt.Sprintf("%d more trials were unusual; see `trials.csv`.", left)))
	}
	return blocks
}

// oddTrials returns the unusual trials, most unusual first.
func (s *Trials) oddTrials() []anomaly {
	var odd []anomaly
	for _, a := range s.Arms {
		for _, kind := range slices.Sorted(maps.Keys(a.Trials)) {
			outages := a.Outages(kind)
			for _, t := range a.Trials[kind] {
				if why, weight := s.oddities(t, outages); len(why) > 0 {
					odd = append(odd, anomaly{t, why, weight})
				}
			}
		}
	}
	slices.SortStableFunc(odd, func(a, b anomaly) int { return cmp.Compare(b.weight, a.weight) })
	return odd
}

// oddities returns the reasons why a trial is unusual for its arm and fault kind, and a weight for ranking it.
func (s *Trials) oddities(t result.Trial, outages stat.Sample) (why []string, weight float64) {
	add := func(w float64, format string, args ...any) {
		why = append(why, fmt.Sprintf(format, args...))
		weight += w
	}
	if t.InjectUs < 0 {
		add(8, "the fault did not take effect")
	}
	if t.Kind == faultkind.NoOp {
		if t.CommitUs >= 0 || t.Terms > 0 {
			add(8, "the leader changed without a fault")
		}
		return why, weight
	}

	switch {
	case s.Foreign(): // an external system's elections are not observable
	case t.CommitUs < 0 && faultkind.ElectionFollows(t.Kind):
		add(6, "no first commit of a new leader was observed")
	case t.CommitUs >= 0 && faultkind.Survived(t.Kind) && faultkind.CutsLinks(t.Kind):
		add(8, "the leader changed although it could reach a majority")
	case t.CommitUs >= 0 && faultkind.HitsFollower(t.Kind):
		add(8, "the leader changed although only a follower was hit")
	case t.CommitUs >= 0 && faultkind.Survived(t.Kind):
		add(8, "the leader changed although its disk was only slow")
	case t.CommitUs >= 0 && t.FirstAckUs < 0:
		add(5, "no acknowledged write after the new leader's first commit")
	}

	if t.CaughtUpUs < 0 || t.RecoverUs < 0 {
		add(4, "not recovered before the end")
	}
	if p50, ok := outages.Quantile(.5); ok && t.OutageMs-t.OutageIdleMs > 2*p50 {
		add(t.OutageMs/p50, "outage of %s, %.1f times the median", format.Milliseconds(t.OutageMs), t.OutageMs/p50)
	}
	if t.StallMs > 0 {
		add(2, "a stall of %s, long after the fault", format.Milliseconds(t.StallMs))
	}
	if t.Rounds > 1 {
		add(1, "%d election rounds", t.Rounds)
	}
	return why, weight
}

// excerpt returns the events from shortly before the fault to the recovery.
func (s *Trials) excerpt(t result.Trial) string {
	from := t.InjectUs - 100_000
	to := max(t.RecoverUs, t.CaughtUpUs)
	if t.InjectUs < 0 {
		from = t.CommandUs - 100_000
	}
	if to < 0 {
		to = t.EndUs
	}

	var lines []string
	left := 0
	connections := 0
	for _, e := range s.Events {
		if e.Arm != t.Arm || e.TimeUs < from || e.TimeUs > to {
			continue
		}
		if strings.HasPrefix(e.Kind, "peer_") {
			connections++
			continue
		}
		if len(lines) == excerptMax {
			left++
			continue
		}
		lines = append(lines, eventLine(e, t.InjectUs))
	}

	if left > 0 {
		lines = append(lines, fmt.Sprintf("... %d more events", left))
	}
	if connections > 0 {
		lines = append(lines, fmt.Sprintf("and %d connection events", connections))
	}
	if len(lines) == 0 {
		return "no event was recorded around this trial"
	}
	return "ms after the fault\n" + strings.Join(lines, "\n")
}

func eventLine(e result.Event, inject int64) string {
	who := "bench"
	if e.Node != 0 {
		who = fmt.Sprintf("n%d", e.Node)
	}

	var line strings.Builder
	fmt.Fprintf(&line, "%+10.3f  %-5s  %s", float64(e.TimeUs-inject)/1e3, who, e.Kind)
	for _, f := range []struct {
		name  string
		value uint64
	}{{"term", e.Term}, {"leader", e.Leader}, {"index", e.Index}, {"peer", e.Peer}} {
		if f.value != 0 {
			fmt.Fprintf(&line, " %s=%d", f.name, f.value)
		}
	}

	if e.Note != "" {
		line.WriteString(" " + strings.Join(strings.Fields(e.Note), " "))
	}
	return line.String()
}
