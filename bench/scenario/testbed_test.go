package scenario

import (
	"slices"
	"strings"
	"testing"
)

// A testbed runs a system other than raftmark, which a system file describes. Adapting a scenario to a testbed drops
// the settings that apply only to raftmark nodes.
func TestTestbedScenarioDropsRaftmarkNodeSettings(t *testing.T) {
	s, err := Parse("s.yaml", []byte("heartbeat: 20ms\nlink: {delay: 1ms}\nfaults: [{kind: leader-kill}]\n"+
		"axes: {transport: [tcp, quic], nodes: [3, 5]}\n"))
	if err != nil {
		t.Fatal(err)
	}

	testbedScenario, droppedKeys := OnTestbed(s, "etcd")
	if want := []string{"heartbeat", "axes.transport"}; !slices.Equal(droppedKeys, want) {
		t.Errorf("got dropped keys %v, want %v", droppedKeys, want)
	}

	for _, axis := range []string{"heartbeat=10,100", "rtt=0,400ms", "vars.rate=7"} {
		if err := testbedScenario.Axis(axis); err != nil {
			t.Fatal(err)
		}
	}

	text, err := Marshal(testbedScenario)
	if err != nil {
		t.Fatal(err)
	}

	for _, nodeSetting := range []string{"transport", "election", "log:", "sync"} {
		if strings.Contains(string(text), nodeSetting) {
			t.Errorf("the stored scenario contains the raftmark node setting %s:\n%s", nodeSetting, text)
		}
	}

	reparsed, err := Parse("stored.yaml", text)
	if err != nil {
		t.Fatal(err)
	}

	arms, err := Arms(reparsed)
	if err != nil || len(arms) != 8 || !InLab(reparsed) {
		t.Fatalf("got %d arms, error %v and InLab = %v, want 8 arms in the network lab", len(arms), err, InLab(reparsed))
	}

	lastArm := arms[7].Scenario
	if arms[7].Name != "heartbeat=100,nodes=5,rtt=400ms" || lastArm.System != "etcd" ||
		lastArm.Vars["heartbeat"] != "100" ||
		lastArm.Vars["rate"] != "7" || lastArm.Heartbeat != Default().Heartbeat || lastArm.Load.Rate != s.Load.Rate {
		t.Errorf("got arm %s with scenario %+v, "+
			"want heartbeat and rate to be set only in Vars, not in raftmark's own settings", arms[7].Name, lastArm)
	}
	if DurabilityOf(lastArm) != "" || NeedsFaultPorts(lastArm) || lastArm.hasFloor() {
		t.Error("the testbed arm has a durability setting, fault injection or a latency estimate, " +
			"want these only for raftmark")
	}
}

func TestInvalidTestbedSettingsAreRejected(t *testing.T) {
	for text, want := range map[string]string{
		"placement: testbed\ntransport: quic":         "transport is set: must be left out with a system file",
		"placement: testbed\ncourse: {kind: members}": "course is set: must be left out with a system file",
		"placement: testbed\nsystem: ../etcd":         "must be the name of a system file",
		"placement: testbed\nsync_delay: 2s":          "sync_delay is 2s: must be 0s to 1s",
		"vars: {a: b}":                                "vars is set: must be left out without a system file",
		"faults: [{kind: leader-power-loss}]":         "must be left out without a system file",
	} {
		if _, err := Parse("s.yaml", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}

func TestStoredScenarioOfAnotherSystemKeepsItsCurve(t *testing.T) {
	s, err := Parse("s.yaml", []byte("capacity: {clients: [8]}\nopen: {rates: [100/s], duration: 1s}\n"))
	if err != nil {
		t.Fatal(err)
	}

	onTestbed, _ := OnTestbed(s, "etcd")
	for _, foreign := range []Scenario{onTestbed, OnService(s, 3)} {
		text, err := Marshal(foreign)
		if err != nil {
			t.Fatal(err)
		}
		if stored, err := Parse("stored.yaml", text); err != nil || stored.Open == nil {
			t.Errorf("got the error %v, or no open section, from:\n%s", err, text)
		}
	}
}
