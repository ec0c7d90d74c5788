package gate

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
)

// Selector is a parsed metric name for --threshold and --max-regression. Its form is METRIC or METRIC.STATISTIC,
// optionally followed by a fault kind or load level in square brackets.
type Selector struct {
	Metric    string
	Statistic string // empty for per-run metrics; defaults to p50 for fault metrics
	At        string // "" selects all fault kinds or load levels
}

var selectorForm = regexp.MustCompile(`^([a-z_][a-z0-9_]*)(?:\.([a-z0-9.]+))?(?:\[([^\]]+)\])?$`)

// ParseSelector parses a name such as response.p99, outage, outage.p95[leader-kill] or throughput[proposers=64].
func ParseSelector(text string) (Selector, error) {
	canonical := strings.ToLower(text)
	if name, value, ok := strings.Cut(text, "="); ok { // the value of a load point can have a unit
		canonical = strings.ToLower(name) + "=" + value
	}

	parts := selectorForm.FindStringSubmatch(canonical)
	if parts == nil {
		return Selector{}, fmt.Errorf("%q is not a valid metric name (examples: response.p99, outage[leader-kill])", text)
	}

	s := Selector{Metric: parts[1], Statistic: strings.Replace(parts[2], "p99.9", "p999", 1), At: parts[3]}
	if s.Statistic == "" && s.OfFault() {
		s.Statistic = "p50"
	}

	var families []string
	for _, m := range metric.All() {
		if m.Gated() && !slices.Contains(families, m.Family()) {
			families = append(families, m.Family())
		}
	}

	statistics := metric.Statistics()
	switch m := s.Definition(); {
	case !m.Gated() && m.AB != nil:
		return Selector{}, fmt.Errorf("only raftmark ab measures %s; a stored result has %s", s.Metric,
			strings.Join(families, ", "))
	case !m.Gated():
		return Selector{}, fmt.Errorf("metric %q must be one of %s", s.Metric, strings.Join(families, ", "))
	case m.PerRun() && s.Statistic != "":
		return Selector{}, fmt.Errorf("%s takes no statistic: remove .%s", s.Metric, parts[2])
	case !m.PerRun() && !slices.Contains(statistics, s.Statistic):
		return Selector{}, fmt.Errorf("statistic %q must be one of %s, as in %s.p99", parts[2],
			strings.Join(statistics, ", "), s.Metric)
	}

	return s, nil
}

// Definition returns the definition of the first metric in the selected metric family.
func (s Selector) Definition() metric.Metric { return metric.Named(s.Metric) }

// OfFault reports whether the selected metric is measured per fault trial.
func (s Selector) OfFault() bool { return s.Definition().In(metric.Fault) }

// Region returns the region of the clients in a name such as response.p99[region=oregon], or "".
func (s Selector) Region() string {
	if region, ok := strings.CutPrefix(s.At, "region="); ok && !strings.Contains(region, ",") {
		return region
	}
	return ""
}

// Name returns the metric with its statistic, such as response.p99.
func (s Selector) Name() string { return strings.TrimSuffix(s.Metric+"."+s.Statistic, ".") }

// Matches reports whether the selector selects a metric at a fault kind or load level. The statistic p50 also matches
// the plain name of a fault metric, which represents the typical trial.
func (s Selector) Matches(name, at string) bool {
	return (name == s.Name() || (name == s.Metric && s.Statistic == "p50")) && s.Includes(at)
}

// Selects is like [Selector.Matches] for a series under either of its names.
func (s Selector) Selects(series *result.Series) bool {
	return s.Matches(series.Metric, series.Point) || s.Matches(series.Alias, series.Point)
}

// Includes reports whether the given fault kind or load level contains every comma-separated part of s.At.
func (s Selector) Includes(at string) bool {
	return s.At == "" || !slices.ContainsFunc(strings.Split(s.At, ","), func(part string) bool {
		return !slices.Contains(strings.Split(at, ","), strings.TrimSpace(part))
	})
}
