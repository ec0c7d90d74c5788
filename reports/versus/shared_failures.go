package versus

import (
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
)

// sharedFailures reduces the parts standard of two overviews to the failures that both measured, if the base is from
// 0.6.0 or earlier. Such a part varied the disconnect hints, and did not pause the leader. That difference must not
// keep a limit from passing.
func (c *Comparison) sharedFailures(was, now *result.Result) (base, fresh *result.Result) {
	if hasPauses(was) || !hasPauses(now) {
		return was, now
	}

	fresh = withoutPauses(now)
	c.leftOut = append(c.leftOut, "The pauses of the leader are left out, because "+c.Base+" did not measure them.")

	base = new(*was)
	base.Summary.Arms = slices.DeleteFunc(slices.Clone(was.Summary.Arms), func(a result.Arm) bool {
		return strings.HasPrefix(a.Name, "disconnect_hints=") && counterpart(was, fresh, a.Name) == nil
	})
	if len(base.Summary.Arms) == len(was.Summary.Arms) {
		return was, fresh
	}

	c.tables[base] = c.tableOf(was)
	c.leftOut = append(c.leftOut, "The arms of "+c.Base+" with the other value of disconnect_hints are left out.")
	return base, fresh
}

func isPause(f result.FaultSummary) bool { return f.Kind == faultkind.LeaderPause }

func hasPauses(r *result.Result) bool {
	return slices.ContainsFunc(r.Summary.Arms, func(a result.Arm) bool { return slices.ContainsFunc(a.Faults, isPause) })
}

// withoutPauses returns a copy of a result without the trials, the summaries and the plans of leader-pause.
func withoutPauses(r *result.Result) *result.Result {
	kept := *r
	kept.Trials = slices.DeleteFunc(slices.Clone(r.Trials), func(t result.Trial) bool {
		return t.Kind == faultkind.LeaderPause
	})

	kept.Summary.Arms = slices.Clone(r.Summary.Arms)
	for i := range kept.Summary.Arms {
		arm := &kept.Summary.Arms[i]
		arm.Faults = slices.DeleteFunc(slices.Clone(arm.Faults), isPause)
		if plans, ok := arm.Config["faults"].([]any); ok {
			arm.Config = maps.Clone(arm.Config)
			arm.Config["faults"] = slices.DeleteFunc(slices.Clone(plans), func(plan any) bool {
				keys, _ := plan.(map[string]any)
				return keys["kind"] == faultkind.LeaderPause
			})
		}
	}
	return &kept
}
