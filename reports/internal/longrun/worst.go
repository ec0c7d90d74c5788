package longrun

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/series"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
)

const (
	worstMax = 10
	// sharedMin is the fraction of an operation's response time that an activity must overlap to be listed.
	sharedMin = 0.2
)

// worstTable lists the worst intervals of each arm, either during faults or outside of them.
func worstTable(arms []arm, faults bool) *table.Table {
	caption := "Worst intervals without a fault. They are ranked by their slowest operation. An activity is listed " +
		"if it overlapped a fifth of that operation, with the longest overlap. It need not be the cause."
	if faults {
		caption = "Worst intervals during faults"
	}

	t := format.Table(caption, 3, "arm", "at", "coincided with", "slowest", "p99", "not ok")
	for _, a := range arms {
		for _, stall := range series.Worst(a.intervals, worstMax, faults) {
			t.Rows = append(t.Rows, []table.Cell{
				table.Of(a.Label), table.Of(clock(stall.Slowest.FromUs)), table.Of(coincided(stall)),
				format.Exact(float64(stall.Slowest.Us()), "µs", format.Duration),
				quantileCell(series.Merge([]series.Interval{stall.Interval}), .99), format.Bad(stall.NotOK),
			})
		}
	}

	return t
}

// coincided describes the activities during the slowest operation of an interval, with one phrase per kind.
func coincided(stall series.Stall) string {
	var phrases []string
	least := int64(sharedMin * float64(stall.Slowest.Us()))
	during := slices.DeleteFunc(stall.During, func(a series.Activity) bool {
		return a.BusyUs < least && a.Kind != series.Fault && a.Kind != series.Election
	})
	for len(during) > 0 {
		first := during[0]
		var nodes []string
		during = slices.DeleteFunc(during, func(a series.Activity) bool {
			same := a.Kind == first.Kind && a.Name == first.Name
			if same && a.Node != 0 {
				nodes = append(nodes, strconv.FormatUint(a.Node, 10))
			}
			return same
		})
		slices.Sort(nodes)
		phrases = append(phrases, phrase(first, nodes))
	}

	if stall.SlowestLagUs >= least {
		phrases = append(phrases, "send lag ("+format.Duration(float64(stall.SlowestLagUs))+")")
	}
	return cmp.Or(strings.Join(phrases, "; "), "nothing recorded")
}

func phrase(a series.Activity, nodes []string) string {
	name := cmp.Or(a.Name, map[series.Kind]string{
		series.GC:         "garbage collection",
		series.Pause:      "process pause",
		series.HostBusy:   "other processes",
		series.Collection: "the benchmark reading its records",
	}[a.Kind], strings.ReplaceAll(string(a.Kind), "-", " "))

	switch {
	case a.Kind == series.Fault:
		return name
	case a.Kind == series.Election:
		return "election of node " + format.Listed(nodes) + " in this interval"
	case len(nodes) == 1:
		name += " on node " + nodes[0]
	case len(nodes) > 1:
		name += " on nodes " + format.Listed(nodes)
	}

	return fmt.Sprintf("%s (%s)", name, format.Duration(float64(a.BusyUs)))
}
