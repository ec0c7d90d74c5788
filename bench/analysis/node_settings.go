package analysis

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
)

// NodeValues returns what the nodes of the arms reported, by key. If the nodes differ, a value lists the alternatives,
// as in "1 or 2". A setting that only some nodes have is "0" for the others.
func NodeValues(arms ...result.Arm) (config, runtime map[string]string) {
	var configs, runtimes []map[string]string
	for _, arm := range arms {
		for _, s := range arm.NodeSettings {
			runtimes = append(runtimes, s.Runtime)
			if len(s.Config) > 0 { // only raftmark nodes have one
				configs = append(configs, s.Config)
			}
		}
	}
	return alternatives(configs, "0"), alternatives(runtimes, "")
}

// alternatives joins the distinct values of each key. It uses absent, unless that is empty, for a map without the key.
func alternatives(all []map[string]string, absent string) map[string]string {
	values := map[string][]string{}
	for _, m := range all {
		for key, value := range m {
			values[key] = append(values[key], value)
		}
	}

	joined := map[string]string{}
	for key, list := range values {
		if len(list) < len(all) && absent != "" {
			list = append(list, absent)
		}
		slices.Sort(list)
		joined[key] = strings.Join(slices.Compact(list), " or ")
	}
	return joined
}
