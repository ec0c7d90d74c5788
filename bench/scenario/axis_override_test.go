package scenario

import (
	"strings"
	"testing"
)

// The durability axis replaces a log axis that was set earlier, so that the log of each arm matches the arm's name.
func TestDurabilityAxisReplacesLogAxis(t *testing.T) {
	s := Default()
	s.Machine = "mem"
	for _, axis := range []string{"log=pebble,segments,mem", "durability=fsync,mem"} {
		if err := s.Axis(axis); err != nil {
			t.Fatal(err)
		}
	}
	arms, err := Arms(s)
	if err != nil || len(arms) != 2 || arms[0].Scenario.Log != "pebble" || arms[1].Scenario.Log != "mem" {
		t.Errorf("got arms %+v and error %v, want one arm with log pebble and one with log mem", arms, err)
	}
	if err := s.Axis("log=pebble,segments"); err != nil {
		t.Fatal(err)
	}
	if _, err := Arms(s); err == nil || !strings.Contains(err.Error(), "left out with durability mem") {
		t.Errorf("log axis set after durability=mem: got %v, want an error about the conflict", err)
	}
}

// A payload axis with one size replaces all payload sizes of the scenario.
func TestPayloadAxisReplacesScenarioPayloads(t *testing.T) {
	s := Default()
	closedLoop := DefaultClosed()
	closedLoop.Payloads = []Size{1 << 10}
	s.Closed = &closedLoop
	if err := s.Axis("payload=64B"); err != nil {
		t.Fatal(err)
	}
	if got := SizesOf(s.Closed); len(got) != 1 || got[0] != 64 {
		t.Errorf("got payload sizes %v, want only 64 B", got)
	}
}
