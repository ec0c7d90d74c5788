package versus

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
)

// Row compares one metric of one arm.
type Row struct {
	New, Arm string
	Key      analysis.Key
	// Comparison has the new value divided by that of the base, as the tables of the results have them. Its interval
	// includes the drift between two results.
	stats.Comparison
	// Claimed is the outcome that the title counts. It is Unconfirmed if the difference may be chance, given all rows.
	Claimed stats.Outcome
	Floor   float64 // the measured noise floor, such as 0.02, or NaN

	pair               gate.Pair
	whole, undisturbed gate.Sides // of pair

	from, to        result.Value  // zero if the table of a side has no value to quote
	status          result.Status // not quotable if that of either arm is not
	question, label string        // set if two overviews are compared
	drift           float64       // see stats.Rule
	runs            int           // number of runs per side; the minimum if the sides differ
	identical       bool          // both sides are the same measurement
	incomparable    string        // see whyIncomparable
	unranked        string        // see result.Ratio.Unranked
	busy            bool          // the undisturbed time has another outcome
	byFactor        bool          // the verdict comes from gate.GrossFactor, not from the confidence interval
}

// keyOf returns the key by which a series is compared. It omits the batch size, which is a setting of the arm.
func keyOf(s *result.Series) analysis.Key {
	level, _, _ := strings.Cut(s.Point, ",batch=")
	return analysis.Key{Name: s.Metric, At: level}
}

// find returns the series that has a key under either of its names, or nil.
func find(all []*result.Series, k analysis.Key) *result.Series {
	for _, s := range all {
		if (s.Metric == k.Name || s.Alias == k.Name) && keyOf(s).At == k.At {
			return s
		}
	}
	return nil
}

// ends returns the ends of an interval, which are NaN if it is unbounded there.
func ends(c stats.Comparison) (low, high float64) {
	if math.IsInf(c.High, 1) {
		c.High = math.NaN()
	}
	return cmp.Or(c.Low, math.NaN()), c.High
}

// Needed estimates the number of runs or trials per side that would decide an inconclusive row, or is 0.
func (r *Row) Needed() int {
	if r.MoreRuns == 0 {
		return 0
	}
	return r.whole.Size() + r.MoreRuns
}

// gated reports whether limits apply to the row. Outside of overviews, they cover the levels of a closed loop instead
// of its peak.
func (r *Row) gated() bool { return r.Key.At != analysis.BestLevel || r.question != "" }

func (r *Row) caption() string { return cmp.Or(r.label, r.Key.String()) }

// secondary reports whether only a limit that names the metric applies to it. In an overview, that is so only for the
// error rates, and for the parts that have a single run, and so no confidence interval: the sustained throughput and a
// search.
func (r *Row) secondary() bool {
	if r.question != "" {
		return r.pair.Base.Supplement || (r.question == overview.QuestionThroughput && r.whole.Size() < 2)
	}
	return isSecondary(r.pair.Base) || r.Key.Part()
}

func isSecondary(s *result.Series) bool {
	return s.Definition().Secondary || s.Supplement || s.Point == analysis.FixedRate
}

func (r *Row) unit() string {
	if r.Key.OfFault() || slices.Contains(gate.FaultKinds(), r.Key.At) {
		return "trial"
	}
	return "run"
}
