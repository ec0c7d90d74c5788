package faults

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// outages maps a fault kind to the outage of each trial, in milliseconds.
type outages map[string][]float64

// newTrials returns trials for up to two arms (tcp and quic). Failure detection takes 90% of each outage.
func newTrials(arms ...outages) *Trials {
	s := &model.Study{Result: &result.Result{}, Kinds: []string{faultkind.LeaderKill, faultkind.FollowerSlow, "meteor"}}
	for i, byKind := range arms {
		a := &model.Arm{Label: []string{"tcp", "quic"}[i], Trials: map[string][]result.Trial{}}
		for kind, outagesMs := range byKind {
			for trialIndex, ms := range outagesMs {
				a.Trials[kind] = append(a.Trials[kind],
					result.Trial{Kind: kind, Trial: trialIndex + 1, OutageMs: ms, DetectUs: int64(900 * ms)})
			}
		}
		s.Arms = append(s.Arms, a)
	}
	return &Trials{Study: s}
}

// outagesWithMedian returns six outages whose median is ms.
func outagesWithMedian(ms float64) []float64 {
	return []float64{ms - 3, ms - 2, ms, ms, ms + 2, ms + 3}
}

// Every number in a title is the median of one arm, and the title mentions only faults that were injected. "meteor"
// stands for a fault kind that the report does not know.
func TestTitleStatesMedianOutageOfEachArm(t *testing.T) {
	const kill, slow, killPrefix = faultkind.LeaderKill, faultkind.FollowerSlow,
		"kill the leader, and the median outage is "
	for want, arms := range map[string][]outages{
		killPrefix + "206 ms":                           {{kill: outagesWithMedian(206)}},
		killPrefix + "60 to 217 ms":                     {{kill: outagesWithMedian(217)}, {kill: outagesWithMedian(60)}},
		killPrefix + "217 ms (TCP)":                     {{kill: outagesWithMedian(217)}, {}},
		killPrefix + "190 ms to 2.1 s (n = 1)":          {{kill: {180, 200}}, {kill: {2100}}},
		"inject meteor, and the median outage is 20 ms": {{"meteor": outagesWithMedian(20)}},
		"": {{}},
		"the median outage is 9.0 to 206 ms across 2 fault types": {{
			kill: outagesWithMedian(206),
			slow: outagesWithMedian(9),
		}},
	} {
		if got := newTrials(arms...).Opening().Title; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}

	s := newTrials(outages{kill: outagesWithMedian(206), "meteor": outagesWithMedian(206)})
	if got := s.timeoutShare(kill); !strings.Contains(got, "90%") || s.timeoutShare("meteor") != "" {
		t.Errorf("election timeout's share of the outage: got %q, want 90%% for a kill and no text for an unknown fault", got)
	}
}

// If the election timeout dominates an outage, the lead paragraph says so. This also applies if the result has other
// faults, or an arm with disconnect hints (followers start an election when the leader's connection closes).
func TestLeadParagraphAttributesOutageToElectionTimeout(t *testing.T) {
	const kill, want = faultkind.LeaderKill, "The election timeout, a setting, accounts for 90% of the outage "
	withHintsArm := newTrials(outages{kill: outagesWithMedian(217)}, outages{kill: outagesWithMedian(18)})
	withHintsArm.Arms[1].Config = map[string]any{"system": "raftmark", "raft": map[string]any{"disconnect_hints": true}}
	withTwoFaults := newTrials(outages{kill: outagesWithMedian(217), faultkind.FollowerSlow: outagesWithMedian(9)})
	for suffix, s := range map[string]*Trials{"without hints.": withHintsArm, "after leader-kill.": withTwoFaults} {
		if got := s.Opening().Lead[0]; got != want+suffix {
			t.Errorf("got %q, want %q", got, want+suffix)
		}
	}
}

// The report shows the median trial of the slower arm, because the median of the pooled trials would not be typical of
// either arm.
func TestMedianTrialBelongsToSlowerArm(t *testing.T) {
	s := newTrials(outages{faultkind.LeaderKill: outagesWithMedian(217)},
		outages{faultkind.LeaderKill: outagesWithMedian(18)})
	s.watchMedianAndWorst()
	i := slices.IndexFunc(s.watching, func(w *watched) bool { return w.rank == medianRank })
	if w := s.watching[i]; w.n != 6 || w.arm.Label != "tcp" || w.trial.OutageMs != 217 {
		t.Errorf("got trial %d of arm %s with %d trials, want the median trial of arm tcp with 6 trials", w.trial.Trial,
			w.arm.Label, w.n)
	}
}
