package layout

import (
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// stalls states how often the compared arms stalled, because no ratio shows that, and which stalls the measurement can
// have missed. The text is empty unless two arms have counts.
func stalls(s *model.Study) (text string, stalled bool) {
	arms := slices.DeleteFunc(slices.Clone(s.Arms), func(a *model.Arm) bool {
		return a.Steady == nil || a.Steady.StallUs == 0 || a.Overloaded || a.Baseline()
	})
	if len(arms) < 2 {
		return "", false
	}

	observedS := math.Inf(1)
	limitUs := 0.0
	var counts []string
	for _, a := range arms {
		observedS = min(observedS, a.Steady.DurationS)
		limitUs = max(limitUs, a.Steady.StallUs)
		stalled = stalled || a.Steady.Stalls > 0
		if a.Steady.Stalls > 0 || len(arms) <= format.ListMax {
			counts = append(counts, fmt.Sprintf("%d with “%s”", a.Steady.Stalls, format.Arm(a.Label)))
		}
	}
	if !stalled {
		counts = []string{"none"}
	}

	return fmt.Sprintf("Stalls of %s or more, in %s s per setting: %s. %sA stall that is rarer than one in %g s can go "+
		"unseen.", format.Time(limitUs), format.About(observedS, math.Round), format.Listed(counts), stallsMoreOften(arms),
		math.Floor(10*stats.UnseenPeriod(observedS))/10), stalled
}

// stallsMoreOften names the arms that stalled in significantly more rounds than another one.
func stallsMoreOften(arms []*model.Arm) (text string) {
	byRound := func(a *model.Arm) (counts []int) {
		for _, run := range a.SteadyRuns {
			counts = append(counts, run.Stalls)
		}
		return counts
	}

	for _, a := range arms {
		i := slices.IndexFunc(arms, func(other *model.Arm) bool {
			return stats.MoreOften(byRound(other), byRound(a), len(arms)*(len(arms)-1)/2)
		})
		if i >= 0 {
			text += fmt.Sprintf("“%s” stalls more often than “%s”. ", format.Arm(a.Label), format.Arm(arms[i].Label))
		}
	}
	return text
}
