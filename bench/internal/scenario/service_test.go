package scenario

import (
	"strings"
	"testing"
	"time"
)

// A scenario for a service is stored without node settings, and can be read back.
func TestScenarioOnService(t *testing.T) {
	s := Default()
	s.Name, s.Description, s.Transport, s.Heartbeat = "mine", "Three processes.", "quic", Duration(20*time.Millisecond)
	s.Faults = []FaultPlan{{Kind: "leader-kill", Trials: 3}}
	s.Axes = map[string][]string{"transport": {"tcp", "quic"}, "rate": {"100/s", "200/s"}}
	on := OnService(s, 5)
	text, err := Marshal(on)
	if err != nil {
		t.Fatal(err)
	}
	for _, other := range []string{"transport", "heartbeat", "election", "log:", "Three processes"} {
		if strings.Contains(string(text), other) {
			t.Errorf("got %s in\n%s", other, text)
		}
	}
	back, err := Parse("service.yaml", text)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := Marshal(back); err != nil || string(again) != string(text) {
		t.Errorf("got %s, %v; want\n%s", again, err, text)
	}
	arms, err := Arms(back)
	if err != nil || len(arms) != 2 || arms[0].Name != "rate=100/s" || arms[0].Scenario.Nodes != 5 {
		t.Errorf("got %+v, %v; want two arms of five servers", arms, err)
	}
	if DurabilityOf(on) != "" || FaultWithin(on) != time.Second {
		t.Errorf("got durability %q, faults within %v; want none and 1s for a service", DurabilityOf(on), FaultWithin(on))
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
