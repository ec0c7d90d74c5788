package scenario

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/textfile"
	"github.com/raftmark/raftmark/transport/faults"
)

// A value with a unit is parsed identically in every YAML notation. Scenario files and flags accept the same units.
func TestUnitsInScenarios(t *testing.T) {
	for _, text := range []string{
		"load: {rate: 5000, payload: 64000, keys: 2000}\nsteady: 150s\n",
		"load: {rate: 5k/s, payload: 64KB, keys: 2_000}\nsteady: 2m30s\n",
		"load: {rate: &r 5_000/s, payload: '64kB', keys: 2000}\nsteady: !!str 2m30s # as long as that\n",
		"load:\n  rate: >-\n    5000/s\n  payload: |\n    64_000B\n  keys: 2000\nsteady:\n  2m30s\n",
		"\ufeffload:\r\n  rate: 300000/m\r\n  payload: \"64KB\"\r\n  keys: 2000\r\nsteady: 2m30s\r\n",
	} {
		s, err := Parse("x.yaml", []byte(text))
		if err != nil || s.Load.Rate != 5000 || s.Load.Payload != 64_000 || s.Load.Keys != 2000 ||
			time.Duration(s.Steady) != 150*time.Second {
			t.Errorf("%q: got load %+v, steady %v and error %v, want 5000/s, 64000 B, 2000 keys and 150s", text, s.Load,
				s.Steady, err)
		}
	}

	var s Scenario
	for key, value := range map[string]string{"rate": "5k/s", "payload": "64KB", "keys": "2_000", "timeout": "2m30s"} {
		if err := s.Set(key, value); err != nil {
			t.Errorf("%s=%s: %v", key, value, err)
		}
	}
	if l := s.Load; l.Rate != 5000 || l.Payload != 64_000 || l.Keys != 2000 ||
		time.Duration(l.Timeout) != 150*time.Second {
		t.Errorf("values given to Set: got load %+v, want 5000/s, 64000 B, 2000 keys and a timeout of 150s", l)
	}
}

func TestBandwidthsMayBeInBits(t *testing.T) {
	if got := parseRegions(t, "link: {bandwidth: 1Gbit/s}").Link.Bandwidth; got != 125e6 {
		t.Errorf("got the link's bandwidth %s, want 125MB/s", got)
	}

	var rule faults.Rule // as in a node's file
	if err := textfile.Unmarshal([]byte("bandwidth: 100Mbps"), &rule); rule.Bandwidth != 12.5e6 || err != nil {
		t.Errorf("got the rule's bandwidth %d and the error %v, want 12.5MB/s", rule.Bandwidth, err)
	}
}
