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
	r := &result.Result{}
	for i, byKind := range arms {
		arm := result.Arm{Name: []string{"transport=tcp", "transport=quic"}[i]}
		for kind, outagesMs := range byKind {
			arm.Faults = append(arm.Faults, result.FaultSummary{Kind: kind})
			for trialIndex, ms := range outagesMs {
				r.Trials = append(r.Trials,
					result.Trial{Arm: arm.Name, Kind: kind, Trial: trialIndex + 1, OutageMs: ms, DetectUs: int64(900 * ms)})
			}
		}
		r.Summary.Arms = append(r.Summary.Arms, arm)
	}
	return &Trials{Study: model.New(r)}
}

// outagesWithMedian returns six outages whose median is ms.
func outagesWithMedian(ms float64) []float64 {
	return []float64{ms - 3, ms - 2, ms, ms, ms + 2, ms + 3}
}

// Only a single arm has a title. It quotes the result's table, and mentions only faults that were injected. "meteor"
// stands for a fault kind that the report does not know.
func TestTitleStatesOutageOfASingleArm(t *testing.T) {
	const kill, slow = faultkind.LeaderKill, faultkind.FollowerSlow
	for want, arms := range map[string][]outages{
		"kill the leader, and the outage is 206 ms":         {{kill: outagesWithMedian(206)}},
		"kill the leader, and the outage is 200 ms (n = 3)": {{kill: {100, 100, 800}}},
		"inject meteor, and the outage is 200 ms":           {{"meteor": outagesWithMedian(200)}},
		"": {{kill: outagesWithMedian(217)}, {kill: outagesWithMedian(60)}},
		"across 2 fault types, the outage is 150 ms (follower-slow) to 206 ms (leader-kill)": {{
			kill: outagesWithMedian(206),
			slow: outagesWithMedian(150),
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

// A reader must not take the outage after a crash with disconnect hints for that of a silent leader, or for the gain of
// another setting.
func TestOpeningNamesDisconnectHints(t *testing.T) {
	const kill, pause = faultkind.LeaderKill, faultkind.LeaderPause
	crash, silence := outagesWithMedian(18), outagesWithMedian(217)
	for want, arms := range map[string][]outages{
		" ms with disconnect hints":                          {{kill: crash}},
		"falls silent costs an election timeout. To measure": {{kill: crash}},
		"accounts for 90% of the outage after leader-pause.": {{kill: crash, pause: silence}},
		"after a crash; TCP has them, and QUIC does not.":    {{kill: crash}, {kill: silence}},
	} {
		s := newTrials(arms...)
		for i, a := range s.Arms {
			a.Config = map[string]any{"system": "raftmark", "raft": map[string]any{"disconnect_hints": i == 0}}
		}

		o := s.Opening()
		texts := append([]string{o.Title}, o.Lead...)
		for _, c := range o.Caveats {
			texts = append(texts, c.Text, c.Detail)
		}
		if got := strings.Join(texts, " "); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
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

func TestEachTrialHasItsRecoveryTime(t *testing.T) {
	s := newTrials(outages{faultkind.LeaderKill: {100, 200}})
	trials := s.Arms[0].Trials[faultkind.LeaderKill]
	trials[0].RecoverUs = 345_000
	trials[1].RecoverUs = -1

	got := s.trialsTable(faultkind.LeaderKill).Markdown()
	if !strings.Contains(got, "345 ms") || !strings.Contains(got, "not recovered") {
		t.Errorf("got %q, want one trial that recovered after 345 ms, and one that did not", got)
	}
}

func TestTitleOfASingleArmSaysThatThereWasNoFailover(t *testing.T) {
	s := newTrials(outages{faultkind.LeaderKill: {200, 7770}})
	s.Result.Trials[1].NoFailoverMs = 7000
	s.Study = model.New(s.Result)
	if got := s.Opening().Title; !strings.Contains(got, "no failover within 7 s") {
		t.Errorf("got %q, want the time for which the benchmark waited", got)
	}
}
