package answer

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/label"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// listedMax is the maximum length of a list of arms in a sentence. A longer one would not fit a title.
const listedMax = 56

// MetricLabel names a metric with its fault or load level, such as "leader-kill outage" or "throughput (64 clients)".
func MetricLabel(s *model.Study, key analysis.Key) string {
	if all, region := key.CutRegion(); region != "" {
		return MetricLabel(s, all) + " from " + region
	}

	name := key.Definition().Label
	switch {
	case key.At == "":
		return name
	case ofFault(key):
		return key.At + " " + name
	case OfOpenLoop(key):
		return name + " (" + openLabel(s, key.At) + ")"
	case key.At == analysis.BestLevel:
		return "peak " + name
	case key.At == analysis.AllPoints:
		return name + " over all loads"
	case key.At == analysis.Knee:
		return "maximum " + name
	default:
		return name + " (" + loadLabel(s, key.At) + ")"
	}
}

// OfOpenLoop reports whether a metric belongs to an open loop that follows a closed loop.
func OfOpenLoop(key analysis.Key) bool {
	loop, _, _ := strings.Cut(key.At, ",")
	return loop == analysis.FixedRate
}

// openLabel names a rate of such an open loop. It omits the rate if there is only one, or if the arms differ in it.
func openLabel(s *model.Study, at string) string {
	var rates []string
	several := false
	for _, a := range s.Arms {
		several = several || len(a.Open) > 1
		for i, p := range a.Open {
			if analysis.OpenRate(&a.Arm, i) == at {
				rates = format.Distinct(append(rates, format.Offered(p.OfferedPerS))...)
			}
		}
	}

	if !several || len(rates) != 1 {
		return "open loop"
	}
	return "open loop at " + rates[0]
}

// columnLabels names the metrics of a table. If they share a load level, the labels omit it, and load names it.
func columnLabels(s *model.Study, metrics []analysis.Key) (labels []string, load string) {
	var levels []string
	for _, key := range metrics {
		if strings.Contains(key.At, "=") {
			levels = format.Distinct(append(levels, key.At)...)
		}
	}

	for _, key := range metrics {
		if len(levels) == 1 && key.At == levels[0] && metrics[0].At == levels[0] {
			key.At = ""
			load = loadLabel(s, levels[0])
		}
		labels = append(labels, MetricLabel(s, key))
	}
	return labels, load
}

// loadLabel names a load level, such as "64 clients, 1 KiB".
func loadLabel(s *model.Study, at string) string {
	names, parts := analysis.Axes(at)
	for i, name := range names {
		switch n, _ := strconv.Atoi(strings.TrimSuffix(parts[i], "B")); name {
		case "proposers":
			parts[i] = format.Plural(n, "client")
			if s.Any("closed.saturate", "true") {
				parts[i] = "up to " + parts[i]
			}
		case "payload":
			parts[i] = format.Size(n)
		case "rate":
			perS, _ := strconv.ParseFloat(strings.TrimSuffix(parts[i], "/s"), 64)
			parts[i] = format.Offered(perS)
		case "batch":
			parts[i] = "batches of " + parts[i]
		case "in_flight":
			parts[i] += " in flight"
		}
	}
	return strings.Join(parts, ", ")
}

func sampleNoun(key analysis.Key) string {
	if ofFault(key) {
		return "trial"
	}
	return "run"
}

// naming returns how a sentence refers to some arms. given opens the sentence with the varied settings that they share,
// as in "with pipelining on, ". The labels have only the settings in which they differ.
func naming(s *model.Study, arms []string) (given string, labels []string) {
	var shared []string
	for setting := range strings.SplitSeq(arms[0], ",") {
		lacks := func(arm string) bool { return !slices.Contains(strings.Split(arm, ","), setting) }
		varied := slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return lacks(a.Name) })
		if varied && !slices.ContainsFunc(arms, lacks) {
			shared = append(shared, setting)
		}
	}

	calls := s.Calls
	if len(shared) > 0 {
		settings := strings.Join(shared, ",")
		given = "with " + inWords(label.Of([]string{settings}).Of(settings)) + ", "
		calls = label.Of(arms)
	}
	for _, arm := range arms {
		labels = append(labels, quoted(calls.Of(arm)))
	}
	return given, labels
}

// fixedSettings names the settings of the axes that have only one value, except for impairments.
func fixedSettings(s *model.Study) (names []string) {
	for setting := range strings.SplitSeq(s.Arms[0].Name, ",") {
		axis, _, isSetting := strings.Cut(setting, "=")
		lacks := func(a *model.Arm) bool { return !slices.Contains(strings.Split(a.Name, ","), setting) }
		if isSetting && !analysis.Impairs(axis) && !slices.ContainsFunc(s.Arms, lacks) {
			names = append(names, inWords(label.Of([]string{setting}).Of(setting)))
		}
	}
	return names
}

// quoted returns a label for use in a sentence. One with several settings gets quotes, which keep them together.
func quoted(text string) string {
	if strings.Contains(text, ", ") {
		return "“" + inWords(text) + "”"
	}
	return inWords(text)
}

// inWords formats each setting of a label, so that a table and a sentence call it the same: "no disconnect hints, TCP".
func inWords(text string) string {
	settings := strings.Split(text, ", ")
	for i, setting := range settings {
		settings[i] = format.Arm(setting)
	}
	return strings.Join(settings, ", ")
}

// listed joins labels, or counts them if they are too many for a title. It always names a pair.
func listed(labels []string) string {
	if text := format.Listed(labels); len(labels) <= 2 || utf8.RuneCountInString(text) <= listedMax {
		return text
	}
	return format.Plural(len(labels), "setting")
}
