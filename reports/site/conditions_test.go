package site

import (
	"slices"
	"strings"
	"testing"
)

func TestAlternativesAreOneSetting(t *testing.T) {
	for list, want := range map[string][]string{
		"3 nodes, TCP, pebble log":             {"3 nodes", "TCP", "pebble log"},
		"3 nodes, TCP, TLS or QUIC":            {"3 nodes", "TCP, TLS or QUIC"},
		"a 1, b 1 or 2":                        {"a 1", "b 1 or 2"},
		"1, 3 or 5 nodes, TCP":                 {"1, 3 or 5 nodes", "TCP"},
		"a 1, delay 1ms, 2ms, 3ms or 4ms, b 2": {"a 1", "delay 1ms, 2ms, 3ms or 4ms", "b 2"},
		"open loop, 26,700 ops/s":              {"open loop", "26,700 ops/s"},
	} {
		if got := settingsIn(list, strings.HasPrefix(list, "a ")); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", list, got, want)
		}
	}
}

func TestCardsKeepWhatDistinguishesThem(t *testing.T) {
	three := conditions{{Name: "Cluster", Value: "3 nodes"}}
	five := conditions{{Name: "Cluster", Value: "5 nodes"}}
	log := conditions{{Name: "Cluster", Value: "pebble log"}}
	delay := conditions{{Name: "Injected", Value: "a delay"}}
	all := []conditions{
		slices.Concat(three, log, delay), slices.Concat(three, log, delay), slices.Concat(five, log, delay),
		slices.Concat(five, log),
	}
	usual := usualOf(all)
	if got, want := usual.String(), "Cluster: pebble log · Injected: a delay"; got != want {
		t.Errorf("got the usual conditions %q, want %q", got, want)
	}

	for i, want := range map[int]string{0: "Cluster: 3 nodes", 3: "Cluster: 5 nodes · Unlike most, without: a delay"} {
		if got := all[i].unlike(usual).String(); got != want {
			t.Errorf("card %d: got %q, want %q", i, got, want)
		}
	}
	if got := usualOf(all[:1]); len(got) > 0 {
		t.Errorf("got the usual conditions %q for one card, want none", got)
	}
}
