package format

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/table"
)

// Mark returns the sign that precedes a bound, with a space, or "" for an exact number.
func Mark(bound result.Limit) string {
	switch bound {
	case result.AtLeast:
		return "≥ "
	case result.AtMost:
		return "≤ "
	default:
		return ""
	}
}

// Stated formats a value for a text that has no table next to it, such as a title. If a busy host changed the value
// materially, it adds the undisturbed one: "16.4 ms (undisturbed: 6.89 ms)".
func Stated(v result.Value) string { return Value(v) + UndisturbedRemark(v) }

// UndisturbedRemark returns what [Stated] adds to a value, or "".
func UndisturbedRemark(v result.Value) string {
	if !v.UndisturbedDiffers() {
		return ""
	}
	return " (undisturbed: " + Value(Undisturbed(v)) + ")"
}

// Undisturbed returns a value without the time in which the host was busy. It keeps a bound, which has another cause.
func Undisturbed(v result.Value) result.Value {
	if v.Undisturbed > 0 {
		v.Value, v.Undisturbed = v.Undisturbed, 0
	}
	return v
}

// Legend explains the marks of some values. The zero Legend is empty.
type Legend struct {
	bounds      []markedValues
	undisturbed bool
}

// markedValues names the values that have one kind of bound for one cause.
type markedValues struct {
	bound  result.Limit
	cause  result.BoundCause
	labels []string
}

// LegendOf returns the text of a [Legend] of values that need no labels.
func LegendOf(values ...result.Value) string {
	var l Legend
	for _, v := range values {
		l.Add("", v)
	}
	return l.String()
}

// Add adds a value. Its label appears only if the same mark has several causes.
func (l *Legend) Add(label string, v result.Value) {
	l.undisturbed = l.undisturbed || v.UndisturbedDiffers()
	if v.Bound == result.Exact || v.UpTo > 0 { // a range has no mark
		return
	}

	i := slices.IndexFunc(l.bounds, func(m markedValues) bool { return m.bound == v.Bound && m.cause == v.Cause })
	if i < 0 {
		i = len(l.bounds)
		l.bounds = append(l.bounds, markedValues{bound: v.Bound, cause: v.Cause})
	}
	l.bounds[i].labels = Distinct(append(l.bounds[i].labels, label)...)
}

// String returns a sentence for each mark that occurs, and the definition of an undisturbed value if one is shown.
func (l *Legend) String() string {
	sentences := Distinct(l.explain(result.AtMost, "an upper bound"), l.explain(result.AtLeast, "a lower bound"))
	if l.undisturbed {
		sentences = append(sentences, "Undisturbed: without the time in which a host was busy with other work, or paused.")
	}
	return strings.Join(sentences, " ")
}

// AddTo appends the legend to the caption of a table.
func (l *Legend) AddTo(t *table.Table) { t.Caption = strings.TrimSpace(t.Caption + " " + l.String()) }

func (l *Legend) explain(bound result.Limit, name string) string {
	own := slices.DeleteFunc(slices.Clone(l.bounds), func(m markedValues) bool { return m.bound != bound })
	if len(own) == 0 {
		return ""
	}

	reasons := DistinctOf(own, func(m markedValues) string {
		if len(own) == 1 || len(m.labels) == 0 {
			return m.cause.Reason()
		}
		return m.cause.Reason() + " (" + Named(m.labels, "row") + ")"
	})
	return Mark(bound) + "marks " + name + ", because " + strings.Join(reasons, ", or because ") + "."
}
