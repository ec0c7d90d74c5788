package site

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/label"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// line is the trend of one quantity for one configuration, with a value and a cell for each result of the family.
type line struct {
	*configuration
	quantity quantity
	values   []float64 // NaN leaves a gap
	cells    []*cell   // nil if the result lacks the line
}

// configuration is an arm under fixed conditions, whatever its name in each result.
type configuration struct {
	label      string // display label
	name       string // name in CSV files
	arm        string // its name in the first result
	durability result.Durability
	settings   map[string]string // see settingsOf
}

// lines returns the quantities of a family of results, and one line per quantity and configuration. An arm whose status
// is not ok leaves a gap.
func (f *family) lines() (quantities []quantity, all []*line) {
	var configurations []*configuration
	type identity struct {
		class class
		arm   string // only if the class is ambiguous
	}
	type key struct {
		configuration *configuration
		quantity      quantity
	}
	byIdentity := map[identity]*configuration{}
	byKey := map[key]*line{}
	ambiguous := f.ambiguous()
	for at, e := range f.entries {
		for _, arm := range e.Result.Arms {
			id := identity{class: arm.Class}
			if ambiguous[arm.Class] {
				id.arm = arm.Name
			}

			c := byIdentity[id]
			if c == nil {
				c = &configuration{arm: arm.Name, durability: arm.Class.Durability, settings: arm.Class.Settings.values()}
				byIdentity[id] = c
				configurations = append(configurations, c)
			}

			for i, m := range arm.Measured {
				if !slices.Contains(quantities, m.Quantity) {
					quantities = append(quantities, m.Quantity)
				}

				l := byKey[key{c, m.Quantity}]
				if l == nil {
					l = newLine(c, m.Quantity, len(f.entries))
					byKey[key{c, m.Quantity}] = l
					all = append(all, l)
				}
				if arm.Status != result.StatusOK {
					l.cells[at] = new(cell(statusCell(arm.Status)))
				} else {
					l.values[at] = float64(m.Value)
					l.cells[at] = &arm.Measured[i].Cell
				}
			}
		}
	}

	nameAll(configurations)
	return quantities, all
}

func newLine(c *configuration, q quantity, results int) *line {
	return &line{
		configuration: c,
		quantity:      q,
		values:        slices.Repeat([]float64{math.NaN()}, results),
		cells:         make([]*cell, results),
	}
}

func (l *line) count() (n int) {
	for _, value := range l.values {
		if !math.IsNaN(value) {
			n++
		}
	}
	return n
}

// last returns the position of the newest result that has the line.
func (l *line) last() int {
	at := len(l.cells) - 1
	for l.cells[at] == nil {
		at--
	}
	return at
}

func (l *line) cell(at int) table.Cell {
	if l.cells[at] == nil {
		return format.Missing()
	}
	return table.Cell(*l.cells[at])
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
		var keys []string
		for _, other := range all {
			differs := func(key string) bool { return c.settings[key] != other.settings[key] }
			if other.arm != c.arm || other.durability != c.durability || slices.ContainsFunc(keys, differs) {
				continue
			}

			both := slices.AppendSeq(slices.Collect(maps.Keys(c.settings)), maps.Keys(other.settings))
			slices.Sort(both)
			if i := slices.IndexFunc(both, differs); i >= 0 {
				keys = append(keys, both[i])
			}
		}

		suffix := ""
		if c.durability != "" {
			suffix = ", " + string(c.durability)
		}
		for _, key := range keys {
			suffix += ", " + key + " " + cmp.Or(c.settings[key], model.DefaultOf(key), "unset")
		}

		c.label = calls.Of(c.arm) + suffix
		c.name = c.arm + suffix
	}
}

// settingsOf returns the conditions of an arm: its client driver, effective settings, faults and use of slices. It
// leaves out the seed, the amount of measurement, and the measurements without a trend: no-op trials and the in-process
// open loop.
func settingsOf(r *result.Result, arm *result.Arm) map[string]string {
	settings := model.Settings(arm.Config)
	maps.DeleteFunc(settings, func(key, _ string) bool {
		return model.RoleOf(key) == model.Amount || model.RoleOf(key) == model.Bookkeeping
	})
	settings["client driver"] = analysis.SystemOf(&r.Manifest, arm).Driver
	settings["next to idle clusters"] = strconv.FormatBool(analysis.NextToIdleClusters(r))

	faults := 0
	plans, _ := arm.Config["faults"].([]any)
	for _, plan := range plans {
		config, _ := plan.(map[string]any)
		fault := model.Settings(config)
		if fault["kind"] == faultkind.NoOp {
			continue
		}

		faults++
		delete(fault, "trials")
		for key, value := range fault {
			settings[fmt.Sprintf("fault %d %s", faults, key)] = value
		}
	}

	return settings
}

// ambiguous returns the classes that several arms of one result share. Only their names distinguish such arms.
func (f *family) ambiguous() map[class]bool {
	shared := map[class]bool{}
	for _, e := range f.entries {
		seen := map[class]bool{}
		for _, arm := range e.Result.Arms {
			shared[arm.Class] = shared[arm.Class] || seen[arm.Class]
			seen[arm.Class] = true
		}
	}
	return shared
}
