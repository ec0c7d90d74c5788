package scenario

import (
	"reflect"
	"testing"
)

// A program may modify a scenario after parsing it, so the kind and the placement must be computed from the current
// field values.
func TestKindAndPlacementAreDerivedFromCurrentFields(t *testing.T) {
	s, err := Parse("f", []byte("saturation: {}"))
	if err != nil {
		t.Fatal(err)
	}
	if got := KindOf(s).Section; got != SectionSaturation || !NodeProcesses(s) {
		t.Errorf("after parsing: got kind %q and NodeProcesses = %v, want saturation and true", got, NodeProcesses(s))
	}
	s.Saturation, s.Closed, s.Placement = nil, new(DefaultClosed()), PlacementInproc
	if got := KindOf(s).Section; got != SectionClosed || NodeProcesses(s) {
		t.Errorf("after changing the fields: got kind %q and NodeProcesses = %v, want closed and false", got,
			NodeProcesses(s))
	}
	s.Closed = nil
	s.Placement = PlacementService
	if got := KindOf(s).Section; got != "" || !Foreign(s) {
		t.Errorf("external service: got kind %q and Foreign = %v, want no kind and true", got, Foreign(s))
	}
}

func TestEveryScenarioKindDefinesRequiredFields(t *testing.T) {
	for _, kind := range sectionKinds() {
		parsed, _, err := decodeScenario(Default(), []byte(kind.Section+": {}"))
		if err != nil {
			t.Fatal(err)
		}

		s := Default()
		kind.defaults(&s)
		if !reflect.DeepEqual(s, parsed) {
			t.Errorf("section %s: got defaults %+v, want %+v, the result of parsing an empty section", kind.Section, s, parsed)
		}
		if got := KindOf(s).Section; got != kind.Section {
			t.Errorf("section %s: got kind %q, want the name of the section", kind.Section, got)
		}
		if kind.validate == nil || kind.planned(s) <= 0 || len(kind.ignores(s)) == 0 {
			t.Errorf("scenario kind %s has no validation function, duration estimate or list of ignored keys", kind.Section)
		}

		_, keyExists := valuesOf(s)[kind.payloadKey]
		if hasPayloadKey := kind.payloadKey != ""; keyExists != hasPayloadKey || (kind.copyPayload != nil) != hasPayloadKey {
			t.Errorf("scenario kind %s, payload key %q: want either an existing key with a copyPayload function, or neither",
				kind.Section, kind.payloadKey)
		}
	}
}
