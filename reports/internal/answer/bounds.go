package answer

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
)

// Qualifier returns the words that must follow a claim which ranks some values, with a leading space. It returns "" if
// the values are exact, or if the mark of their ratio says all that is wrong with them.
func Qualifier(values ...result.Value) string {
	exact := func(v result.Value) bool { return v.Bound == result.Exact }

	switch {
	case len(values) == 2 && reversedByHost(values[0], values[1]):
		return " on a busy host, which reversed the order"
	case slices.ContainsFunc(values, OfBusyHost):
		return " on a busy host"
	case !slices.ContainsFunc(values, exact):
		return " (only bounds were measured)"
	default:
		return ""
	}
}

// OfBusyHost reports whether a busy host changed a value materially, or may have.
func OfBusyHost(v result.Value) bool { return v.Disturbed || v.UndisturbedDiffers() }

// reversedByHost reports whether the undisturbed values have the other order, and one of them differs materially.
func reversedByHost(a, b result.Value) bool {
	differs := a.UndisturbedDiffers() || b.UndisturbedDiffers()
	return differs && (a.Value < b.Value) != (format.Undisturbed(a).Value < format.Undisturbed(b).Value)
}

// boundOf says on which side of the quotient to ÷ from the true ratio lies. It has no side if both values are bounds of
// one kind, or if a busy host is the cause, which reaches both arms. [Qualifier] covers those cases.
func boundOf(from, to result.Value) result.Limit {
	side := func(v result.Value) int {
		switch {
		case v.Disturbed || v.Bound == result.Exact:
			return 0
		case v.Bound == result.AtLeast:
			return 1
		default:
			return -1
		}
	}

	switch sum := side(to) - side(from); {
	case sum > 0:
		return result.AtLeast
	case sum < 0:
		return result.AtMost
	}
	return result.Exact
}
