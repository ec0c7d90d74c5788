package scenario

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/raftmark/raftmark/server"
)

// Unused says why a value from a command line or an axis has no effect in any arm of the scenario, and which key was
// probably meant. The key is "trials", or one of [AxisKeys]. Unused returns "" if the value has an effect.
func (s Scenario) Unused(key string) string {
	if s.Placement == PlacementService && key == "nodes" {
		return "the servers are a service, whose size is the number of targets"
	}
	arms, err := expand(s)
	if err != nil { // Arms reports it
		arms = []Arm{{Scenario: s}}
	}
	own := s.keysOfAxis(key)
	if why := ignoredByAll(arms)(own[0]); why != "" {
		return why
	}
	_, varied := s.Axes[key]
	for _, other := range slices.Sorted(maps.Keys(s.Axes)) { // the order in which axes are applied
		overwritten := s.keysOfAxis(other)
		if other != key && (!varied || other > key) && slices.Contains(overwritten, own[0]) &&
			(len(own) == 1 || own[0] == "transport") {
			return fmt.Sprintf("the axis %s overwrites it; did you mean %s?", other, other)
		}
	}
	return ""
}

// ignoredByAll is [Scenario.ignored] for all arms. A key that only some arms ignore is valid: the baseline ignores
// log, and a comparison with raftmark may still vary it.
func ignoredByAll(arms []Arm) func(key string) string {
	each := make([]func(string) string, len(arms))
	for i, arm := range arms {
		each[i] = arm.Scenario.profiled().ignored()
	}
	return func(key string) (why string) {
		for _, ignored := range slices.Backward(each) {
			if why = ignored(key); why == "" {
				break
			}
		}
		return why
	}
}

func noEffect(key string, value any, why string) error {
	return &FieldError{Field: key, Value: value, Bound: "left out, because it has no effect: " + why}
}

// checkKeys returns an error for each key that has no effect. A key at its default is valid, because the scenario that
// a result stores lists all keys.
func checkKeys(s Scenario, arms []Arm) (errs []error) {
	usual := Default()
	if s.Course != nil {
		course := DefaultCourse()
		usual.Course = &course
	}
	values, defaults, ignored := valuesOf(s), valuesOf(usual), ignoredByAll(arms)
	for _, key := range slices.Sorted(maps.Keys(values)) {
		// Set("payload") changes load.payload together with the key that takes effect.
		mirrored := key == "load.payload" && (s.Closed != nil && s.Closed.Payload == s.Load.Payload ||
			s.Exchange != nil && slices.Equal(s.Exchange.Sizes, []Size{s.Load.Payload}))
		if why := ignored(key); why != "" && !mirrored && !reflect.DeepEqual(values[key], defaults[key]) {
			errs = append(errs, noEffect(key, values[key], why))
		}
	}
	if trips := s.Election.RoundTrips; trips != 0 && s.hasOwnTimeouts() {
		errs = append(errs, noEffect("election.round_trips", trips, "the scenario sets its own heartbeat or timeouts"))
	}
	return errs
}

// checkAxes returns an error if two values of an axis run the same experiment in all combinations with the other axes.
// The difference between such arms would be noise. The arms are in the order of expand.
func checkAxes(s Scenario, arms []Arm) error {
	settings := make([]map[string]any, len(arms))
	for i, arm := range arms {
		settings[i] = arm.Scenario.effective()
	}
	stride := len(arms) // the distance between arms with consecutive values of the axis
	for _, key := range slices.Sorted(maps.Keys(s.Axes)) {
		values := s.Axes[key]
		stride /= len(values)
		if why := s.Unused(key); why != "" {
			return noEffect("axes."+key, values, why)
		}
		for a := range values {
			for b := a + 1; b < len(values); b++ {
				differ := false
				for i := range arms {
					differ = differ || i/stride%len(values) == a && !reflect.DeepEqual(settings[i], settings[i+(b-a)*stride])
				}
				if !differ {
					return &FieldError{Field: "axes." + key, Value: values, Bound: fmt.Sprintf(
						"a list of different settings, but %s and %s run the same experiment", values[a], values[b])}
				}
			}
		}
	}
	return nil
}

// effective returns the values of an arm that have an effect, with one spelling for each default.
func (s Scenario) effective() map[string]any {
	s = s.paced().Clone()
	s.Link.Profile = "" // paced has filled in its values
	s.AppendStreams, s.Link.Burst = max(s.AppendStreams, 1), max(s.Link.Burst, 1)
	if s.Tick == Duration(server.DefaultTickInterval) {
		s.Tick = 0
	}
	if s.Closed != nil {
		s.Closed.Batch = max(s.Closed.Batch, 1)
	}
	values, ignored := valuesOf(s), s.ignored()
	maps.DeleteFunc(values, func(key string, _ any) bool { return ignored(key) != "" })
	return values
}
