package versus

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
)

// runsOf returns the number of runs of an arm.
func runsOf(arm *result.Arm) int {
	runs, _ := strconv.Atoi(fmt.Sprint(arm.Config["runs"]))
	return max(1, runs, len(arm.SteadyRuns))
}

// whyInconclusive explains an inconclusive row of a comparison. It suggests a command-line flag that would make the row
// conclusive, or explains why no flag can. needed is the estimated number of runs or trials, or 0. wider is an
// optional suggestion, such as a wider margin, that would be conclusive with the existing data.
func (r *Row) whyInconclusive(needed int, wider string) string {
	bench := ""
	bounded := r.whole.Base.LowerBound || r.whole.New.LowerBound
	cause := cmp.Or(r.to.Cause, r.from.Cause)
	switch {
	case r.incomparable != "":
		return "not comparable, because " + r.incomparable
	case r.from.Disturbed || r.to.Disturbed:
		return onlyBound(result.ByBusyHost)
	case r.StallsDiffer:
		return stats.StallsDiffer
	case r.whole.Base.Missing != r.whole.New.Missing:
		return r.whyIncomplete()
	case cause != "" && needed == 0:
		return onlyBound(cause)
	case r.paired() && !r.whole.Base.Stopping.Fixed && !bounded:
		bench = "a larger bench --budget"
	case (needed == 0 || needed > stats.MoreRunsMax) && r.drift > driftMin && !bounded:
		return strings.TrimSuffix("may be drift; try a paired comparison, or "+wider, ", or ")
	case needed == 0 || needed > stats.MoreRunsMax:
	case r.unit() == "trial": // --trials counts the trials per run
		bench = fmt.Sprintf("bench --trials %d", (needed+r.runs-1)/r.runs)
	default:
		bench = fmt.Sprintf("bench --runs %d", needed)
	}

	switch {
	case bench != "" && wider != "":
		return "try " + bench + ", or " + wider
	case bench+wider != "":
		return "try " + bench + wider
	}
	return "more runs are unlikely to decide it"
}

// whyIncomplete explains a row in which some runs or trials have no value that a ratio can take. The row may still show
// a value over all of them.
func (r *Row) whyIncomplete() string {
	switch cause := cmp.Or(r.to.Cause, r.from.Cause); {
	case r.from.Metric == "" || r.to.Metric == "":
		return "not every " + r.unit() + " has a value"
	case r.from.Disturbed || r.to.Disturbed:
		return onlyBound(result.ByBusyHost)
	case cause != "":
		return onlyBound(cause)
	}
	return "a value is pooled, because not every " + r.unit() + " has its own"
}

func onlyBound(cause result.BoundCause) string {
	return "a value is only a bound, because " + cause.Reason()
}

// paired reports whether the sides were measured in the same rounds.
func (r *Row) paired() bool { return r.whole.Base.Rounds != nil && r.whole.New.Rounds != nil }

// percentAbove converts a factor to the next higher whole percentage, such as 1.123 to 13. It returns NaN for NaN.
func percentAbove(factor float64) float64 { return math.Floor(100*(factor-1)) + 1 }

// outcome returns the text of a row's outcome column.
func (c *Comparison) outcome(r *Row) string {
	switch margin := percentAbove(max(r.High, 1/r.Low)); {
	case !r.status.Quotable():
		return string(r.status)
	case r.identical:
		return "identical"
	case r.Claimed == stats.Unconfirmed:
		return fmt.Sprintf("%s, %s", r.Outcome, r.Claimed)
	case r.byFactor:
		return fmt.Sprintf("%s, over %d times", r.Outcome, gate.GrossFactor)
	case r.Outcome != stats.Inconclusive && r.Key.Decisive(c.sequential):
		return c.rule(r).Describe(r.Comparison, r.unit()) + r.Wider(c.sequential.Precision)
	case r.Outcome != stats.Inconclusive:
		return c.rule(r).Describe(r.Comparison, r.unit())
	case r.busy:
		return "inconclusive: the outcome depends on time in which the host was busy"
	case r.incomparable == "" && !(r.whole.Base.Complete() && r.whole.New.Complete()):
		return "inconclusive: " + r.whyIncomplete()
	case r.NeedsLongRun && !r.from.Disturbed && !r.to.Disturbed:
		return fmt.Sprintf("inconclusive: %s; it takes %d operations", stats.NeedsLongRun, analysis.LongRunOperations)
	case margin < 100 && r.drift < assumedDrift/2 && (r.Needed() == 0 || r.Needed() > stats.MoreRunsMax):
		return "inconclusive: " + r.whyInconclusive(0, fmt.Sprintf("compare --equivalence-margin %.0f%%", margin))
	}

	return "inconclusive: " + r.whyInconclusive(r.Needed(), "")
}
