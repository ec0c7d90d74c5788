package model

import (
	"slices"
	"strings"
	"time"
)

// withHints is appended to the name of a system that runs with disconnect hints, which trigger an early election when
// the leader's connection or port closes.
const withHints = " with hints"

// labelHints adds withHints to the labels of such arms if the result compares several systems. They strongly affect
// the outage after a crash. labelHints also places the arm without hints before the arm with hints.
func (s *Study) labelHints() {
	labels := map[string]string{}
	taken := map[string]bool{}
	some := false
	if !slices.ContainsFunc(s.Arms, func(a *Arm) bool { return a.System() != s.Arms[0].System() }) {
		return // all arms run the same system
	}

	for _, a := range s.Arms {
		system := a.System()
		if system == "" {
			return
		}
		if Hints(a) {
			system += withHints
			some = true
		}
		if taken[system] {
			return // the arms also differ in other settings
		}
		taken[system], labels[a.Name] = true, system
	}

	if !some {
		return
	}

	for _, a := range s.Arms {
		a.Label = labels[a.Name]
		s.Calls.Rename(a.Name, a.Label)
	}

	s.Calls.Axis = "system"
	hinted := s.Arms[slices.IndexFunc(s.Arms, Hints)]
	if plain := s.WithoutHints(hinted); plain != nil {
		isOne := func(a *Arm) bool { return a == plain || a == hinted }
		at := slices.IndexFunc(s.Arms, isOne)
		s.Arms = slices.Insert(slices.DeleteFunc(s.Arms, isOne), at, plain, hinted)
	}
}

// omitSharedSystem removes the system name from the labels if all arms except the baseline run the same system.
func (s *Study) omitSharedSystem() {
	var own []*Arm
	for _, a := range s.Arms {
		if !a.Baseline() {
			own = append(own, a)
		}
	}

	if len(own) < 2 || len(own) == len(s.Arms) {
		return
	}

	for _, a := range own {
		if a.System() != own[0].System() || !strings.HasSuffix(a.Label, ", "+a.System()) {
			return
		}
	}

	for _, a := range own {
		a.Label = strings.TrimSuffix(a.Label, ", "+a.System())
		s.Calls.Rename(a.Name, a.Label)
	}
}

// System returns the system that an arm measured, or "" if its configuration has none.
func (a *Arm) System() string {
	name, _ := a.Config["system"].(string)
	return name
}

// Hints reports whether an arm ran raftmark with disconnect hints.
func Hints(a *Arm) bool {
	on, _ := Flatten(a.Config)["raft.disconnect_hints"].(bool)
	return on && (a.System() == "raftmark" || a.Config["placement"] == "testbed") // other libraries ignore the key
}

// WithoutHints returns the arm that runs the same system as the given arm but without disconnect hints, or nil.
func (s *Study) WithoutHints(hinted *Arm) *Arm {
	i := slices.IndexFunc(s.Arms, func(a *Arm) bool { return Hints(hinted) && !Hints(a) && a.System() == hinted.System() })
	if i < 0 {
		return nil
	}
	return s.Arms[i]
}

// Plain returns the arm's label without the " with hints" suffix.
func (a *Arm) Plain() string { return strings.TrimSuffix(a.Label, withHints) }

// Flatten converts nested options to a map with dotted, lower-case keys.
func Flatten(options map[string]any) map[string]any {
	flat := map[string]any{}
	var walk func(prefix string, value any)
	walk = func(prefix string, value any) {
		if nested, ok := value.(map[string]any); ok {
			for key, value := range nested {
				walk(strings.ToLower(prefix+key)+".", value)
			}
			return
		}
		flat[strings.TrimSuffix(prefix, ".")] = value
	}
	walk("", options)
	return flat
}

// duration returns the value, in milliseconds, of the first named option that holds a duration, or 0. The unit of a
// numeric option comes from its name's suffix (_ms or _us) and defaults to nanoseconds.
func duration(options map[string]any, names ...string) float64 {
	flat := Flatten(options)
	for _, name := range names {
		switch v := flat[name].(type) {
		case string:
			if d, err := time.ParseDuration(v); err == nil {
				return float64(d) / float64(time.Millisecond)
			}
		case float64:
			switch {
			case strings.HasSuffix(name, "_ms"):
				return v
			case strings.HasSuffix(name, "_us"):
				return v / 1e3
			default:
				return v / float64(time.Millisecond)
			}
		}
	}

	return 0
}

// ElectionMin returns the minimum election timeout of an arm in milliseconds, or 0 if it is unknown.
func ElectionMin(options map[string]any) float64 {
	return duration(options, "election.min", "election_min", "election_timeout_min", "election_timeout_ms",
		"election_timeout", "electiontimeout", "electiontimeoutmin", "node.election.min")
}

// ElectionMax returns the maximum election timeout of an arm in milliseconds, or 0 if it is unknown.
func ElectionMax(options map[string]any) float64 {
	return duration(options, "election.max", "election_max", "election_timeout_max")
}

// Heartbeat returns the heartbeat interval of an arm in milliseconds, or 0 if it is unknown.
func Heartbeat(options map[string]any) float64 {
	return duration(options, "heartbeat", "heartbeat_ms", "heartbeat_interval", "node.heartbeat")
}

// Baseline reports whether the arm is the replicated log without Raft.
func (a *Arm) Baseline() bool { return a.System() == "floor" }
