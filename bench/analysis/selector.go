package analysis

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result/metric"
)

// String returns the name by which users select the metric, such as outage[leader-kill].
func (k Key) String() string {
	if k.At == "" {
		return k.Name
	}
	return k.Name + "[" + k.At + "]"
}

// OfFault reports whether the metric is measured per fault trial instead of per run.
func (k Key) OfFault() bool { return k.Definition().In(metric.Fault) }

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

	statistics := []string{"min", "p50", "p90", "p95", "p99", "p999", "max"}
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
func (s Selector) OfFault() bool { return Key{Name: s.Metric}.OfFault() }

// Matches reports whether the selector selects metric k. The statistic p50 also matches the plain name of a fault
// metric, which represents the typical trial.
func (s Selector) Matches(k Key) bool {
	named := k.Name == s.Metric+"."+s.Statistic || (k.Name == s.Metric && (s.Statistic == "" || s.Statistic == "p50"))
	return named && s.Includes(k.At)
}

// Includes reports whether the given fault kind or load level contains every comma-separated part of s.At.
func (s Selector) Includes(at string) bool {
	return s.At == "" || !slices.ContainsFunc(strings.Split(s.At, ","), func(part string) bool {
		return !slices.Contains(strings.Split(at, ","), strings.TrimSpace(part))
	})
}
