package scenario

import (
	"fmt"
	"reflect"
	"slices"

	"go.yaml.in/yaml/v4"
)

// profiled returns the scenario with its link profiles applied.
func (s Scenario) profiled() Scenario {
	if !PlacementOf(s).lab {
		return s
	}
	s = s.Clone()
	s.Link, s.ClientLink = s.Link.profiled(), s.ClientLink.profiled()
	for i := range s.Links {
		s.Links[i].Link = s.Links[i].Link.profiled()
	}
	return s
}

// profiled fills the link's unset values from its profile. Explicit values take precedence, so the profile's jitter is
// capped at the delay.
func (l Link) profiled() Link {
	all := LinkProfiles()
	i := slices.IndexFunc(all, func(p LinkProfile) bool { return p.Name == l.Profile })
	if i < 0 {
		return l
	}

	filled := l.over(all[i].Link)
	if l.Jitter == 0 {
		filled.Jitter = min(filled.Jitter, filled.Delay)
	}
	return filled
}

// over returns the link with the values of base that it does not give. It takes no burst length without a loss, and no
// queue without a bandwidth.
func (l Link) over(base Link) Link {
	filled := l
	usual := base.values()
	for i, v := range filled.values() {
		if !l.gives(i) {
			v.value.Set(usual[i].value)
		}
	}

	if filled.Loss == 0 {
		filled.Burst = l.Burst
	}
	if filled.Bandwidth == 0 {
		filled.Queue = l.Queue
	}
	return filled
}

// gives reports whether the link sets an element of Link.values, even to 0.
func (l Link) gives(i int) bool { return !l.values()[i].value.IsZero() || l.zeros.has(i) }

func profileNames() []string {
	var names []string
	for _, p := range LinkProfiles() {
		names = append(names, p.Name)
	}
	return names
}

// linkZeros marks the values of a link that were explicitly set to 0, with one bit per element of Link.values. With a
// profile, {loss: 0} thus means no loss rather than the profile's loss.
type linkZeros uint8

func (z linkZeros) has(i int) bool { return z&(1<<i) != 0 }

type linkValue struct {
	key   string
	value reflect.Value
}

// values returns the fields that a profile can set.
func (l *Link) values() []linkValue {
	of := func(field any) reflect.Value { return reflect.ValueOf(field).Elem() }
	return []linkValue{
		{"delay", of(&l.Delay)}, {"jitter", of(&l.Jitter)}, {"loss", of(&l.Loss)}, {"bandwidth", of(&l.Bandwidth)},
		{"burst", of(&l.Burst)}, {"reorder", of(&l.Reorder)}, {"queue", of(&l.Queue)},
	}
}

// markExplicit updates l.zeros for the given keys.
func (l *Link) markExplicit(given map[string]any) {
	for i, v := range l.values() {
		if _, ok := given[v.key]; ok {
			l.zeros &^= 1 << i
			if v.value.IsZero() {
				l.zeros |= 1 << i
			}
		}
	}
}

// markExplicitLinks records which link values the file explicitly sets to 0.
func (s *Scenario) markExplicitLinks(given givenValues) {
	if !PlacementOf(*s).lab {
		return // without profiles, 0 is the same as unset
	}

	s.Link.markExplicit(given.Link)
	s.ClientLink.markExplicit(given.ClientLink)
	for i := range min(len(s.Links), len(given.Links)) {
		s.Links[i].markExplicit(given.Links[i])
	}
}

// appendZeros adds the values that were explicitly set to 0 to the link's encoded mapping, which omits them.
func (l Link) appendZeros(mapping *yaml.Node) {
	for i, v := range l.values() {
		if l.zeros.has(i) {
			mapping.Style = 0 // an empty mapping has braces
			mapping.Content = append(mapping.Content,
				&yaml.Node{Kind: yaml.ScalarNode, Value: v.key},
				&yaml.Node{Kind: yaml.ScalarNode, Value: fmt.Sprint(v.value)})
		}
	}
}
