package versus

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// Options configure a comparison.
type Options struct {
	// Floor is a repeat of the base result (an A/A test), from which the drift is estimated. It may be nil.
	Floor *result.Result
	// Threshold is the equivalence margin, such as 0.05. Better and Worse require a confidence interval beyond the margin.
	// If Threshold is 0, the margin is 10%, and Better and Worse require only an interval that excludes 1.
	Threshold float64
	// Anyway allows comparing results that were measured under different conditions, and adds a warning.
	Anyway bool
}

// Validate returns an error if an option is out of range.
func (o Options) Validate() error {
	if !(o.Threshold >= 0 && o.Threshold < 1) {
		return fmt.Errorf("equivalence threshold = %v: must be at least 0 and below 1", o.Threshold)
	}
	return nil
}

// Comparison is the result of Compare or CompareArms.
type Comparison struct {
	Base     string // the name of the base result's directory, or of the first arm
	News     []string
	Rows     []Row
	Warnings []string // warnings about differing conditions, and the status of each result that is not ok
	Notes    []string // arms and metrics that only one side has
	// Gate is set by [Comparison.Check].
	Gate *result.Gate
	// Unsafe lists the results that failed a safety check. Doubtful lists the results that are not ok, followed by
	// Notes. If Doubtful is not empty, no regression limit passes.
	Unsafe, Doubtful []string

	options       Options
	dirs          []string           // of the compared results or overviews
	news          []*result.Result   // those to which thresholds apply
	ratios        int                // the number of rows that have one
	interleaved   bool               // the sides are arms of one result
	within        *result.Result     // the result whose arms are compared, if any
	sequential    *result.Sequential // of that result, if it was measured to a precision
	method        string             // describes the comparison of that result's arms, if they are paired
	changes       []string           // the differences in settings and versions, one line per result
	methods       []string           // for each part of two overviews, how its measurement changed
	leftOut       []string           // the parts of two overviews that are not compared, and why
	methodChanged bool               // see noteMethod
	searched      bool               // the base is an overview of 0.5.0 or earlier
	usualParts    []string           // of this kind of overview
	inTurns       string             // the command that compares the sides of two overviews in turns, if there is one
	unmatched     []unmatchedMetric
	errorFree     []Row // error rates of 0 on both sides, which only a limit can ask about

	headlineDiffers string // why the headline throughputs of two overviews are not compared, or ""

	tables      map[*result.Result]*result.Table
	overviews   map[string]string   // the name of each part's overview, by the part's directory
	conditions  map[string][]string // how the conditions of a side differ from the base's
	hostChanges map[string]float64  // the largest change in the calibration of a side; see hostChange

	sides    layout.Sides   // empty unless different systems are compared
	cautions layout.Caveats // of the sides
}

func newComparison(base string, o Options) *Comparison {
	return &Comparison{
		Base:        base,
		options:     o,
		tables:      map[*result.Result]*result.Table{},
		overviews:   map[string]string{},
		conditions:  map[string][]string{},
		hostChanges: map[string]float64{},
	}
}

// sideOf names a result, or the overview that it belongs to, so that the parts of an overview share their warnings. It
// omits the local path, because warnings are published.
func (c *Comparison) sideOf(r *result.Result) string {
	return cmp.Or(c.overviews[r.Dir], filepath.Base(r.Dir))
}

// nameOf names a result.
func (c *Comparison) nameOf(r *result.Result) string {
	if overview, ok := c.overviews[r.Dir]; ok {
		return "the part " + filepath.Base(r.Dir) + " of " + overview
	}
	return filepath.Base(r.Dir)
}

// unmatchedMetric is a secondary metric that only one side has. It affects only the limits that name it.
type unmatchedMetric struct {
	series *result.Series
	note   string
}

// Compare compares each new result with the base result, arm by arm. It returns a *ConditionsError if the conditions
// differ, and an error if the results have no metric in common.
func Compare(base *result.Result, news []*result.Result, o Options) (*Comparison, error) {
	c := newComparison(filepath.Base(base.Dir), o)
	c.dirs = []string{base.Dir}
	c.news = news
	if err := c.addBase(base); err != nil {
		return nil, err
	}
	for _, fresh := range news {
		c.News = append(c.News, filepath.Base(fresh.Dir))
		c.dirs = append(c.dirs, fresh.Dir)
		changed, err := c.addNew(base, fresh, allOf)
		if err != nil {
			return nil, err
		}
		c.describeChanges(filepath.Base(fresh.Dir), changeTexts(changed))
	}
	return c.finish()
}

// addBase checks the base result and its repeat.
func (c *Comparison) addBase(base *result.Result) error {
	c.checkValidity(base)
	floor := c.options.Floor
	if floor == nil {
		return nil
	}
	c.checkValidity(floor)
	pairs, _ := pairArms(base, floor)
	if differ := variables(base, floor, pairs); len(differ) > 0 {
		c.Warnings = append(c.Warnings, fmt.Sprintf("the noise floor %s is not a repeat of %s: it has %s",
			c.sideOf(floor), c.Base, strings.Join(changeTexts(differ), "; ")))
	}
	return c.accept(floor, differences(base, floor, pairs))
}

// selection chooses among the compared series of an arm.
type selection func(*result.Arm, []*result.Series) []*result.Series

func allOf(_ *result.Arm, all []*result.Series) []*result.Series { return all }

// addNew adds the rows of a new result, and returns how its settings, method and versions differ from the base's.
func (c *Comparison) addNew(base, fresh *result.Result, metrics selection) (changed []change, err error) {
	c.checkValidity(fresh)
	pairs, unpaired := pairArms(base, fresh)
	c.Notes = append(c.Notes, unpaired...)
	c.checkLoss(slices.Concat(base.Summary.Arms, fresh.Summary.Arms))
	if err := c.accept(fresh, differences(base, fresh, pairs)); err != nil {
		return nil, err
	}

	c.addSides(base, fresh)
	c.checkCalibrations(base, fresh, pairs)
	c.checkSlices(base, fresh)
	changed = slices.Concat(methods(base, fresh), variables(base, fresh, pairs), versions(base, fresh))
	first, firstErrorFree := len(c.Rows), len(c.errorFree)
	for _, p := range pairs {
		c.addRows(base, fresh, p, metrics)
	}

	if len(changed) == 0 && base.Manifest.Started.Equal(fresh.Manifest.Started) {
		c.markIdentical(c.sideOf(fresh), c.Rows[first:], c.errorFree[firstErrorFree:])
	}
	return changed, nil
}

// checkSlices warns if only one of two results was measured next to idle clusters.
func (c *Comparison) checkSlices(base, fresh *result.Result) {
	if analysis.NextToIdleClusters(base) == analysis.NextToIdleClusters(fresh) {
		return
	}
	sliced := base
	if analysis.NextToIdleClusters(fresh) {
		sliced = fresh
	}
	c.Warnings = append(c.Warnings, "only "+c.sideOf(sliced)+" was measured in slices next to idle clusters, "+
		"which may cause or hide a difference; repeat it with --interleave runs")
}

func (c *Comparison) describeChanges(name string, changed []string) {
	c.changes = append(c.changes,
		name+" has "+cmp.Or(strings.Join(changed, "; "), "the same settings under test and versions")+".")
}

// markIdentical flags the rows if a result is compared with itself or with a copy. The statistical test assumes
// independent samples, so it would report these rows as inconclusive.
func (c *Comparison) markIdentical(name string, rows, errorFree []Row) {
	if slices.ContainsFunc(rows, func(r Row) bool { return !slices.Equal(r.whole.Base.Values, r.whole.New.Values) }) {
		return
	}
	for i := range rows {
		rows[i].identical, rows[i].drift = true, 0
	}
	for i := range errorFree {
		errorFree[i].identical = true
	}
	c.Warnings = append(c.Warnings, name+" is the same measurement as the base, so this comparison tests nothing. "+
		"For an A/A test, run the benchmark twice")
}

// CompareArms compares each arm of a result with its first arm.
func CompareArms(r *result.Result, o Options) (*Comparison, error) {
	arms := r.Summary.Arms
	if len(arms) < 2 {
		return nil, fmt.Errorf("%s has only one arm: name a second result to compare it with", r.Dir)
	}

	c := newComparison(arms[0].Name, o)
	c.dirs = []string{r.Dir}
	c.interleaved = true
	c.within = r
	c.news = []*result.Result{r}
	c.method = analysis.Method(r)
	if s := r.Summary.Sequential; s != nil && s.Precision > 0 {
		c.sequential = s
	}

	c.checkValidity(r)
	c.checkLoss(arms)
	c.addSides(r)
	if o.Floor != nil {
		c.Warnings = append(c.Warnings, "the noise floor is not applied, because the arms of one result are interleaved")
	}

	for i := 1; i < len(arms); i++ {
		c.News = append(c.News, arms[i].Name)
		c.addRows(r, r, pair{&arms[0], &arms[i]}, allOf)
	}
	return c.finish()
}

// accept returns an error if r was measured under different conditions. With Options.Anyway, it adds a warning instead.
func (c *Comparison) accept(r *result.Result, differ []change) error {
	if len(differ) == 0 {
		return nil
	}
	if !c.options.Anyway {
		return &ConditionsError{Dir: r.Dir, Differences: changeTexts(differ)}
	}
	name := c.sideOf(r)
	c.conditions[name] = format.Distinct(append(c.conditions[name], changeTexts(differ)...)...)
	return nil
}

// collectWarnings adds the warnings that cover all parts of a side, and removes duplicates.
func (c *Comparison) collectWarnings() {
	for _, name := range slices.Sorted(maps.Keys(c.conditions)) {
		c.Warnings = append(c.Warnings, (&ConditionsError{Dir: name, Differences: c.conditions[name]}).Error())
	}
	for _, name := range slices.Sorted(maps.Keys(c.hostChanges)) {
		c.Warnings = append(c.Warnings, fmt.Sprintf("the host's calibrated latency changed by %s in %s, which may cause "+
			"or hide a difference", percentChange(c.hostChanges[name]), name))
	}
	c.Warnings = format.Distinct(c.Warnings...)
}

func (c *Comparison) finish() (*Comparison, error) {
	if err := c.options.Validate(); err != nil {
		return nil, err
	}
	if len(c.Rows) == 0 {
		return nil, errors.New("nothing to compare: the two sides have no metric in common")
	}

	c.collectWarnings()
	c.Doubtful = append(c.Doubtful, c.Notes...)
	for i := range c.Rows {
		c.decide(&c.Rows[i])
	}
	c.confirm()
	return c, nil
}

// rule returns the parameters of the statistical test for a row, without a correction.
func (c *Comparison) rule(r *Row) stats.Rule {
	rule := stats.Rule{Margin: c.options.Threshold, Drift: r.drift}
	if r.Floor > 0 && !c.interleaved {
		rule.Speedup = r.Floor
	}
	return rule
}

// checkValidity warns if the status of a result is not ok, or if its host was busy.
func (c *Comparison) checkValidity(r *result.Result) {
	table := c.tableOf(r)
	if slices.ContainsFunc(r.Summary.Findings, func(f result.Finding) bool { return f.Code == finding.HostBusy }) {
		c.Warnings = append(c.Warnings, "other processes kept a host busy while "+c.sideOf(r)+" was measured")
	}

	doubt := gate.Doubt(table)
	if doubt == "" {
		return
	}
	line := c.nameOf(r) + " " + doubt
	c.Warnings = append(c.Warnings, line)
	if table.Status == result.StatusUnsafe {
		c.Unsafe = append(c.Unsafe, line)
	}
	c.Doubtful = append(c.Doubtful, line)
}

// checkLoss warns if the packet loss of an arm was modeled.
func (c *Comparison) checkLoss(arms []result.Arm) {
	caution, _ := model.ModeledLoss(arms)
	c.Warnings = append(c.Warnings, strings.TrimSuffix(caution, "."))
}

type pair struct{ base, fresh *result.Arm }

// pairArms matches each arm with its [counterpart]. If both results have a single arm, it always pairs those. It
// returns a note for each unmatched arm.
func pairArms(base, fresh *result.Result) (pairs []pair, notes []string) {
	if len(base.Summary.Arms) == 1 && len(fresh.Summary.Arms) == 1 {
		return []pair{{&base.Summary.Arms[0], &fresh.Summary.Arms[0]}}, nil
	}
	for side, r := range []*result.Result{fresh, base} {
		for i := range r.Summary.Arms {
			name := r.Summary.Arms[i].Name
			if other := counterpart(r, []*result.Result{base, fresh}[side], name); other == nil {
				notes = append(notes, fmt.Sprintf("only %s has the arm %s", filepath.Base(r.Dir), name))
			} else if side == 0 {
				pairs = append(pairs, pair{other, &r.Summary.Arms[i]})
			}
		}
	}
	return pairs, notes
}

// counterpart returns the arm of other that corresponds to the named arm of r, or nil. It has the same name or, among
// the remaining arms, it is the only one that agrees in all settings that either result varies.
func counterpart(r, other *result.Result, name string) *result.Arm {
	if arm := namesake(r, other, name); arm != nil {
		return arm
	}

	own := model.Settings(namesake(r, r, name).Config)
	keys := append(variedKeys(r), variedKeys(other)...)
	agreeing := func(in, opposite *result.Result) (arms []*result.Arm) {
		for i := range in.Summary.Arms {
			arm := &in.Summary.Arms[i]
			settings := model.Settings(arm.Config)
			differs := func(key string) bool { return settings[key] != own[key] }
			if !slices.ContainsFunc(keys, differs) && namesake(in, opposite, arm.Name) == nil {
				arms = append(arms, arm)
			}
		}
		return arms
	}

	if arms := agreeing(other, r); len(keys) > 0 && len(arms) == 1 && len(agreeing(r, other)) == 1 {
		return arms[0]
	}
	return nil
}

// variedKeys returns the keys of the settings in which the arms of a result differ.
func variedKeys(r *result.Result) (keys []string) {
	counts := map[[2]string]int{}
	for i := range r.Summary.Arms {
		for key, value := range model.Settings(r.Summary.Arms[i].Config) {
			counts[[2]string{key, value}]++
		}
	}
	for setting, arms := range counts {
		if arms < len(r.Summary.Arms) {
			keys = append(keys, setting[0])
		}
	}
	return keys
}

// namesake returns the arm of other that has the name of an arm of r, or nil. The names may differ in letter case if
// that is unambiguous in both results.
func namesake(r, other *result.Result, name string) *result.Arm {
	if i := slices.IndexFunc(other.Summary.Arms, func(a result.Arm) bool { return a.Name == name }); i >= 0 {
		return &other.Summary.Arms[i]
	}
	if alike := armsLike(other, name); len(alike) == 1 && len(armsLike(r, name)) == 1 {
		return alike[0]
	}
	return nil
}

// armsLike returns the arms that have the name in any letter case.
func armsLike(r *result.Result, name string) (arms []*result.Arm) {
	for i := range r.Summary.Arms {
		if strings.EqualFold(r.Summary.Arms[i].Name, name) {
			arms = append(arms, &r.Summary.Arms[i])
		}
	}
	return arms
}

// addRows adds a row for each metric that both arms have, and notes the others.
func (c *Comparison) addRows(base, fresh *result.Result, p pair, selected selection) {
	was := c.seriesOf(base, p.base, selected)
	now := c.seriesOf(fresh, p.fresh, selected)
	var repeat []*result.Series
	if floor := c.options.Floor; floor != nil && counterpart(base, floor, p.base.Name) != nil {
		repeat = c.seriesOf(floor, counterpart(base, floor, p.base.Name), selected)
	}

	for _, b := range now {
		if find(was, keyOf(b)) == nil {
			c.noteUnmatched(b, fresh, p.fresh)
		}
	}

	add := func(k analysis.Key) {
		row := c.newRow(base, fresh, p, k, gate.Pair{Base: find(was, k), New: find(now, k), Interleaved: c.interleaved})
		if row.pair.Base.Unit == metric.Fraction && row.pair.Base.Errors.Errors+row.pair.New.Errors.Errors == 0 {
			c.errorFree = append(c.errorFree, row)
			return
		}

		floorError := 0.0
		if again := find(repeat, k); again != nil {
			aa := gate.Pair{Base: row.pair.Base, New: again}.Undisturbed()
			found := stats.Rule{}.Compare(aa.Base.Group, aa.New.Group)
			row.Floor = max(found.Ratio, 1/found.Ratio) - 1
			floorError = found.High/found.Ratio - 1
		}
		if !c.interleaved {
			_, fixedUs := hostChange(base, fresh, p.base)
			row.allowForDrift(fixedUs, floorError)
		}
		c.Rows = append(c.Rows, row)
	}

	for _, a := range was {
		if find(now, keyOf(a)) == nil {
			c.noteUnmatched(a, base, p.base)
		} else {
			add(keyOf(a))
		}
	}

	// If only the new arm separates reads and writes, the base has one of those under its second name.
	for _, b := range now {
		if a := find(was, keyOf(b)); a != nil && a.Metric != b.Metric && b.Alias == "" {
			add(keyOf(b))
		}
	}
}

// noteUnmatched records a metric that only one side has.
func (c *Comparison) noteUnmatched(s *result.Series, r *result.Result, arm *result.Arm) {
	note := fmt.Sprintf("only %s, %s has the metric %s", c.nameOf(r), arm.Name, keyOf(s))
	switch {
	case s.Point == analysis.BestLevel && len(c.overviews) == 0: // a limit covers the levels instead
	case len(c.overviews) == 0 && isSecondary(s): // an overview has no secondary metrics
		c.unmatched = append(c.unmatched, unmatchedMetric{s, note})
	default:
		c.Notes = append(c.Notes, note)
	}
}
