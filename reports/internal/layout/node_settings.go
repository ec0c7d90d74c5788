package layout

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// nodeSurprises lists the values that the nodes took from their host or their environment, if neither the scenario nor
// Go's defaults explain them.
func nodeSurprises(s *model.Study) string {
	config, runtime := analysis.NodeValues(s.Summary.Arms...)
	var parts []string
	for _, usual := range [][2]string{
		{"GOMAXPROCS", runtime["cpus"]}, {"GOGC", "100"}, {"GOMEMLIMIT", "off"}, {"GODEBUG", "unset"},
	} {
		if value := runtime[usual[0]]; value != "" && value != usual[1] {
			parts = append(parts, usual[0]+" "+value)
		}
	}
	const hold = "raft.hold_max"
	if config[hold] != "" && s.Setting(hold) == "" && s.Setting("node."+hold) == "" {
		parts = append(parts, hold+" "+config[hold])
	}
	return strings.Join(parts, ", ")
}

// nodeSettingsTable lists what the nodes reported. A value that all nodes of all arms share has one row.
func nodeSettingsTable(s *model.Study) *table.Table {
	t := format.Table("What the nodes used, as they reported it.", 3, "setting", "value", "where")
	config, runtime := analysis.NodeValues(s.Summary.Arms...)
	for _, key := range append(slices.Sorted(maps.Keys(runtime)), slices.Sorted(maps.Keys(config))...) {
		where := map[string][]string{}
		unreported := false
		for _, a := range s.Arms {
			for _, group := range a.NodeSettings {
				value := cmp.Or(group.Runtime[key], group.Config[key])
				if value == "" && (config[key] == "" || len(group.Config) == 0) {
					unreported = true
					continue
				}
				value = cmp.Or(value, "0")
				where[value] = append(where[value], a.Label+nodesOf(group, len(a.NodeSettings)))
			}
		}

		for _, value := range slices.Sorted(maps.Keys(where)) {
			text := strings.Join(where[value], "; ")
			if len(where) == 1 && !unreported {
				text = "all nodes"
			}
			t.Add(table.Of(key), table.Of(value), table.Of(text))
		}
	}

	return t
}

// nodesOf names the nodes of a group, unless it is the only group of its arm.
func nodesOf(group result.NodeSettings, groups int) string {
	if groups == 1 {
		return ""
	}
	var ids []string
	for _, id := range group.Nodes {
		ids = append(ids, strconv.FormatUint(id, 10))
	}
	return " (node " + strings.Join(ids, ", ") + ")"
}
