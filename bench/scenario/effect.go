package scenario

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// Unused explains why a key that is set by a flag or an axis has no effect in any arm of the scenario, and suggests the
// key that was probably meant. key is "trials" or one of [AxisKeys]. Unused returns "" if the key has an effect.
func (s Scenario) Unused(key string) string { return s.unused(key).String() }

func (s Scenario) unused(key string) noEffect {
	if s.Placement == PlacementService && key == "nodes" {
		return noEffect{why: "the servers are a service, whose size is the number of targets"}
	}

	arms, err := expand(s)
	if err != nil { // Arms reports this error
		arms = []Arm{{Scenario: s}}
	}

	own := s.keysOfAxis(key)
	if ignored := ignoredByAll(arms)(own[0]); ignored.why != "" {
		return ignored
	}

	_, varied := s.Axes[key]
	// The "transport" axis fully overrides the "stack" axis, unless a stack also sets tuning options.
	whole := len(own) == 1 || (key == "stack" && !slices.ContainsFunc(arms, func(arm Arm) bool {
		return arm.Scenario.tuned() || arm.Scenario.RetransmitMin != 0
	}))
	for _, other := range slices.Sorted(maps.Keys(s.Axes)) { // the order in which axes are applied
		if other == key || (varied && other < key) || !whole || !slices.Contains(s.keysOfAxis(other), own[0]) {
			continue
		}
		if other == "election" {
			return noEffect{why: "the axis election overwrites it; set it there, as election=MIN..MAX/HEARTBEAT"}
		}
		return noEffect{why: fmt.Sprintf("the axis %s overwrites it", other)}
	}

	return noEffect{}
}

// ignoredByAll is like [Scenario.ignored], but reports only keys that every arm ignores. For example, the baseline
// system ignores "log", but a comparison with raftmark may still vary that key.
func ignoredByAll(arms []Arm) func(key string) noEffect {
	each := make([]func(string) noEffect, len(arms))
	for i, arm := range arms {
		each[i] = arm.Scenario.profiled().ignored()
	}
	return func(key string) (reason noEffect) {
		for _, ignored := range slices.Backward(each) {
			reason = ignored(key)
			if reason.why == "" {
				break
			}
		}
		return reason
	}
}

// ineffectiveKeys maps each key that has no effect to the reason. It omits keys at their default, because the scenario
// stored in a result lists all keys.
func ineffectiveKeys(s Scenario, arms []Arm) map[string]noEffect {
	found := map[string]noEffect{}
	usual := Default()
	kind := KindOf(s)
	if kind.defaults != nil {
		kind.defaults(&usual)
	}

	values := s.resolved()
	defaults := usual.resolved()
	ignored := ignoredByAll(arms)
	if kind.payloadKey != "" { // Set("payload") changes load.payload together with the key that takes effect
		set := s.Clone()
		kind.copyPayload(&set)
		if reflect.DeepEqual(valuesOf(set)[kind.payloadKey], values[kind.payloadKey]) {
			delete(values, "load.payload")
		}
	}

	for key := range values {
		if reason := ignored(key); reason.why != "" && !reflect.DeepEqual(values[key], defaults[key]) {
			found[key] = reason
		}
	}

	if s.Election.RoundTrips != 0 && HasOwnTimeouts(s) {
		found["election.round_trips"] = noEffect{why: "the scenario sets its own heartbeat or timeouts"}
	}
	return found
}

// checkAxis returns an error if two values of an axis yield the same experiment in all combinations with the other
// axes. Any difference between such arms would be noise. It also returns the axis values with these duplicates removed.
// arms must be in the order that expand returns.
func checkAxis(s Scenario, arms []Arm, key string) (distinct []string, err error) {
	values := s.Axes[key]
	if why := s.Unused(key); why != "" && len(values) > 1 {
		bound := "left out, because it has no effect: " + why
		return values[:1], &FieldError{Field: "axes." + key, Value: values, Bound: bound}
	}

	stride := 1 // the distance between arms with consecutive values of the axis
	for other, list := range s.Axes {
		if other > key {
			stride *= len(list)
		}
	}

	experiments := make([][]map[string]any, len(values))
	for i, arm := range arms {
		at := i / stride % len(values)
		experiments[at] = append(experiments[at], arm.Scenario.effective())
	}

	for b, value := range values {
		a := slices.IndexFunc(experiments[:b], func(e []map[string]any) bool { return reflect.DeepEqual(e, experiments[b]) })
		if a < 0 {
			distinct = append(distinct, value)
		} else if err == nil {
			err = &FieldError{
				Field: "axes." + key,
				Value: values,
				Bound: fmt.Sprintf(
					"a list of different settings, but %s and %s run the same experiment", values[a], value),
			}
		}
	}

	return distinct, err
}

// effective returns the values that affect an arm, with defaults normalized so that equivalent arms compare equal.
func (s Scenario) effective() map[string]any {
	s = s.paced().Clone()
	s.Link.Profile = "" // s.paced has already applied the profile
	s.Tuning = transportkind.WithDefaults(s.Tuning)
	s.Link.Burst = max(s.Link.Burst, 1)
	if s.Tick == Duration(server.DefaultTickInterval) {
		s.Tick = 0
	}
	if s.Closed != nil {
		s.Closed.Batch = max(s.Closed.Batch, 1)
	}
	values := s.resolved()
	ignored := s.ignored()
	maps.DeleteFunc(values, func(key string, _ any) bool { return ignored(key).why != "" })
	return values
}

// resolved is like valuesOf, but resolves node settings as a node would. A Raft limit of 0 becomes its default, and
// keys in the "node" section are omitted if they have their default value.
func (s Scenario) resolved() map[string]any {
	plain := s
	plain.Raft = withRaftDefaults(s.Raft)
	plain.Node = nil
	values := valuesOf(plain)
	if len(s.Node) == 0 {
		return values
	}

	given := s.nodeValues()
	usual := plain.nodeValues()
	for key, text := range s.Node {
		if value, ok := given[key]; !ok { // the key names a whole section
			values["node."+key] = text
		} else if !reflect.DeepEqual(value, usual[key]) {
			values["node."+key] = value
		}
	}
	return values
}

// nodeValues returns a node's configuration with defaults applied, keyed as in a configuration file.
func (s Scenario) nodeValues() map[string]any {
	c, _ := s.processConfig() // Validate reports the error
	c.Raft = withRaftDefaults(c.Raft)
	values := map[string]any{}
	addValues(values, "", reflect.ValueOf(c.WithDefaults()))
	return values
}

// withRaftDefaults replaces each zero limit by the default that a node uses. The replica or its core has that default
// in a field of the same name.
func withRaftDefaults(l server.RaftLimits) server.RaftLimits {
	defaults := replica.Options{}.WithDefaults()
	for field, limit := range reflect.ValueOf(&l).Elem().Fields() {
		for _, part := range []any{defaults, defaults.Core} {
			usual := reflect.ValueOf(part).FieldByName(field.Name)
			if usual.IsValid() && usual.Type() == field.Type && limit.IsZero() {
				limit.Set(usual)
			}
		}
	}
	return l
}

// IgnoresLink reports whether an arm has link settings that it cannot apply. Such an arm cannot run, but it is not a
// validation error, because the scenario of a stored result must still load.
func IgnoresLink(s Scenario) bool {
	return !s.Link.IsZero() && (s.Exchange != nil || (s.Closed != nil && s.System != SystemRaftmark))
}
