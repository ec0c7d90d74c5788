package scenario

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/scenario/applies"
)

// The sections of a scenario file that select a kind of experiment. Without one, the scenario runs fault trials.
const (
	SectionCapacity   = "capacity"
	SectionClosed     = "closed"
	SectionCourse     = "course"
	SectionExchange   = "exchange"
	SectionSafety     = "safety"
	SectionSaturation = "saturation"
)

// Kind describes one kind of experiment: its defaults, validation rules and estimated duration.
type Kind struct {
	// Section is the section that selects the kind, or "" for fault trials.
	Section string
	// Steady is set if a run has a steady phase, and applies one continuous load throughout.
	Steady bool

	replicates bool // the experiment runs a cluster that commits entries
	clientPort bool // the load goes through the nodes' client port

	selected func(Scenario) bool
	defaults func(*Scenario) // sets the section to its defaults
	validate func(Scenario, *fieldErrors)
	planned  func(Scenario) time.Duration // estimates the duration of one run of an arm
	ignores  func(Scenario) []effectRule  // lists the keys that have no effect in this kind

	// payloadKey is the key that replaces load.payload, if any. copyPayload sets it from load.payload.
	payloadKey  string
	copyPayload func(*Scenario)
}

// KindOf returns the scenario's kind of experiment. The kind is derived on each call and never stored, because a
// program may change a scenario after parsing it.
func KindOf(s Scenario) Kind {
	if kinds := s.selectedKinds(); len(kinds) > 0 {
		return kinds[0]
	}
	return trialsKind()
}

// sectionKinds returns all kinds that have a section.
func sectionKinds() []Kind {
	return []Kind{closedKind(), courseKind(), exchangeKind(), saturationKind(), safetyKind(), capacityKind()}
}

// selectedKinds returns the kinds whose section is set. A valid scenario has at most one.
func (s Scenario) selectedKinds() []Kind {
	return slices.DeleteFunc(sectionKinds(), func(k Kind) bool { return !k.selected(s) })
}

// selectsKind reports whether key is a section that selects a kind of experiment.
func selectsKind(key string) bool {
	return slices.ContainsFunc(sectionKinds(), func(k Kind) bool { return k.Section == key })
}

// HasSteady reports whether the scenario's kind has a steady phase.
func HasSteady(s Scenario) bool { return KindOf(s).Steady }

// Features returns the placement and the sections of s, for package applies. A scenario may have a budget without an
// axis, which a flag can add, so arms count as present.
func Features(s Scenario) []string {
	features := []string{applies.Placement(PlacementOf(s).name), applies.Arms}
	if s.Placement == PlacementTestbed && Remote(s) {
		features = append(features, applies.Remote)
	}
	for _, kind := range s.selectedKinds() {
		features = append(features, applies.Section(kind.Section))
	}
	return features
}

// applies rejects a field that is set, if s rules out its feature.
func (f *fieldErrors) applies(set bool, feature string, s Scenario, field string, value any) {
	if !set {
		return
	}
	bound, why := applies.Match(applies.Refused, feature, Features(s))
	f.need(bound == "", field, value, "%s: %s", bound, why)
}

// validateKinds reports whether the placement supports the scenario's sections.
func (s Scenario) validateKinds(f *fieldErrors) (supported bool) {
	before := len(*f)
	for _, kind := range s.selectedKinds() {
		f.applies(true, applies.Section(kind.Section), s, kind.Section, "set")
	}
	return len(*f) == before
}
