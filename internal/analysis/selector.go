package analysis

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// String returns the name by which users select the metric, such as outage[leader-kill].
func (k Key) String() string {
	if k.At == "" {
		return k.Name
	}
	return k.Name + "[" + k.At + "]"
}

// OfFault reports whether the metric has a value per trial of a fault, and not per run.
func (k Key) OfFault() bool { return k.Name == Outage || k.Name == Leaderless }

// Selector is a metric name as --threshold and --max-regression take it: METRIC[.STATISTIC][[FAULT or LOAD POINT]].
type Selector struct {
	Metric    string
	Statistic string // "" for throughput; p50 by default for outage and leaderless
	At        string // "" selects all fault kinds or load points
}

var selectorForm = regexp.MustCompile(`^([a-z_]+)(?:\.([a-z0-9.]+))?(?:\[([^\]]+)\])?$`)

// ParseSelector parses a name such as response.p99, outage, outage.p95[leader-kill] or throughput[proposers=64].
func ParseSelector(text string) (Selector, error) {
	parts := selectorForm.FindStringSubmatch(text)
	if parts == nil {
		return Selector{}, fmt.Errorf("%q is not a valid metric name (examples: response.p99, outage[leader-kill])", text)
	}
	s := Selector{Metric: parts[1], Statistic: strings.Replace(parts[2], "p99.9", "p999", 1), At: parts[3]}
	if s.Statistic == "" && s.OfFault() {
		s.Statistic = "p50"
	}
	metrics := []string{Outage, Leaderless, "response", "service", Throughput}
	statistics := []string{"min", "p50", "p90", "p95", "p99", "p999", "max"}
	switch {
	case !slices.Contains(metrics, s.Metric):
		return Selector{}, fmt.Errorf("metric %q must be one of %s", s.Metric, strings.Join(metrics, ", "))
	case s.Metric == Throughput && s.Statistic != "":
		return Selector{}, fmt.Errorf("throughput takes no statistic: remove .%s", parts[2])
	case s.Metric != Throughput && !slices.Contains(statistics, s.Statistic):
		return Selector{}, fmt.Errorf("statistic %q must be one of %s, as in %s.p99", parts[2],
			strings.Join(statistics, ", "), s.Metric)
	}
	return s, nil
}

// OfFault reports whether the selector names a metric of faults.
func (s Selector) OfFault() bool { return Key{Name: s.Metric}.OfFault() }

// Matches reports whether the selector names a metric. The p50 of a fault's metric stands for its typical trial.
func (s Selector) Matches(k Key) bool {
	named := k.Name == s.Metric+"."+s.Statistic || k.Name == s.Metric && (s.Statistic == "" || s.Statistic == "p50")
	return named && s.Includes(k.At)
}

// Includes reports whether a fault kind or load point has all the parts that the selector names.
func (s Selector) Includes(at string) bool {
	return s.At == "" || !slices.ContainsFunc(strings.Split(s.At, ","), func(part string) bool {
		return !slices.Contains(strings.Split(at, ","), strings.TrimSpace(part))
	})
}
