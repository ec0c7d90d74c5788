package versus

import (
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/stat"
)

// Verdict is the answer on one metric.
type Verdict string

// The verdicts; see the package comment.
const (
	Better        Verdict = "better"
	Worse         Verdict = "worse"
	Same          Verdict = "the same"
	CannotResolve Verdict = "cannot resolve"
)

// significance is the probability, after Holm's correction, below which a difference counts.
const significance = .05

// hintFactor is the difference that Row.Needed is about.
const hintFactor = 1.05

// Row is one metric of one arm: NEW against BASE.
type Row struct {
	New, Arm, Metric string
	BaseValues       stat.Sample
	NewValues        stat.Sample
	// Ratio is by which factor NEW is typically larger than BASE (stat.Ratio), not the one between their medians; Low and
	// High are its interval, NaN when there are too few values.
	Ratio, Low, High float64
	P                float64 // corrected
	// Floor is how far from 1 the ratio of two results of the same is; NaN when it was not measured.
	Floor   float64
	Verdict Verdict
	// BaseMissing and NewMissing are how many runs or trials have no value: nothing is said when there are any in NEW
	// that are not in BASE, as the values that are there are the better ones.
	BaseMissing, NewMissing int
	// Needed is how many values each side needs to see a difference of 5 %; 0 when that cannot be said.
	Needed int

	unit unit
}

// Comparison is what Compare found.
type Comparison struct {
	Base     string // the folder's name
	News     []string
	Rows     []Row
	Warnings []string // conditions that were not the same, results that do not hold
	Notes    []string // what only one side has
	// Unsafe names results that lost acknowledged writes; Doubtful those that do not hold, and what one side lacks: no
	// limit can be said to hold then.
	Unsafe, Doubtful []string
	options          Options
	// interleaved says that both sides ran in turns.
	interleaved bool
	// changed is what differs between base and each of News: conditions that Options.Anyway accepted, then
	// variables and versions.
	changed map[string][]change
	// unlike are the warnings of conditions that Options.Anyway accepted.
	unlike []string
	// unsound are the results that do not hold.
	unsound []string
}

// Compare compares each of news with base, arm by arm. It returns a *ConditionsError when what was measured is not the
// same, and an error when there is nothing to compare.
func Compare(base *result.Result, news []*result.Result, o Options) (*Comparison, error) {
	if err := o.Validate(); err != nil {
		return nil, err
	}
	c := &Comparison{Base: filepath.Base(base.Dir), options: o, changed: map[string][]change{}}
	c.judge(base)
	if err := c.judgeFloor(base); err != nil {
		return nil, err
	}
	for _, fresh := range news {
		c.News = append(c.News, filepath.Base(fresh.Dir))
		c.judge(fresh)
		pairs := c.pair(base, fresh)
		differ := differences(base, fresh, pairs)
		if err := c.accept(fresh, differ); err != nil {
			return nil, err
		}
		c.changed[filepath.Base(fresh.Dir)] = slices.Concat(differ, variables(base, fresh, pairs), versions(base, fresh))
		for _, p := range pairs {
			c.compareArms(base, fresh, p)
		}
	}
	return c.finish()
}

// accept refuses a result of other conditions, unless it is to be compared anyway.
func (c *Comparison) accept(r *result.Result, differ []change) error {
	if len(differ) == 0 {
		return nil
	}
	err := &ConditionsError{Dir: r.Dir, Differences: changeTexts(differ)}
	if !c.options.Anyway {
		return err
	}
	c.Warnings = append(c.Warnings, err.Error())
	c.unlike = append(c.unlike, filepath.Base(r.Dir)+" was measured under other conditions, which --anyway accepts: "+
		strings.Join(err.Differences, "; ")+".")
	return nil
}

// CompareArms compares the arms of one result with its first one.
func CompareArms(r *result.Result, o Options) (*Comparison, error) {
	if err := o.Validate(); err != nil {
		return nil, err
	}
	if len(r.Summary.Arms) < 2 {
		return nil, fmt.Errorf("%s has one arm: give a second result to compare with", r.Dir)
	}
	first := &r.Summary.Arms[0]
	c := &Comparison{Base: first.Name, options: o, interleaved: true}
	c.judge(r)
	for i := range r.Summary.Arms[1:] {
		arm := &r.Summary.Arms[1+i]
		c.News = append(c.News, arm.Name)
		c.compareArms(r, r, pair{base: first, fresh: arm})
	}
	return c.finish()
}

func (c *Comparison) finish() (*Comparison, error) {
	if len(c.Rows) == 0 {
		return nil, errors.New("there is nothing to compare: no arm has a metric that the other has too")
	}
	raw := make([]float64, len(c.Rows))
	for i := range c.Rows {
		raw[i] = c.Rows[i].P
	}
	for i, p := range stat.Holm(raw) {
		c.Rows[i].P = p
		c.Rows[i].Needed, _ = stat.SampleFor(hintFactor, c.Rows[i].BaseValues, len(c.Rows))
		c.Rows[i].Verdict = c.verdict(&c.Rows[i])
	}
	return c, nil
}

// judge warns of a result that does not hold.
func (c *Comparison) judge(r *result.Result) {
	for i := range r.Summary.Arms {
		for _, f := range r.Summary.Arms[i].Faults {
			if f.NoFailover != nil {
				line := fmt.Sprintf("%s, %s: %s after %s in %d of %d trials, so its outages are not compared",
					filepath.Base(r.Dir), r.Summary.Arms[i].Name, f.NoFailover, f.Kind, f.NoFailover.Trials, f.Trials)
				c.Doubtful, c.Warnings, c.unsound = append(c.Doubtful, line), append(c.Warnings, line), append(c.unsound, line)
			}
		}
	}
	line := fmt.Sprintf("%s is %s", filepath.Base(r.Dir), r.Summary.Verdict)
	switch r.Summary.Verdict {
	case result.VerdictOK:
		return
	case result.VerdictUnsafe:
		c.Unsafe = append(c.Unsafe, line)
	default:
		c.Doubtful = append(c.Doubtful, line)
	}
	c.Warnings, c.unsound = append(c.Warnings, line), append(c.unsound, line)
}

type pair struct{ base, fresh *result.Arm }

// judgeFloor checks that the noise floor is of what base is of.
func (c *Comparison) judgeFloor(base *result.Result) error {
	floor := c.options.Floor
	if floor == nil {
		return nil
	}
	c.judge(floor)
	var pairs []pair
	for i := range base.Summary.Arms {
		if other := armOf(floor, base.Summary.Arms[i].Name); other != nil {
			pairs = append(pairs, pair{&base.Summary.Arms[i], other})
		}
	}
	if differ := variables(base, floor, pairs); len(differ) > 0 {
		c.Warnings = append(c.Warnings, fmt.Sprintf("the noise floor %s is not a repeat of %s: it has %s",
			filepath.Base(floor.Dir), c.Base, strings.Join(changeTexts(differ), "; ")))
	}
	return c.accept(floor, differences(base, floor, pairs))
}

// pair returns the arms that both results have: those of the same name, or the only ones.
func (c *Comparison) pair(base, fresh *result.Result) []pair {
	if len(base.Summary.Arms) == 1 && len(fresh.Summary.Arms) == 1 {
		return []pair{{&base.Summary.Arms[0], &fresh.Summary.Arms[0]}}
	}
	var pairs []pair
	for i := range fresh.Summary.Arms {
		arm := &fresh.Summary.Arms[i]
		if other := armOf(base, arm.Name); other != nil {
			pairs = append(pairs, pair{other, arm})
		} else {
			c.lacks(fmt.Sprintf("%s has the arm %s, %s has not", filepath.Base(fresh.Dir), arm.Name, c.Base))
		}
	}
	for i := range base.Summary.Arms {
		if name := base.Summary.Arms[i].Name; armOf(fresh, name) == nil {
			c.lacks(fmt.Sprintf("%s has the arm %s, %s has not", c.Base, name, filepath.Base(fresh.Dir)))
		}
	}
	return pairs
}

func armOf(r *result.Result, name string) *result.Arm {
	for i := range r.Summary.Arms {
		if r.Summary.Arms[i].Name == name {
			return &r.Summary.Arms[i]
		}
	}
	return nil
}

func (c *Comparison) compareArms(base, fresh *result.Result, p pair) {
	for _, b := range metricsOf(fresh, p.fresh) {
		if _, ok := metricOf(base, p.base, b.name); !ok {
			c.lacksMetric(b.name, p.fresh.Name, p.base.Name, fresh)
		}
	}
	for _, a := range metricsOf(base, p.base) {
		b, ok := metricOf(fresh, p.fresh, a.name)
		if !ok {
			c.lacksMetric(a.name, p.base.Name, p.fresh.Name, base)
			continue
		}
		row := Row{
			New: filepath.Base(fresh.Dir), Arm: p.fresh.Name, Metric: a.name, unit: a.unit,
			BaseValues: a.values, NewValues: b.values, BaseMissing: a.missing, NewMissing: b.missing,
			Low: math.NaN(), High: math.NaN(), Floor: c.floor(p.base.Name, a),
		}
		row.Ratio, _ = stat.Ratio(a.values, b.values)
		if low, high, ok := stat.RatioInterval(a.values, b.values); ok {
			row.Low, row.High = low, high
		}
		row.P, _ = stat.RankSum(a.values, b.values)
		c.Rows = append(c.Rows, row)
	}
}

// lacksMetric notes a metric that one arm has, in the result, and the other one has not.
func (c *Comparison) lacksMetric(metric, of, not string, in *result.Result) {
	if c.interleaved {
		c.lacks(fmt.Sprintf("%s was measured of %s, not of %s", metric, of, not))
		return
	}
	c.lacks(fmt.Sprintf("%s of %s was measured in %s only", metric, of, filepath.Base(in.Dir)))
}

// lacks notes what only one side has.
func (c *Comparison) lacks(what string) {
	c.Notes = append(c.Notes, what)
	c.Doubtful = append(c.Doubtful, what)
}

// floor returns how far two results of the same are apart in a metric, or NaN.
func (c *Comparison) floor(arm string, base metric) float64 {
	if c.options.Floor == nil {
		return math.NaN()
	}
	other := armOf(c.options.Floor, arm)
	if other == nil {
		return math.NaN()
	}
	again, ok := metricOf(c.options.Floor, other, base.name)
	if !ok {
		return math.NaN()
	}
	ratio, _ := stat.Ratio(base.values, again.values)
	return max(ratio, 1/ratio) - 1
}

// driftAssumed is how far two results of identical code may be apart where nobody measured it: a machine has other
// neighbours some minutes later. Six runs of a commit, and six more right after them, differed by 2.8 %, with p = 0.03.
const driftAssumed = 0.05

// verdict decides by where the whole interval lies (rule R17).
func (c *Comparison) verdict(r *Row) Verdict {
	if math.IsNaN(r.Low) || r.BaseMissing != r.NewMissing {
		return CannotResolve
	}
	limit := 1 + c.options.Threshold
	switch {
	case !math.IsNaN(r.Floor):
		limit = max(limit, 1+r.Floor)
	case !c.interleaved:
		limit = max(limit, 1+driftAssumed)
	}
	switch {
	case r.Low > limit && r.P < significance:
		return Worse
	case r.High < 1/limit && r.P < significance:
		return Better
	case c.options.Threshold > 0 && r.High <= 1+c.options.Threshold && r.Low >= 1/(1+c.options.Threshold):
		return Same
	default:
		return CannotResolve
	}
}

// Gate is the answer of limits on a comparison, the worst of its rows'.
type Gate int

// The answers, from good to bad.
const (
	GateHeld Gate = iota
	GateUnknown
	GateFailed
)

// Check applies limits: failed when a regression beyond its limit is resolved, unknown when it cannot be ruled out,
// held when all intervals lie below. Beyond its limit is what the verdict of the row would call worse: by more than
// the noise floor, and p after its correction. Nothing holds for sure when a result does not, or one side lacks a
// metric. The sentences are of the rows that are not held. A limit of a metric that was not compared is an error: a
// gate that cannot fail is worse than none (trap T11).
func (c *Comparison) Check(limits []Limit) (Gate, []string, error) {
	gate := GateHeld
	var lines []string
	if len(limits) > 0 && len(c.Doubtful) > 0 {
		gate, lines = GateUnknown, append(lines, c.Doubtful...)
	}
	for _, l := range limits {
		found := false
		for i := range c.Rows {
			r := &c.Rows[i]
			if l.Metric != "" && l.Metric != r.Metric {
				continue
			}
			found = true
			answer := l.check(r)
			gate = max(gate, answer)
			switch answer {
			case GateFailed:
				lines = append(lines, fmt.Sprintf("%s, %s, %s: typically %.3g times as much, at least %.3g; %.4g is "+
					"allowed", r.New, r.Arm, r.Metric, r.Ratio, r.Low, 1+l.Most))
			case GateUnknown:
				lines = append(lines, fmt.Sprintf("%s, %s, %s: more than %.4g times as much can be neither shown nor ruled out",
					r.New, r.Arm, r.Metric, 1+l.Most))
			case GateHeld:
			}
		}
		if !found {
			return gate, nil, fmt.Errorf("maximal regression of %q: %w; compared were %q",
				l.Metric, ErrNoSuchMetric, c.metrics())
		}
	}
	return gate, lines, nil
}

func (l Limit) check(r *Row) Gate {
	switch {
	case math.IsNaN(r.Low), r.BaseMissing != r.NewMissing:
		return GateUnknown
	case r.Low > 1+l.Most && r.P < significance && (math.IsNaN(r.Floor) || r.Low > 1+r.Floor):
		return GateFailed
	case r.High <= 1+l.Most:
		return GateHeld
	default:
		return GateUnknown
	}
}

func (c *Comparison) metrics() []string {
	var names []string
	seen := map[string]bool{}
	for i := range c.Rows {
		if name := c.Rows[i].Metric; !seen[name] {
			seen[name] = true
			names = append(names, name)
		}
	}
	return names
}
