package model

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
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

func TestTitleQuotesOneRoundTripOnlyIfWritesCrossNoOther(t *testing.T) {
	for _, c := range []struct {
		east, west    []uint64
		clients, want string
	}{
		{[]uint64{1, 2}, []uint64{3, 4}, "east", "with a 26 ms round trip, x"},
		{[]uint64{1, 2}, []uint64{3}, "east", "with round trips of 2.1 to 26 ms, x"},
		{[]uint64{1, 2}, []uint64{3}, "far", "with round trips of 2.1 to 124 ms, x"},
	} {
		var a Arm
		a.Topology = &result.Topology{Clients: c.clients, Places: []result.Place{
			{Name: "east", Nodes: c.east, RoundTripsUs: []float64{2100, 26e3, 120e3}},
			{Name: "west", Nodes: c.west, RoundTripsUs: []float64{26e3, 0, 124e3}},
			{Name: "far", RoundTripsUs: []float64{120e3, 124e3, 0}},
		}}
		if got := Under([]*Arm{&a}, "x"); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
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
