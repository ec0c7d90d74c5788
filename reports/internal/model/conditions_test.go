package model

import (
	"testing"
)

type config = map[string]any

func studyOf(configs ...config) *Study {
	s := &Study{}
	for _, c := range configs {
		s.Arms = append(s.Arms, &Arm{Config: c})
	}
	return s
}

func TestTitleNamesTheNetwork(t *testing.T) {
	continent := config{"profile": "continent", "delay": "15ms", "jitter": "1ms", "loss": 1e-4}
	bursts := config{"delay": "15ms", "jitter": "1ms", "loss": .01, "burst": 2.0}
	for want, c := range map[string]config{
		"x":                          {},
		"with a 30 ms round trip, x": {"link": config{"delay": "15ms"}},
		"with a 30 ms round trip and 0.01% packet loss (profile continent), x": {"link": continent},
		"with a 30 ms round trip, 1% packet loss and 2 other impairments, x":   {"link": bursts},
		"with a 30 ms round trip, 0.01% packet loss (profile continent) and a 5 ms disk sync delay, x": {
			"link":       continent,
			"sync_delay": "5ms",
		},
	} {
		if got := Under(studyOf(c, c).Arms, "x"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCongestionControlUnderModeledDelayIsCautioned(t *testing.T) {
	for _, c := range []struct {
		placement, transport, congestion, delay string
		want                                    bool
	}{
		{"process", "tls", "bbr", "15ms", true},
		{"inproc", "tcp", "cubic", "15ms", true},
		{"netns", "tls", "bbr", "15ms", false},
		{"process", "tls", "", "15ms", false},
		{"process", "tls", "bbr", "0s", false},
		{"process", "quic", "bbr", "15ms", false},
	} {
		s := studyOf(config{}, config{
			"placement":  c.placement,
			"transport":  c.transport,
			"congestion": c.congestion,
			"link":       config{"delay": c.delay},
		})
		if got := s.ModeledDelay(); (got != "") != c.want {
			t.Errorf("%+v: got the caution %q", c, got)
		}
	}
}
