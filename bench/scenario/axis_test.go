package scenario

import (
	"strings"
	"testing"
	"time"
)

func TestElectionAxisSetsTimeoutsHeartbeatAndTick(t *testing.T) {
	arms, err := Arms(builtinScenarios(t)["elections-real"])
	if err != nil {
		t.Fatal(err)
	}
	firstArm := arms[0].Scenario
	want := Election{Min: Duration(12 * time.Millisecond), Max: Duration(24 * time.Millisecond)}
	if len(arms) != 5 || firstArm.Election != want || firstArm.Heartbeat != Duration(6*time.Millisecond) {
		t.Errorf("got %d arms, the first with election timeout %v and heartbeat %v; want 5 arms, 12ms to 24ms and 6ms",
			len(arms), firstArm.Election, firstArm.Heartbeat)
	}
	options := ClusterOptions(firstArm, t.TempDir(), "raftmark").Config
	if options.TickInterval != time.Millisecond {
		t.Errorf("tick: got %v, want 1ms", options.TickInterval)
	}
}

func TestElectionAxisRejectsMalformedValues(t *testing.T) {
	for _, text := range []string{"", "150ms", "150ms..300ms", "150ms/75ms", "a..b/c", "150ms..300ms/"} {
		s := Scenario{}
		err := s.Set("election", text)
		if err == nil || !strings.Contains(err.Error(), "MIN..MAX/HEARTBEAT") {
			t.Errorf("election=%q: got %v, want an error that shows the expected format", text, err)
		}
	}
}
