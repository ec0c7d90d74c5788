package versus

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// Verdict is the outcome for one metric.
type Verdict string

// The verdicts. Reports print Same as "equivalent" and Inconclusive as "inconclusive".
const (
	Better       Verdict = "better"
	Worse        Verdict = "worse"
	Same         Verdict = "the same"
	Inconclusive Verdict = "cannot resolve"
)

func verdictOf(o stats.Outcome) Verdict {
	return cmp.Or(map[stats.Outcome]Verdict{stats.Equivalent: Same, stats.Inconclusive: Inconclusive}[o], Verdict(o))
}

// Row compares one metric of one arm.
type Row struct {
	New, Arm, Metric string
	// Ratio is the factor by which the new value is worse than that of the base, as the tables of the results have them.
	// Low and High are its confidence interval, which includes the drift between two results. Each is NaN if the data do
	// not give it.
	Ratio, Low, High float64
	Floor            float64 // the measured noise floor, such as 0.02, or NaN
	Verdict          Verdict
	// Needed estimates the number of runs or trials per side that would make an inconclusive row conclusive. It is 0 for
	// other rows.
	Needed int

	key                analysis.Key
	pair               gate.Pair
	whole, undisturbed gate.Sides // of pair

	from, to        result.Value     // zero if the table of a side has no value to quote
	shown           stats.Comparison // of from and to
	status          result.Status    // not quotable if that of either arm is not
	question, label string           // set if two overviews are compared
	drift           float64          // see stats.Rule
	runs            int              // number of runs per side; the minimum if the sides differ
	identical       bool             // both sides are the same measurement
	incomparable    string           // see whyIncomparable
	unranked        string           // see result.Ratio.Unranked
	busy            bool             // the undisturbed time has another outcome
	byFactor        bool             // the verdict comes from gate.GrossFactor, not from the confidence interval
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

// rowName returns the value for Row.Metric. A limit can name a row by it, so its spelling must stay.
func rowName(k analysis.Key) string {
	name := strings.NewReplacer(".", " ", metric.Throughput, "time a command").Replace(k.Name)
	var proposers, payload int
	switch _, err := fmt.Sscanf(k.At, "proposers=%d,payload=%dB", &proposers, &payload); {
	case err == nil:
		return fmt.Sprintf("%s, %d proposers of %d B", name, proposers, payload)
	case k.At == "":
		return name
	case k.At == analysis.Knee:
		return name + " at the knee"
	case k.OfFault():
		return name + " after " + k.At
	}
	return name + ", " + k.At
}

// ends returns a ratio and the ends of its interval, which are NaN if unbounded. inverse converts between a rate and a
// time per operation.
func ends(c stats.Comparison, inverse bool) (ratio, low, high float64) {
	if inverse {
		c.Ratio, c.Low, c.High = 1/c.Ratio, 1/c.High, 1/c.Low
	}
	if math.IsInf(c.High, 1) {
		c.High = math.NaN()
	}
	return c.Ratio, cmp.Or(c.Low, math.NaN()), c.High
}

// gated reports whether limits apply to the row. Outside of overviews, they cover the levels of a closed loop instead of
// its peak.
func (r *Row) gated() bool { return r.key.At != analysis.BestLevel || r.question != "" }

func (r *Row) caption() string { return cmp.Or(r.label, r.key.String()) }

// secondary reports whether only a limit that names the metric applies to it. In an overview, that is so only for the
// error rates, and for the parts that have a single run, and so no confidence interval: the sustained throughput and a
// search.
func (r *Row) secondary() bool {
	if r.question != "" {
		return r.pair.Base.Supplement || (r.question == overview.QuestionThroughput && r.whole.Size() < 2)
	}
	return isSecondary(r.pair.Base) || r.key.Part()
}

func isSecondary(s *result.Series) bool {
	return s.Definition().Secondary || s.Supplement || s.Point == analysis.FixedRate
}

// widensNoOther reports whether the other rows are not corrected for this one.
func (r *Row) widensNoOther() bool { return r.key.Part() || r.pair.Base.Supplement }

func (r *Row) unit() string {
	if r.key.OfFault() || slices.Contains(gate.FaultKinds(), r.key.At) {
		return "trial"
	}
	return "run"
}
