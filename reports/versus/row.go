package versus

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/stat"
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

// Row compares one metric of one arm. In its exported fields, lower values are always better. Times are in milliseconds
// for faults, and otherwise in microseconds. Throughput is held as the time per operation.
type Row struct {
	New, Arm, Metric string
	// Ratio is the new value divided by the base value, as the tables of the results have them. Low and High are its
	// confidence interval, which includes the drift between two results. Each is NaN if the data do not give it.
	Ratio, Low, High float64
	Floor            float64 // the measured noise floor, such as 0.02, or NaN
	Verdict          Verdict
	// Needed estimates the number of runs or trials per side that would make an inconclusive row conclusive. It is 0 for
	// other rows.
	Needed int
	// BaseValues and NewValues are the runs or trials to which a [Limit] applies. For paired arms, they cover only the
	// shared rounds. BaseMissing and NewMissing count those without a value.
	BaseValues, NewValues   stat.Sample
	BaseMissing, NewMissing int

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
	byFactor        bool             // the verdict comes from grossFactor, not from the confidence interval

	base, fresh analysis.Metric // the source of BaseValues and NewValues
	flattered   bool            // see result.Arm.Flattered; it concerns the new side
	part        analysis.Key    // see pair.partOf
	variants    *variants       // nil unless the host disturbed a side
}

// grossFactor is the ratio above which a row gets a verdict even if it has too few runs for a useful confidence
// interval. It is a heuristic without an error rate: a median or a throughput varies that much only if the host is
// disturbed for most of a run. It does not apply to tail latencies and outages, because a single stall can multiply
// those.
const grossFactor = 10

// gross returns Worse or Better if all values of one side exceed all values of the other side by more than a factor of
// grossFactor*(1+allowed), where allowed is at least the drift. Otherwise it returns Inconclusive.
func (r *Row) gross(allowed float64) Verdict {
	if !r.base.Definition().Robust || r.size() == 0 || r.BaseMissing != r.NewMissing {
		return Inconclusive
	}
	allowed = max(allowed, r.drift)
	switch a, b := r.groups(); {
	case min(slices.Min(a.Values), slices.Min(b.Values)) <= 0: // not a measured time
	case !a.LowerBound && slices.Min(b.Values) > grossFactor*(1+allowed)*slices.Max(a.Values):
		return Worse
	case !b.LowerBound && slices.Min(a.Values) > grossFactor*(1+allowed)*slices.Max(b.Values):
		return Better
	}
	return Inconclusive
}

// byLoad strips the batch size from the load levels, because the batch size is a setting of the arm.
func byLoad(all []analysis.Metric, closedRuns int) []analysis.Metric {
	for i := range all {
		m := &all[i]
		m.At, _, _ = strings.Cut(m.At, ",batch=")
		if strings.HasPrefix(m.At, "proposers=") {
			m.Missing = max(m.Missing, closedRuns-len(m.Values)) // a run may have ended before this load level
		}
	}
	return all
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

// times converts the values of a metric to the unit of a row.
func times(m analysis.Metric) []float64 {
	values := make([]float64, len(m.Values))
	for i, v := range m.Values {
		switch values[i] = v; {
		case m.HigherIsBetter():
			values[i] = 1e6 / v
		case m.Definition().Unit == metric.Millis:
			values[i] = v / 1e3
		}
	}
	return values
}

// groups returns the base and new samples as input for the statistical test.
func (r *Row) groups() (a, b stats.Group) {
	a = r.base.Group
	b = r.fresh.Group
	a.Values, b.Values = r.BaseValues, r.NewValues
	if a.Rounds != nil { // pairs need the order of the rounds
		a.Values, b.Values = times(r.base), times(r.fresh)
	} else {
		b.Rounds = nil
	}
	if r.base.HigherIsBetter() { // converting rates to times inverts the bounds, so swap them between the sides
		a.LowerBound, b.LowerBound = b.LowerBound, a.LowerBound
	}
	return a, b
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

// gated reports whether limits apply to the row; see Comparison.addPeak.
func (r *Row) gated() bool { return r.base.At != analysis.BestLevel || r.question != "" }

func (r *Row) name() string { return r.base.Key.String() }

func (r *Row) caption() string { return cmp.Or(r.label, r.name()) }

// secondary reports whether only a limit that names the metric applies to it. In an overview, that is so only for the
// parts that have a single run, and so no confidence interval: the sustained throughput and a search.
func (r *Row) secondary() bool {
	if r.question != "" {
		return r.question == overview.QuestionThroughput && r.size() < 2
	}
	return r.base.Definition().Secondary
}

func (r *Row) size() int { return min(len(r.BaseValues), len(r.NewValues)) }

func (r *Row) unit() string {
	if r.base.OfFault() {
		return "trial"
	}
	return "run"
}

// setValues sets the two sides of a row.
func (c *Comparison) setValues(row *Row, base, fresh analysis.Metric) {
	if !c.interleaved { // different results share no rounds, and may differ in length
		base.Rounds = nil
		base.Stalls = 0
		fresh.Stalls = 0
	}
	base.Group, fresh.Group = stats.Shared(base.Group, fresh.Group)

	row.base = base
	row.BaseValues = stat.Sorted(times(base))
	row.BaseMissing = base.Missing
	row.fresh = fresh
	row.NewValues = stat.Sorted(times(fresh))
	row.NewMissing = fresh.Missing
}

// metrics returns the metrics of both arms.
func (p pair) metrics(base, fresh *result.Result, of selection, time coverage) (was, now []analysis.Metric) {
	was = of(base, p.base, time)
	now = of(fresh, p.fresh, time)
	return withParts(was, p.base, now), withParts(now, p.fresh, was)
}

// withParts completes the metrics of an arm that has only reads or only writes, if the other side separates them.
func withParts(own []analysis.Metric, arm *result.Arm, other []analysis.Metric) []analysis.Metric {
	for _, m := range other {
		i := indexOf(own, analysis.Key{Name: analysis.Undivided(arm, m.Name), At: m.At})
		if i >= 0 && own[i].Key != m.Key {
			part := own[i]
			part.Key = m.Key
			own = append(own, part)
		}
	}
	return own
}

// partOf returns the second key of a metric if both arms have only writes, or both only reads. Otherwise it returns k.
func (p pair) partOf(k analysis.Key) analysis.Key {
	for _, name := range []string{"read_" + k.Name, "write_" + k.Name} {
		if analysis.Undivided(p.base, name) == k.Name && analysis.Undivided(p.fresh, name) == k.Name {
			return analysis.Key{Name: name, At: k.At}
		}
	}
	return k
}

func indexOf(all []analysis.Metric, key analysis.Key) int {
	return slices.IndexFunc(all, func(m analysis.Metric) bool { return m.Key == key })
}
