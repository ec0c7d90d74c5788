package layout

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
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

	shortestS := slices.MinFunc(arms, byDuration).Steady.DurationS
	period := ", in " + seconds(shortestS) + " per setting"
	if seconds(slices.MaxFunc(arms, byDuration).Steady.DurationS) != seconds(shortestS) {
		period = ""
	}

	limit := format.Time(float64(result.StallMin.Microseconds())) + " or more"
	if slices.ContainsFunc(arms, hasHigherLimit) {
		limit += fmt.Sprintf(", and of at least %d times their run's median", result.StallMedians)
	}

	var counts []string
	for _, a := range arms {
		count := fmt.Sprint(a.Steady.Stalls)
		if period == "" {
			count += " in " + seconds(a.Steady.DurationS)
		}
		stalled = stalled || a.Steady.Stalls > 0
		if a.Steady.Stalls > 0 || len(arms) <= format.ListMax {
			counts = append(counts, count+" with “"+format.Arm(a.Label)+"”")
		}
	}
	if !stalled {
		counts = []string{"none"}
	}

	return fmt.Sprintf("Stalls of %s%s: %s. %sA stall that is rarer than one in %g s can go unseen.", limit, period,
		format.Listed(counts), stallsMoreOften(arms), math.Floor(10*stats.UnseenPeriod(shortestS))/10), stalled
}

func byDuration(a, b *model.Arm) int { return cmp.Compare(a.Steady.DurationS, b.Steady.DurationS) }

func seconds(s float64) string { return format.About(s, math.Round) + " s" }

// hasHigherLimit reports whether a run of the arm was too slow to count every stall from [result.StallMin]. Each run
// has its own limit, and the summary stores only the highest, so no count belongs to that number.
func hasHigherLimit(a *model.Arm) bool {
	return a.Steady.StallUs > float64(result.StallMin.Microseconds())
}

// stallsMoreOften names the arms that stalled in significantly more rounds than another one. An arm with a much higher
// limit is no reference, because it would not have counted the same stalls.
func stallsMoreOften(arms []*model.Arm) (text string) {
	byRound := func(a *model.Arm) (counts []int) {
		for _, run := range a.SteadyRuns {
			counts = append(counts, run.Stalls)
		}
		return counts
	}

	for _, a := range arms {
		i := slices.IndexFunc(arms, func(other *model.Arm) bool {
			countsThem := other.Steady.StallUs <= (1+stats.DefaultMargin)*a.Steady.StallUs
			return countsThem && stats.MoreOften(byRound(other), byRound(a), len(arms)*(len(arms)-1)/2)
		})
		if i >= 0 {
			text += fmt.Sprintf("“%s” stalls more often than “%s”. ", format.Arm(a.Label), format.Arm(arms[i].Label))
		}
	}
	return text
}
