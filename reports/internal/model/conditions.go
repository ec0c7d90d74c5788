package model

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/label"
)

// Settings returns the arm's configuration as a map from dotted keys to string values.
func (a *Arm) Settings() map[string]string {
	all := map[string]string{}
	for key, value := range Flatten(a.Config) {
		all[key] = valueText(value)
		if value == nil {
			all[key] = "null"
		}
	}
	return all
}

// SettingValues returns the distinct values of a setting over the arms that have it.
func (s *Study) SettingValues(key string) []string {
	var values []string
	for _, a := range s.Arms {
		values = append(values, a.Settings()[key])
	}
	return format.Distinct(values...)
}

// Any reports whether some arm has the given value of a setting.
func (s *Study) Any(key, value string) bool { return slices.Contains(s.SettingValues(key), value) }

// Setting returns the [Study.SettingValues] for display, joined by "or". It returns "" if no arm has the setting.
func (s *Study) Setting(key string) string {
	values := s.SettingValues(key)
	if n := len(values); n > 2 {
		values = []string{strings.Join(values[:n-1], ", "), values[n-1]}
	}
	return strings.Join(values, " or ")
}

// impairment is an injected impairment: the key of its setting, and a noun phrase.
type impairment struct{ key, phrase string }

// Injected describes the impairments of an arm, one noun phrase each.
func (a *Arm) Injected() (phrases []string) {
	for _, i := range a.impairments() {
		phrases = append(phrases, i.phrase)
	}
	return phrases
}

func (a *Arm) impairments() (all []impairment) {
	settings := a.Settings()
	unequal := a.unequalRoundTrips()
	if unequal != "" {
		all = append(all, impairment{"link.delay", unequal})
	} else if ms := 2 * duration(a.Config, "link.delay"); ms > 0 {
		all = append(all, impairment{"link.delay", delay(ms, "round trip")})
	}

	for _, key := range slices.Sorted(maps.Keys(settings)) {
		value := settings[key]
		share, _ := strconv.ParseFloat(value, 64)
		phrase := label.Axis(key) + " " + value
		section, _, _ := strings.Cut(key, ".")
		switch {
		case !analysis.Impairs(key) || value == "0" || value == "0s" || key == "link.delay",
			slices.Contains([]string{"regions", "round_trips", "clients"}, section),
			key == "links" && unequal != "" && !a.linksSetMoreThanDelay():
			continue
		case key == "sync_delay":
			phrase = syncDelay(value)
		case key == "link.loss" && share > 0:
			phrase = fmt.Sprintf("%.3g%% packet loss", 100*share)
		case key == "slow_follower" && share > 0:
			phrase = "a follower paused " + format.Percent(share) + " of the time"
		case key == "links":
			phrase = "impairments of individual links"
		}
		all = append(all, impairment{key, phrase})
	}

	return all
}

// unequalRoundTrips describes the round trips of the network if link.delay does not, or returns "".
func (a *Arm) unequalRoundTrips() string {
	if a.Topology == nil {
		if a.Config["links"] != nil && duration(a.Config, "link.delay") > 0 { // an earlier release stored no topology
			return "unequal links"
		}
		return ""
	}

	trips := a.Topology.RoundTripsUs()
	if len(trips) == 0 { // all nodes are in one region
		return "all nodes in " + a.Topology.PlaceOf(1)
	}

	trips = append(trips, tripsOfWrites(a.Topology)...)
	switch low, high := slices.Min(trips)/1000, slices.Max(trips)/1000; {
	case high == 0:
		return ""
	case low == high:
		return delay(high, "round trip")
	default:
		return fmt.Sprintf("round trips of %g to %g ms", low, high)
	}
}

// tripsOfWrites returns the round trips that a write crosses under any leader. They add those from a region that
// has only clients, and those inside a region that has a quorum.
func tripsOfWrites(t *result.Topology) (us []float64) {
	for _, place := range t.Places {
		if len(place.Nodes) == 0 {
			continue
		}
		path, ok := t.WritePath(place.Nodes[0], "")
		if !ok {
			continue
		}

		us = append(us, float64(path.ToQuorum.Microseconds()))
		for _, from := range path.Clients {
			if from.Name != "" && from.Name != place.Name {
				us = append(us, float64(from.ToLeader.Microseconds()))
			}
		}
	}
	return us
}

// linksSetMoreThanDelay reports whether the links between individual nodes have loss or other impairments.
func (a *Arm) linksSetMoreThanDelay() bool {
	links, _ := a.Config["links"].([]any)
	for _, item := range links {
		link, _ := item.(map[string]any)
		for key := range link {
			if !slices.Contains([]string{"from", "to", "one_way", "delay"}, key) {
				return true
			}
		}
	}
	return false
}

// ModeledLoss returns a caution if TCP's packet loss was modeled in any arm, as it is outside the network lab. mixed
// reports whether another arm had QUIC, whose loss is always real.
func ModeledLoss(arms []result.Arm) (caution string, mixed bool) {
	modeled, mixed := analysis.ModeledLoss(arms...)
	const advice = " The network lab (-L loss=1%, or placement netns) drops real packets."
	switch {
	case mixed:
		return "The transports are not comparable under packet loss: TCP's loss is modeled as a stall, and QUIC's is " +
			"real." + advice, true
	case modeled:
		return "TCP's packet loss is modeled as a stall." + advice, false
	}
	return "", false
}

// ModeledDelay returns a caution if an arm selects a congestion control that cannot see its delay, or "".
func (s *Study) ModeledDelay() string {
	for _, a := range s.Arms {
		settings := a.Settings()
		delay, _ := time.ParseDuration(settings["link.delay"]) // absent without a delay
		if analysis.ModeledDelay(settings["placement"], settings["transport"], settings["congestion"], delay) {
			return analysis.ModeledDelayWarning + "."
		}
	}
	return ""
}

// syncDelay returns a phrase such as "a 2 ms disk sync delay" or "a disk sync delay of 1 to 4 ms".
func syncDelay(setting string) string {
	spread, _ := quantity.ParseSpread(setting) // a stored scenario has a valid one
	low := float64(spread.Min) / float64(time.Millisecond)
	high := float64(spread.Max) / float64(time.Millisecond)
	if low == high {
		return delay(low, "disk sync delay")
	}
	return fmt.Sprintf("a disk sync delay of %g to %g ms", low, high)
}

// delay returns a phrase such as "a 10 ms round trip" or "an 80 ms round trip".
func delay(ms float64, noun string) string {
	text := fmt.Sprintf("%g ms %s", ms, noun)
	if text[0] == '8' || int(ms) == 11 || int(ms) == 18 {
		return "an " + text
	}
	return "a " + text
}

// Injected returns the impairments that all of the arms have, and those that only some have.
func Injected(arms []*Arm) (all, some []string) {
	for _, a := range arms {
		for _, phrase := range a.Injected() {
			if slices.ContainsFunc(arms, func(other *Arm) bool { return !slices.Contains(other.Injected(), phrase) }) {
				some = append(some, phrase)
			} else {
				all = append(all, phrase)
			}
		}
	}
	return format.Distinct(all...), format.Distinct(some...)
}

// Under prefixes a finding with the impairments that all arms share: "with a 10 ms round trip, ...".
func Under(arms []*Arm, finding string) string {
	if shared := SharedImpairments(arms); shared != "" && finding != "" {
		return "with " + shared + ", " + finding
	}
	return finding
}

// SharedImpairments names the impairments that all arms have, or returns "". A link profile stands for the details of
// its network. Of a long list, the round trip and the loss stay, and the rest is counted.
func SharedImpairments(arms []*Arm) string {
	if len(arms) == 0 {
		return ""
	}

	all, _ := Injected(arms)
	var network, others []string
	profile := ""
	shared := slices.DeleteFunc(arms[0].impairments(), func(i impairment) bool { return !slices.Contains(all, i.phrase) })
	if len(shared) > 1 && slices.ContainsFunc(shared, func(i impairment) bool { return i.key == "link.profile" }) {
		profile = " (profile " + arms[0].Settings()["link.profile"] + ")"
	}
	for _, i := range shared {
		switch {
		case i.key == "link.delay" || i.key == "link.loss":
			network = append(network, i.phrase)
		case profile == "" || !strings.HasPrefix(i.key, "link."):
			others = append(others, i.phrase)
		}
	}

	switch {
	case profile == "" && len(all) <= format.ListMax, len(network) == 0:
		return format.Named(all, "injected impairment")
	case len(network)+len(others) > format.ListMax:
		others = []string{format.Plural(len(others), "other impairment")}
	}
	network[len(network)-1] += profile
	return format.Listed(append(network, others...))
}

// Sentence capitalizes a finding, unless it starts with the name of an arm or a system, or with a percentile.
func (s *Study) Sentence(text string) string {
	first, _, _ := strings.Cut(text, " ")
	names := func(a *Arm) bool { return a.Plain() == first || a.System() == first }
	if first == "p50" || first == "p99" || slices.ContainsFunc(s.Arms, names) {
		return text
	}
	return format.Titled(text)
}
