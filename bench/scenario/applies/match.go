package applies

import (
	"fmt"
	"slices"
	"strings"
)

// Effect is the consequence of a rule for its subject.
type Effect int

// The effects.
const (
	Refused Effect = iota // a usage error
	Noted                 // the flag changes more or less than its name says
	Omitted               // the overview leaves out the part
	Skipped               // a part of the overview does not get the flag
)

// Rule matches its subjects if the benchmark has one feature of With, or else if it has no feature of Without.
type Rule struct {
	Effect        Effect
	Subjects      []string
	AllFlagsBut   bool // the subjects are all flags except those listed, and those in With
	With, Without []string
	Why           string
}

// Match finds the first rule with the given effect that matches the subject. It returns the bound that the subject
// misses, such as "left out with --quiet", and the reason. The bound is "" if no rule matches.
func Match(effect Effect, subject string, features []string) (bound, why string) {
	has := func(feature string) bool { return slices.Contains(features, feature) }
	for _, r := range Rules() {
		about := slices.Contains(r.Subjects, subject)
		if r.AllFlagsBut {
			about = !about && strings.HasPrefix(subject, "--") && !slices.Contains(r.With, subject)
		}
		if r.Effect != effect || !about {
			continue
		}
		if i := slices.IndexFunc(r.With, has); i >= 0 {
			return "left out with " + r.With[i], r.Why
		}
		if len(r.Without) > 0 && !slices.ContainsFunc(r.Without, has) {
			return "used with " + strings.Join(r.Without, " or "), r.Why
		}
	}

	return "", ""
}

// Check returns an error for the first flag that the other flags and the features rule out.
func Check(flags []string, features ...string) error {
	for _, flag := range flags {
		if bound, why := Match(Refused, flag, slices.Concat(flags, features)); bound != "" {
			return fmt.Errorf("%s: must be %s: %s", flag, bound, why)
		}
	}
	return nil
}

// Present returns the features whose value is true, in alphabetical order.
func Present(all map[string]bool) (features []string) {
	for feature, present := range all {
		if present {
			features = append(features, feature)
		}
	}
	slices.Sort(features)
	return features
}
