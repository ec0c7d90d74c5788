package lookup

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// Key returns the table's key for a metric of an arm. Its load level lacks the settings that are axes.
func Key(s *model.Study, a *model.Arm, key analysis.Key) analysis.Key {
	if _, ok := s.Results.Arm(a.Name).Value(key.Name, key.At); ok {
		return key
	}

	axes, _ := analysis.Axes(a.Name)
	isAxis := func(setting string) bool {
		name, _, _ := strings.Cut(setting, "=")
		return slices.ContainsFunc(axes, func(axis string) bool { return strings.HasSuffix("."+axis, "."+name) })
	}
	key.At = strings.Join(slices.DeleteFunc(strings.Split(key.At, ","), isAxis), ",")
	return key
}

// Value returns an arm's value of a metric. Its number is 0 if the table lacks it.
func Value(s *model.Study, a *model.Arm, key analysis.Key) result.Value {
	key = Key(s, a, key)
	v, _ := s.Results.Arm(a.Name).Value(key.Name, key.At)
	return v
}

// ValueOrDetail is like [Value], but also looks among the table's details.
func ValueOrDetail(s *model.Study, a *model.Arm, key analysis.Key) result.Value {
	key = Key(s, a, key)
	v, _ := s.Results.Arm(a.Name).ValueOrDetail(key.Name, key.At)
	return v
}

// Text formats a value. It returns "" for a missing one.
func Text(v result.Value) string {
	if v.Value == 0 {
		return ""
	}
	return format.Value(v)
}

// Cell returns the cell for a value, which may be missing.
func Cell(v result.Value) table.Cell {
	if v.Value == 0 {
		return format.Missing()
	}
	return format.ValueCell(v)
}

// TailCell is like [Cell] for a high percentile. It adds the range of the runs if they differ widely.
func TailCell(v result.Value) table.Cell {
	cell := Cell(v)
	if v.Bound != result.AtLeast {
		cell.Text += format.Spread(v.PerRun)
	}
	return cell
}

// Number returns a value as a key number, which is empty if the value is missing.
func Number(name string, v result.Value) page.Number {
	if v.Value == 0 {
		return page.Number{Name: name}
	}

	text := "*" + format.Value(v) + "*"
	if v.UndisturbedDiffers() {
		text += " (undisturbed: " + format.Quantity(v.Undisturbed, v.Unit) + ")"
	}
	return page.Number{Name: name, Value: text}
}

// Mean names the statistic that represents the runs or trials of an arm in a chart, such as "geometric mean".
func Mean(s *model.Study) string {
	for _, arm := range s.Results.Arms {
		if slices.ContainsFunc(arm.Values, func(v result.Value) bool { return v.Adjusted }) {
			return "geometric mean (adjusted if an arm missed rounds)"
		}
	}
	return "geometric mean"
}
