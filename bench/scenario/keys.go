package scenario

import (
	"encoding"
	"reflect"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/transport/transportkind"
)

// valuesOf flattens a scenario into a map whose keys are YAML paths, such as "load.rate", derived from the struct tags.
// A list is a single value, and an absent section has no entries.
func valuesOf(s Scenario) map[string]any {
	values := map[string]any{}
	addValues(values, "", reflect.ValueOf(s))
	return values
}

func addValues(values map[string]any, key string, v reflect.Value) {
	_, scalar := v.Interface().(encoding.TextMarshaler)
	switch {
	case v.Kind() == reflect.Pointer:
		if !v.IsNil() {
			addValues(values, key, v.Elem())
		} else if v.Type().Elem().Kind() != reflect.Struct { // an optional value, and not a section
			values[key] = nil
		}
	case v.Kind() == reflect.Map:
		for name, value := range v.Seq2() {
			values[key+"."+name.String()] = value.Interface()
		}
	case v.Kind() == reflect.Struct && !scalar:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() {
				name, _, _ := strings.Cut(f.Tag.Get("yaml"), ",") // empty for an inline struct
				addValues(values, strings.Trim(key+"."+name, "."), v.Field(i))
			}
		}
	case v.Kind() == reflect.Slice && v.Len() == 0:
		values[key] = nil
	default:
		values[key] = v.Interface()
	}
}

// within reports whether key equals one of the sections or is nested in one.
func within(key string, sections ...string) bool {
	return slices.ContainsFunc(sections, func(section string) bool {
		return key == section || strings.HasPrefix(key, section+".")
	})
}

// keysOfAxis returns the scenario keys that an axis overwrites. The first key determines whether the axis has an
// effect.
func (s Scenario) keysOfAxis(axis string) []string {
	if name, ok := Variable(s, axis); ok {
		return []string{"vars." + name}
	}

	switch {
	case axis == axisBatching, axis == axisPipelining, axis == axisRTT, axis == axisLoss:
		return s.keysOfAxis(sameKey(axis))
	case axis == axisWorkload:
		return strings.Fields(workloadKeys)
	case axis == "slo_p99":
		return []string{"saturation.slo_p99"}
	case axis == "payload" && KindOf(s).payloadKey != "":
		return []string{KindOf(s).payloadKey}
	case axis == "batch":
		return []string{"closed.batch"}
	case axis == "backlog_entries":
		return []string{"course.backlog.entries"}
	case axis == "durability":
		return []string{"durability", "sync"} // "log" changes only when switching to or from mem
	case axis == "stack":
		return append([]string{"transport", "retransmit_min"}, transportkind.StackKeys()...)
	case axis == "election":
		return []string{"election.min", "election.max", "heartbeat"}
	}

	known := valuesOf(Scenario{})
	for _, key := range []string{axis, "load." + axis, "raft." + axis} {
		if _, ok := known[key]; ok {
			return []string{key}
		}
	}
	return []string{axis}
}
