package scenario

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/scenario/scenariodoc"
	"github.com/raftmark/raftmark/server"
)

// AxisFor returns the axis that varies a setting, or "" if there is none. name is that of the setting's axis, flag,
// scenario key or node setting, with or without its section.
func AxisFor(name string) string {
	name = flatName(name)
	renamed := map[string]string{"log_storage": "log", "state_machine": "machine", "tick_interval": "tick"} // by a node
	if axis, ok := renamed[name]; ok {
		return axis
	}

	axes := scenariodoc.Axes()
	slices.Reverse(axes) // a key means its own axis, and not a shorthand
	for _, matches := range []func(scenariodoc.Entry) bool{
		func(axis scenariodoc.Entry) bool { return flatName(axis.Name) == name },
		func(axis scenariodoc.Entry) bool { return names(name, axis.Name) || names(name, axis.Key) },
	} {
		if i := slices.IndexFunc(axes, matches); i >= 0 {
			return axes[i].Name
		}
	}

	// A scenario shares only its section raft with a node. Other keys, such as seed, mean something else there.
	if key := scenarioKey(name); key != "" && !within(key, "raft") {
		return ""
	}
	settings := map[string]any{}
	addValues(settings, "", reflect.ValueOf(server.Config{}))
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		if names(name, key) {
			return "node." + key
		}
	}
	return ""
}

// unknownAxis returns the error for a name that is not an axis. It guesses at a typo only if no setting has that name.
func unknownAxis(name string) error {
	bound := "an axis from 'raftmark list axes'"
	if axis := AxisFor(name); axis != "" {
		bound += suggestion + axis + "?"
	} else if key := scenarioKey(flatName(name)); key != "" {
		bound += "; no axis varies the scenario key " + key
	} else if nearest := scenariodoc.NearestAxis(name); nearest != "" {
		bound += suggestion + nearest + "?"
	}
	return &FieldError{Field: "axes." + name, Value: "unknown", Bound: bound}
}

// ownAxisHint names the axis of the first node setting that has one. A scenario sets such a setting itself.
func (s Scenario) ownAxisHint() string {
	for _, key := range slices.Sorted(maps.Keys(s.Node)) {
		if axis := AxisFor(key); axis != "" && axis != "node."+key {
			return "; the axis of " + key + " is " + axis
		}
	}
	return ""
}

// scenarioKey returns the first key of a scenario file that has a flat name, or "".
func scenarioKey(flat string) string {
	for _, key := range scenariodoc.Keys() {
		if names(flat, key.Name) {
			return key.Name
		}
	}
	return ""
}

// names reports whether a flat name is that of a key, with or without its section.
func names(flat, key string) bool {
	return flat != "" && (flat == flatName(key) || flat == key[strings.LastIndex(key, ".")+1:])
}

// flatName removes the differences in spelling between flags, scenario keys and node settings.
func flatName(name string) string {
	return strings.NewReplacer("-", "_", ".", "_").Replace(strings.ToLower(name))
}
