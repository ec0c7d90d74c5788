package scenario

import (
	"strings"
	"testing"
	"time"
)

// OnService adapts a scenario to an external service. The adapted scenario is stored without raftmark's node settings,
// and can be parsed again.
func TestServiceScenarioOmitsNodeSettings(t *testing.T) {
	s := Default()
	s.Name, s.Description, s.Transport, s.Heartbeat = "mine", "Three processes.", "quic", Duration(20*time.Millisecond)
	s.Faults = []FaultPlan{{Kind: "leader-kill", Trials: 3}}
	s.Axes = map[string][]string{"transport": {"tcp", "quic"}, "rate": {"100/s", "200/s"}}
	serviceScenario := OnService(s, 5)
	text, err := Marshal(serviceScenario)
	if err != nil {
		t.Fatal(err)
	}

	for _, removedText := range []string{"transport", "heartbeat", "election", "log:", "Three processes"} {
		if strings.Contains(string(text), removedText) {
			t.Errorf("the stored scenario contains %s, want it removed:\n%s", removedText, text)
		}
	}

	reparsed, err := Parse("service.yaml", text)
	if err != nil {
		t.Fatal(err)
	}
	if remarshaled, err := Marshal(reparsed); err != nil || string(remarshaled) != string(text) {
		t.Errorf("after a round trip: got %s and error %v, want\n%s", remarshaled, err, text)
	}

	arms, err := Arms(reparsed)
	if err != nil || len(arms) != 2 || arms[0].Name != "rate=100/s" || arms[0].Scenario.Nodes != 5 {
		t.Errorf("got arms %+v and error %v, want two arms with five nodes each", arms, err)
	}
	if DurabilityOf(serviceScenario) != "" || FaultWithin(serviceScenario) != time.Second {
		t.Errorf("got durability %q and FaultWithin = %v, want no durability and 1s", DurabilityOf(serviceScenario),
			FaultWithin(serviceScenario))
	}
}

func TestServiceRejectsNodeSettings(t *testing.T) {
	for text, want := range map[string]string{
		"heartbeat: 20ms":                         "heartbeat is 20ms: must be left out with placement service",
		"transport: quic":                         "transport is quic: must be left out with placement service",
		"axes: {transport: [tcp, quic]}":          "axes.transport is set: must be left out with placement service",
		"course: {kind: restart-time}":            "course is set: must be left out with placement service",
		"node: {client.keys_max: 100}":            "node is set: must be left out",
		"saturation: {hold: 5s}":                  "saturation is set: must be left out with placement service",
		"load: {rate: 5/s}\nrequire_stable: true": "require_stable is true: must be left out with placement service",
	} {
		_, err := Parse("s.yaml", []byte("placement: service\n"+text+"\n"))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}
