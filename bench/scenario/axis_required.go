package scenario

import (
	"maps"
	"slices"
	"strings"
)

// completed returns s with the first value of each axis that resolves a validation error. An axis replaces its key in
// every arm, so the key is not required, but the scenario must also be valid without its axes.
//
// flags has further axes, in the form of [Scenario.Axis]. An axis is skipped if fixed reports one of its keys.
func (s Scenario) completed(flags []string, fixed func(key string) bool) Scenario {
	firstValues := map[string]string{}
	for axis, values := range s.Axes {
		if len(values) > 0 {
			firstValues[axis] = values[0]
		}
	}
	for _, flag := range flags {
		axis, values, _ := strings.Cut(flag, "=")
		first, _, _ := strings.Cut(values, ",")
		firstValues[axis] = strings.TrimSpace(first)
	}
	if len(firstValues) == 0 {
		return s
	}

	before := splitErrors(s.Validate())
	for _, axis := range slices.Sorted(maps.Keys(firstValues)) {
		if len(before) == 0 {
			break
		}

		trial := s.Clone()
		if slices.ContainsFunc(s.keysOfAxis(axis), fixed) || trial.Set(axis, firstValues[axis]) != nil {
			continue
		}

		after := splitErrors(trial.Validate())
		resolved := func(old error) bool {
			return !slices.ContainsFunc(after, func(err error) bool { return err.Error() == old.Error() })
		}
		if slices.ContainsFunc(before, resolved) {
			s = trial
			before = after
		}
	}
	return s
}
