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
	cells    []table.Cell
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
	byClass := map[string]*configuration{}
	ambiguous := f.ambiguous()
	for at, e := range f.entries {
		s := model.New(e.result)
		for i := range e.result.Summary.Arms {
			arm := &e.result.Summary.Arms[i]
			class := classOf(e.result, arm)
			if ambiguous[class] {
				class += arm.Name
			}

			c := byClass[class]
			if c == nil {
				c = &configuration{arm: arm.Name, durability: arm.Durability, settings: settingsOf(e.result, arm)}
				byClass[class] = c
				configurations = append(configurations, c)
			}

			for _, m := range tracked(s, arm) {
				if !slices.Contains(quantities, m.quantity) {
					quantities = append(quantities, m.quantity)
				}

				l := find(&all, c, m.quantity, len(f.entries))
				if status := s.Results.Arm(arm.Name).Status; status != result.StatusOK {
					l.cells[at] = statusCell(status)
				} else {
					l.values[at] = m.value
					l.cells[at] = m.cell
				}
			}
		}
	}

	nameAll(configurations)
	return quantities, all
}

// find returns the line of a configuration and a quantity. If there is none, it adds an empty one.
func find(all *[]*line, c *configuration, q quantity, results int) *line {
	if i := slices.IndexFunc(*all, func(l *line) bool { return l.configuration == c && l.quantity == q }); i >= 0 {
		return (*all)[i]
	}

	l := &line{
		configuration: c,
		quantity:      q,
		values:        slices.Repeat([]float64{math.NaN()}, results),
		cells:         slices.Repeat([]table.Cell{format.Missing()}, results),
	}
	*all = append(*all, l)
	return l
}

func (l *line) count() int {
	return len(slices.DeleteFunc(slices.Clone(l.values), math.IsNaN))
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

// classOf identifies the conditions under which the values of an arm are comparable.
func classOf(r *result.Result, arm *result.Arm) string {
	return fmt.Sprint(arm.Durability, settingsOf(r, arm)) // sorts the keys
}

// ambiguous returns the classes that several arms of one result share. Only their names distinguish such arms.
func (f *family) ambiguous() map[string]bool {
	shared := map[string]bool{}
	for _, e := range f.entries {
		seen := map[string]bool{}
		for i := range e.result.Summary.Arms {
			class := classOf(e.result, &e.result.Summary.Arms[i])
			shared[class] = shared[class] || seen[class]
			seen[class] = true
		}
	}
	return shared
}
