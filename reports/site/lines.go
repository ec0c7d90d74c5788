package site

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/changepoint"
	"github.com/raftmark/raftmark/reports/internal/label"
	"github.com/raftmark/raftmark/reports/internal/setup"
	"github.com/raftmark/raftmark/reports/table"
)

// line is the trend of one quantity for one configuration.
type line struct {
	*configuration
	quantity quantity
	points   []*measured // for each result of the family; nil if it lacks the line
	changes  []changepoint.Change
}

// configuration is an arm under fixed conditions, whatever its name in each result.
type configuration struct {
	label  string // display label
	name   string // name in CSV files
	arm    string // its name in the first result
	byName bool   // another arm of a result has the same settings
	// setups has the distinct settings of its arms. A setting that one does not record must not join two that differ.
	setups []setup.Setup
}

// admits reports whether a line can continue with an arm.
func (c *configuration) admits(s setup.Setup) bool {
	return !slices.ContainsFunc(c.setups, func(own setup.Setup) bool { return len(setup.Breaks(own, s)) > 0 })
}

// armKey identifies the arms that need not be compared, because their settings are equal.
type armKey struct {
	name     string
	settings settings
}

// configurations returns the configuration of each arm of the family.
func (f *family) configurations() map[armKey]*configuration {
	var all []*configuration
	byArm := map[armKey]*configuration{}
	for _, e := range f.entries {
		for _, arm := range e.Result.Arms {
			key := armKey{arm.Name, arm.Settings}
			if byArm[key] != nil {
				continue
			}

			own := arm.Settings.setup()
			byName := slices.ContainsFunc(e.Result.Arms, func(other armFacts) bool {
				return other.Name != arm.Name && len(setup.Breaks(own, other.Settings.setup())) == 0
			})
			i := slices.IndexFunc(all, func(c *configuration) bool {
				return (c.arm == arm.Name || (!byName && !c.byName)) && c.admits(own)
			})
			if i < 0 {
				i = len(all)
				all = append(all, &configuration{arm: arm.Name})
			}

			c := all[i]
			c.byName = c.byName || byName
			c.setups = append(c.setups, own)
			byArm[key] = c
		}
	}

	nameAll(all)
	return byArm
}

// lines returns the quantities of a family of results, and one line per quantity and configuration.
func (f *family) lines() (quantities []quantity, all []*line) {
	type key struct {
		configuration *configuration
		quantity      quantity
	}
	byKey := map[key]*line{}
	byArm := f.configurations()
	for at, e := range f.entries {
		for _, arm := range e.Result.Arms {
			c := byArm[armKey{arm.Name, arm.Settings}]
			for i, m := range arm.Measured {
				if !slices.Contains(quantities, m.Quantity) {
					quantities = append(quantities, m.Quantity)
				}

				l := byKey[key{c, m.Quantity}]
				if l == nil {
					l = &line{configuration: c, quantity: m.Quantity, points: make([]*measured, len(f.entries))}
					byKey[key{c, m.Quantity}] = l
					all = append(all, l)
				}
				l.points[at] = &arm.Measured[i]
			}
		}
	}
	return quantities, all
}

// value returns the value or the bound of a result, or NaN for a gap.
func (l *line) value(at int) float64 {
	if l.points[at] == nil {
		return math.NaN()
	}
	return float64(l.points[at].Value)
}

// count returns the number of points that a chart draws.
func (l *line) count() (n int) {
	for at := range l.points {
		if !math.IsNaN(l.value(at)) {
			n++
		}
	}
	return n
}

// last returns the position of the newest result that has the line.
func (l *line) last() int {
	at := len(l.points) - 1
	for l.points[at] == nil {
		at--
	}
	return at
}

func (l *line) cell(at int) table.Cell {
	if l.points[at] == nil {
		return format.Missing()
	}
	return table.Cell(l.points[at].Cell)
}

// linesMax is the number of lines that a chart names, unless the newest result alone has more.
const linesMax = 12

// prominent returns the lines that a chart names: those that were measured last. A scenario whose settings change often
// has too many for a legend.
func prominent(lines []*line) []*line {
	if len(lines) <= linesMax {
		return lines
	}
	var ends []int
	for _, l := range lines {
		ends = append(ends, l.last())
	}
	slices.Sort(ends)
	from := min(ends[len(ends)-1-linesMax]+1, ends[len(ends)-1])
	return slices.DeleteFunc(slices.Clone(lines), func(l *line) bool { return l.last() < from })
}

// nameAll names each configuration by its arm and durability class. If others share those, it adds a setting that
// distinguishes it from each of them.
func nameAll(all []*configuration) {
	calls := label.Of(format.DistinctOf(all, func(c *configuration) string { return c.arm }))
	for _, c := range all {
		own := c.setups[len(c.setups)-1]
		named := []string{setup.Durability}
		suffix := ""
		if durability := own.Arm[setup.Durability]; durability != "" {
			suffix = ", " + durability
		}

		for _, other := range all {
			if other == c || other.arm != c.arm {
				continue
			}
			breaks := setup.Breaks(other.setups[len(other.setups)-1], own)
			isNamed := func(d setup.Difference) bool { return slices.Contains(named, d.What) }
			if len(breaks) > 0 && !slices.ContainsFunc(breaks, isNamed) {
				named = append(named, breaks[0].What)
				suffix += ", " + breaks[0].What + " " + breaks[0].Now
			}
		}

		c.label = calls.Of(c.arm) + suffix
		c.name = c.arm + suffix
	}
}
