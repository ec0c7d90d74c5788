package scenario

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/internal/choice"
	"github.com/raftmark/raftmark/internal/settings"
	"github.com/raftmark/raftmark/server"
)

// normalizeFields gives the fixed choices in the fields of s their canonical spelling.
func (s *Scenario) normalizeFields() {
	choice.Normalize(s)
	if s.Leader == "0" {
		s.Leader = ""
	}
	if s.Load.Sizes != "" && s.hasValidSizes() {
		s.Load.Payload = Size(s.Workload().PayloadMean())
	}
	for i, plan := range s.Faults {
		if kind := choice.Match(plan.Kind, faultkind.Names()...); kind != plan.Kind { // copies of s can share the slice
			s.Faults[i].Kind = kind
		}
	}
	*s = s.matchSystems(SystemRaftmark, SystemFloor)
}

// matchSystems returns s with the spelling of names in the key and the axis "system".
func (s Scenario) matchSystems(names ...string) Scenario {
	if s.Placement == PlacementTestbed { // a system file chooses its own name
		return s
	}
	s.System = choice.Match(s.System, names...)
	if values := slices.Clone(s.Axes["system"]); len(values) > 0 {
		for i := range values {
			values[i] = choice.Match(values[i], names...)
		}
		s.Axes = maps.Clone(s.Axes)
		s.Axes["system"] = values
	}
	return s
}

// normalize is normalizeFields for a decoded file. It includes the node settings and the axes.
func (s *Scenario) normalize() {
	s.normalizeFields()
	s.RoundTrips = s.RoundTrips.clone()
	if len(s.Priorities) == 0 {
		s.Priorities = nil
	}
	if len(s.Thresholds) == 0 {
		s.Thresholds = nil
	}
	for key, text := range s.Node {
		s.Node[key] = nodeSpelling(key, text)
	}
	for key, values := range s.Axes {
		s.Axes[key] = s.axisSpelling(key, values)
	}
}

// respellLiterals gives unquoted numbers and booleans one spelling where a scenario keeps them as text. Arm names
// consist of that text, so [0.10] and [0.1] must be the same axis.
func (s *Scenario) respellLiterals(given givenValues) {
	for key, value := range given.Node {
		s.Node[key] = literalSpelling(s.Node[key], value, false)
	}
	for key, value := range given.Vars {
		s.Vars[key] = literalSpelling(s.Vars[key], value, true)
	}
	for key, values := range given.Axes {
		isVariable := setters(&Scenario{})[key] == nil && !strings.HasPrefix(key, "node.")
		for i, value := range values[:min(len(values), len(s.Axes[key]))] {
			s.Axes[key][i] = literalSpelling(s.Axes[key][i], value, isVariable)
		}
	}
}

// literalSpelling returns the canonical spelling of text, which YAML reads as value. A system's variable may be a
// version such as 3.10, or a file mode such as 0644, so it keeps its digits.
func literalSpelling(text string, value any, isVariable bool) string {
	switch value := value.(type) {
	case bool:
		return strconv.FormatBool(value)
	case int:
		isOctal := len(text) > 1 && text[0] == '0' && text[1] != 'x'
		if !isOctal {
			return strconv.Itoa(value)
		}
	case float64:
		if !isVariable && strings.Contains(text, ".") {
			return fmt.Sprint(value)
		}
	}
	return text
}

// nodeSpelling returns the canonical spelling of the value of a node setting. YAML keywords, such as True,
// keep theirs; see [Scenario.axisSpelling].
func nodeSpelling(key, text string) string {
	if slices.Contains([]string{"true", "false", "null"}, strings.ToLower(text)) && key != "machine" {
		return text
	}
	return choice.Spelling(text, func(text string) (c server.Config, err error) {
		err = settings.Set(&c, key, text, false)
		return c, err
	})
}

// axisSpelling returns the canonical spelling of the values of an axis. A switch keeps its spelling, because the
// arm names of stored results have it.
func (s Scenario) axisSpelling(key string, values []string) (canonical []string) {
	switch setters(&Scenario{})[key].(type) {
	case *bool, **bool, switchAxis:
		return slices.Clone(values)
	}
	for _, value := range values {
		canonical = append(canonical, choice.Spelling(value, func(text string) (Scenario, error) {
			varied := s.Clone()
			err := varied.Set(key, text)
			return varied, err
		}))
	}
	return canonical
}
