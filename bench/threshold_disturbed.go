package bench

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
)

// judgement is the outcome of a threshold for one subject. The zero value means that the subject is ignored.
type judgement struct {
	subject string
	held    Held
	detail  string // follows the word for the outcome, such as " with 3ms"
	point   string // see subject
}

func (j judgement) String() string { return j.subject + ": " + j.held.word() + j.detail }

// judgements applies the threshold to each subject of an arm, with and without the disturbed time.
func (t Threshold) judgements(arm result.Arm) (all []judgement) {
	undisturbed := t.subjects(arm.Undisturbed())
	whole := t.subjects(arm.Whole())
	stored := func(s subject) bool { return s.name == undisturbed[0].name && s.q.N > 0 }
	if len(undisturbed) > 0 && undisturbed[0].q.N > 0 && arm.Steady != nil && !slices.ContainsFunc(whole, stored) {
		whole = t.withUnstored(whole, undisturbed[0].name)
	}

	for _, s := range whole {
		j := t.judge(s)
		i := slices.IndexFunc(undisturbed, func(q subject) bool { return q.name == s.name })
		switch {
		case j.held == "":
			continue
		case !t.name.Definition().Timed():
		case i < 0 || undisturbed[i].disturbed:
			j = t.asBound(j)
		case j.held == HeldNo && undisturbed[i].q.N > 0 && *t.statistic(&undisturbed[i].q) == nil:
			j = t.reconcile(j, t.judgeSmallSample(undisturbed[i]))
		default:
			j = t.reconcile(j, t.judge(undisturbed[i]))
		}
		j.point = s.point
		all = append(all, t.unlessFlattered(j, &arm))
	}
	return all
}

// unlessFlattered makes a pass inconclusive if a warning says that the arm's number may be too good.
func (t Threshold) unlessFlattered(j judgement, arm *result.Arm) judgement {
	if warning, ok := arm.Flattered(t.name.Metric + "." + t.name.Statistic); ok && j.held == HeldYes {
		j.held = HeldUnknown
		j.detail += ", which may be too good [" + string(warning.Code) + "]"
	}
	return j
}

// judgeSmallSample judges a subject that has too few values for the threshold's quantile. It fails if a statistic that
// is easier to meet already fails.
func (t Threshold) judgeSmallSample(s subject) judgement {
	hardestFirst := []string{"max", "p999", "p99", "p95", "p90", "p50", "min"}
	if t.above {
		slices.Reverse(hardestFirst)
	}

	easier := t
	for _, statistic := range hardestFirst[slices.Index(hardestFirst, t.name.Statistic)+1:] {
		easier.name.Statistic = statistic
		if j := easier.judge(s); j.held == HeldNo {
			j.detail += " at " + statistic
			return j
		}
	}
	return t.judge(s)
}

// withUnstored handles a pooled distribution that an earlier release stored only without the disturbed time. Its
// quantiles lie between those of the runs, so the runs decide if each has the quantile.
func (t Threshold) withUnstored(whole []subject, pooled string) []subject {
	runs := slices.DeleteFunc(whole, func(s subject) bool { return s.name == pooled })
	if len(runs) > 0 && !slices.ContainsFunc(runs, func(s subject) bool { return t.judge(s).held == "" }) {
		return runs
	}
	return append(runs, subject{name: pooled, unstored: true})
}

// asBound returns the judgement of a subject that has too little undisturbed time.
func (t Threshold) asBound(j judgement) judgement {
	if j.held == t.blamedOnHost() {
		j.held = HeldUnknown
		j.detail += ", which is only a bound because a host was busy, or the load's own host or link was saturated"
	}
	return j
}

// reconcile combines the judgements of a subject. It passes only on all of the time, and fails only on the undisturbed
// time. If the two contradict each other, it is inconclusive.
func (t Threshold) reconcile(whole, undisturbed judgement) judgement {
	if undisturbed.held == "" {
		return t.asBound(whole)
	}
	if whole == undisturbed {
		return whole
	}

	aside := " (undisturbed time: " + undisturbed.held.word() + undisturbed.detail + ")"
	both := judgement{
		subject: whole.subject,
		held:    HeldUnknown,
		detail:  whole.detail + " over all of the time" + aside,
	}
	switch {
	case whole.held == undisturbed.held:
		both.held = whole.held
	case whole.held == HeldYes && undisturbed.held == HeldUnknown && t.blamedOnHost() == HeldNo:
		both.held = HeldYes
	case whole.held == HeldUnknown && undisturbed.held == HeldNo:
		both.held = HeldNo
		both.detail = undisturbed.detail + " in the undisturbed time"
	}
	return both
}

// blamedOnHost returns the outcome that a busy host can cause, because it makes values worse.
func (t Threshold) blamedOnHost() Held {
	if t.above == t.name.Definition().HigherIsBetter {
		return HeldNo
	}
	return HeldYes
}

// hostExplainsRate reports whether the disturbed time can account for an open loop's throughput below the limit. That
// rate always covers all of the time.
func (t Threshold) hostExplainsRate(s *result.Steady) bool {
	return t.name.Definition().HigherIsBetter && s.DisturbedS > 0 && s.OfferedPerS > t.limit &&
		s.AchievedPerS*s.DurationS > t.limit*(s.DurationS-s.DisturbedS)
}
