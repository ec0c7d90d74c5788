package scenario

import (
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/scenario/scenariodoc"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/internal/textfile"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// defaultsOfAllKeys maps each scenario file key to its default value. A section has no default, so its key maps to nil.
func defaultsOfAllKeys() map[string]any {
	s := Default()
	s.Closed, s.Course, s.Exchange = new(DefaultClosed()), new(DefaultCourse()), new(DefaultExchange())
	s.Saturation = new(DefaultSaturation())
	s.Open = &Open{}
	s.Stops = &Stops{}
	s.Safety, s.Capacity = new(defaultSafety()), new(DefaultCapacity())
	s.Tick = Duration(server.DefaultTickInterval)
	s.Tuning = transportkind.WithDefaults(s.Tuning)
	values := s.resolved()
	values["node"], values["axes"], values["vars"] = nil, nil, nil
	values["round_trips"], values["priorities"] = nil, nil
	addValues(values, "faults", reflect.ValueOf(FaultPlan{Trials: 1}))
	addValues(values, "links", reflect.ValueOf(PairLink{}))
	for _, key := range slices.Collect(maps.Keys(values)) {
		section, subkey, _ := strings.Cut(key, ".")
		if i := strings.LastIndexByte(key, '.'); i > 0 {
			values[key[:i]] = nil
		}
		if _, isLinkKey := values["link."+subkey]; isLinkKey && (section == "links" || section == "client_link") {
			delete(values, key)
		}
	}
	return values
}

func TestEveryKeyIsDocumentedWithItsDefault(t *testing.T) {
	defaults := defaultsOfAllKeys()
	for _, e := range scenariodoc.Keys() {
		want, exists := defaults[e.Name]
		delete(defaults, e.Name)
		if !exists || e.Unit == "" || e.Meaning == "" || (e.Default == "" && want != nil) {
			t.Errorf("documentation entry %+v: want a key that exists, is listed once, and has a unit, "+
				"a default and a description", e)
		}
		if want == nil || reflect.ValueOf(want).IsZero() {
			continue
		}
		if bytes, ok := quantity.Bytes(e.Default); ok && textfile.CountsBytes(e.Name) { // only its key gives an int a unit
			e.Default = strconv.FormatInt(bytes, 10)
		}
		got := reflect.New(reflect.TypeOf(want))
		err := textfile.Unmarshal([]byte(e.Default), got.Interface())
		if err != nil || !reflect.DeepEqual(got.Elem().Interface(), want) {
			t.Errorf("%s: got the documented default %s (parse error %v), want %v", e.Name, e.Default, err, want)
		}
	}

	for key := range defaults {
		t.Errorf("%s is missing from bench/scenario/scenariodoc/keys.txt", key)
	}
}

func TestEveryAxisIsDocumented(t *testing.T) {
	var names []string
	for _, e := range scenariodoc.Axes() {
		names = append(names, e.Name)
		if e.Unit == "" || e.Default == "" || e.Meaning == "" {
			t.Errorf("documentation entry %+v: want a unit, a default and a description", e)
		}
		if keys := Default().keysOfAxis(e.Name); e.Key != "" && !slices.Equal(keys, []string{e.Key}) {
			t.Errorf("axis %s: the documentation says that it sets the key %s, but it sets %v", e.Name, e.Key, keys)
		}
	}
	want := append(AxisKeys(), "node.KEY")
	slices.Sort(names)
	if !slices.Equal(names, slices.Sorted(slices.Values(want))) {
		t.Errorf("bench/scenario/scenariodoc/axes.txt has %v, want %v", names, want)
	}
}
