package scenario

import (
	"reflect"
	"strings"
	"testing"
	"time"
)

// parseArms parses a scenario and returns its arms by name.
func parseArms(t *testing.T, text string) map[string]Scenario {
	t.Helper()
	arms, err := Arms(mustParse(t, text))
	if err != nil {
		t.Fatal(err)
	}
	byName := map[string]Scenario{}
	for _, arm := range arms {
		byName[arm.Name] = arm.Scenario
	}
	return byName
}

// The shorthand axes batching, pipelining and rtt are translated into the underlying Raft and link settings.
func TestShorthandAxesReachTheNodes(t *testing.T) {
	const axes = "\nraft: {message_entries_max: 16, inflight_messages_max: 1}\n" +
		"axes: {batching: [on, off], pipelining: [true, false], rtt: [0, 10ms]}"
	for _, placementText := range []string{"placement: process", "placement: netns", "placement: inproc\nclosed: {}"} {
		arms := parseArms(t, placementText+axes)
		for name, want := range map[string]struct {
			entries, messages int
			rtt               time.Duration
		}{
			"batching=on,pipelining=true,rtt=0":      {16, 0, 0},
			"batching=off,pipelining=false,rtt=10ms": {1, 1, 10 * time.Millisecond},
		} {
			s := arms[name]
			c := ClusterOptions(s, "data", "raftmark").Config
			rtt := time.Duration(0)
			if s.Placement == PlacementInproc {
				c = InprocOptions(s).Config
			}
			for _, rule := range c.LinkFaults {
				rtt += 2 * time.Duration(rule.Delay)
			}
			rtt += QuorumTrip(s, s.bestLeader())
			if c.Raft.MessageEntriesMax != want.entries || c.Raft.InflightMessagesMax != want.messages || rtt != want.rtt {
				t.Errorf("%q, arm %s: got Raft settings %+v and RTT %v, want %+v", placementText, name, c.Raft, rtt, want)
			}
			if want := s.Placement != PlacementNetns; c.EnableFaults != want {
				t.Errorf("%q, arm %s: got EnableFaults = %v, want %v", placementText, name, c.EnableFaults, want)
			}
		}
	}
}

func TestRTTArmsShareTheirTimeouts(t *testing.T) {
	arms := parseArms(t, "placement: netns\nlink: {profile: ocean}\naxes: {rtt: [0, 100ms]}")
	zeroRTTArm := arms["rtt=0"]
	highRTTArm := arms["rtt=100ms"]
	if zeroRTTArm.Election.Min != Duration(time.Second) || zeroRTTArm.Election != highRTTArm.Election ||
		zeroRTTArm.Heartbeat != highRTTArm.Heartbeat {
		t.Errorf("got election timeouts %v and %v, want equal timeouts with a minimum of 1s", zeroRTTArm.Election,
			highRTTArm.Election)
	}
	if zeroRTTArm.Link.Delay != 0 {
		t.Errorf("arm rtt=0: got link delay %v, want 0 instead of the link profile's delay", zeroRTTArm.Link.Delay)
	}
}

func TestInvalidShorthandAxesGiveOneLineErrors(t *testing.T) {
	const inproc = "placement: inproc\nclosed: {}\n"
	for text, want := range map[string]string{
		"axes: {batching: [on, maybe]}":                                "must be on or off",
		"axes: {batching: [on, true]}":                                 "on and true run the same experiment",
		"axes: {batching: [on, off], message_entries_max: [1, 8]}":     "the axis message_entries_max overwrites it",
		"axes: {pipelining: [on, off], inflight_messages_max: [2, 8]}": "the axis pipelining overwrites it",
		"axes: {rtt: [0, 10ms], link.delay: [1ms, 2ms]}":               "the axis rtt overwrites it",
		"axes: {rtt: [0, 10]}":                                         "must be a round-trip time such as",
		"axes: {rtt: [x is not y]}":                                    "must be a round-trip time such as",
		"axes: {rtt: [-1ms]}":                                          "must be a round-trip time such as",
		"axes: {rtt: [0, 100ms]}":                                      "an rtt of 75ms",
		"saturation: {}\naxes: {rtt: [0, 10ms]}":                       "(example: -L slo_p99=50ms)",
		inproc + "axes: {rtt: [0, 10ms], system: [floor, raftmark]}":   "left out with system floor",
		inproc + "transport: mem\naxes: {rtt: [0, 10ms]}":              "left out with transport mem",

		"axes: {batchng: [on]}":  "did you mean batching?",
		"axes: {RTT: [0]}":       "did you mean rtt?",
		"axes: {load.rate: [5]}": "did you mean rate?",
		"axes: {pipeline: [on]}": "did you mean pipelining?",
	} {
		_, err := Parse("f", []byte(text))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%q: got %v, want one line with %q", text, err, want)
		}
	}
}

func TestSLOBelowRoundTripTimeIsAcceptedWithoutRTTAxis(t *testing.T) {
	for _, text := range []string{
		"axes: {link.delay: [0s, 5ms]}", "link: {delay: 5ms}", // must stay valid for backward compatibility
		"link: {delay: 5ms}\naxes: {slo_p99: [50ms, 100ms]}", "axes: {rtt: [0, 10ms], slo_p99: [50ms, 100ms]}",
	} {
		parseArms(t, "saturation: {}\n"+text)
	}
}

func TestStoredShorthandAxesYieldSameArms(t *testing.T) {
	const axes = "\naxes: {batching: [on, off], pipelining: [true, false], rtt: [0, 60ms]}"
	for _, placementText := range []string{"placement: process", "placement: netns\nlink: {profile: ocean}"} {
		storedText, err := Marshal(mustParse(t, placementText+axes))
		if err != nil {
			t.Fatal(err)
		}
		if got, want := parseArms(t, string(storedText)), parseArms(t, placementText+axes); !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}
