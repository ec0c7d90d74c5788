package model

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis"
	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports/label"
)

// Settings returns the arm's configuration as a map from dotted keys to string values.
func (a *Arm) Settings() map[string]string {
	all := map[string]string{}
	for key, value := range Flatten(a.Config) {
		switch v := value.(type) {
		case nil:
			all[key] = "null"
		case float64:
			all[key] = strconv.FormatFloat(v, 'f', -1, 64)
		default:
			all[key] = fmt.Sprint(v)
		}
	}
	return all
}

// Setting returns the distinct values of a setting over all arms, joined by "or". It returns "" if no arm has the
// setting.
func (s *Study) Setting(key string) string {
	var values []string
	for _, a := range s.Arms {
		values = append(values, a.Settings()[key])
	}
	values = format.Distinct(values...)
	if n := len(values); n > 2 {
		values = []string{strings.Join(values[:n-1], ", "), values[n-1]}
	}
	return strings.Join(values, " or ")
}

// Injected describes the impairments of an arm, one noun phrase each.
func (a *Arm) Injected() []string {
	var phrases []string
	settings := a.Settings()
	if ms := 2 * duration(a.Config, "link.delay"); ms > 0 {
		phrases = append(phrases, delay(ms, "round trip"))
	}

	for _, key := range slices.Sorted(maps.Keys(settings)) {
		value := settings[key]
		share, _ := strconv.ParseFloat(value, 64)
		switch {
		case !analysis.Impairs(key) || value == "0" || value == "0s" || key == "link.delay":
		case key == "sync_delay":
			phrases = append(phrases, delay(duration(a.Config, key), "disk sync delay"))
		case key == "link.loss" && share > 0:
			phrases = append(phrases, fmt.Sprintf("%.3g%% packet loss", 100*share))
		case key == "slow_follower" && share > 0:
			phrases = append(phrases, "a follower paused "+format.Percent(share)+" of the time")
		case key == "links":
			phrases = append(phrases, "impairments of individual links")
		default:
			phrases = append(phrases, label.Axis(key)+" "+value)
		}
	}

	return phrases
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
	all, _ := Injected(arms)
	if len(all) == 0 || finding == "" {
		return finding
	}
	return "with " + format.Named(all, "injected impairment") + ", " + finding
}

// Sentence capitalizes a finding, unless it starts with the name of an arm or with a percentile.
func (s *Study) Sentence(text string) string {
	first, _, _ := strings.Cut(text, " ")
	if first == "p50" || first == "p99" || slices.ContainsFunc(s.Arms, func(a *Arm) bool { return a.Plain() == first }) {
		return text
	}
	return format.Titled(text)
}
