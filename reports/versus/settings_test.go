package versus_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/versus"
)

func TestCompareDetectsDifferentServiceAndLinkSettings(t *testing.T) {
	gen := newResultGenerator(t)
	type config = map[string]any
	serviceResult := func(seed uint64, program, addresses string, c config) *result.Result {
		r := gen.result(seed, 6, 1)
		for address := range strings.FieldsSeq(addresses) {
			r.Manifest.Service = append(r.Manifest.Service, result.Server{Address: address, Program: program})
		}
		for i := range r.Summary.Arms {
			r.Summary.Arms[i].Config = c
		}
		return r
	}

	base := serviceResult(1, "redis 7", "a:1 b:1", nil)
	for _, c := range []struct {
		candidate *result.Result
		wantErr   bool
		want      string
	}{
		{serviceResult(2, "redis 7", "b:1 a:1", config{"link": config{"loss": 0.0}, "seed": 2}), false, "the same settings"},
		{serviceResult(2, "redis 8", "a:1 b:1", nil), false, "server version redis 8, not redis 7"},
		{serviceResult(2, "redis 7", "a:2 b:1", nil), false, "servers at a:2, b:1, not a:1, b:1"},
		{serviceResult(2, "redis 7", "a:1 c:1", nil), true, "servers at a:1, c:1, not a:1, b:1"},
		{serviceResult(2, "redis 7", "a:1 b:1", config{"heartbeat": "9ms"}), false, "heartbeat 9ms, not (none)"},
		{serviceResult(2, "redis 7", "a:1 b:1", config{"node": config{"reads": "log"}}), true, "node.reads log, not index"},
		{serviceResult(2, "redis 7", "a:1 b:1", config{"node": config{"reads": "index"}}), false, "the same settings"},
		{serviceResult(2, "redis 7", "a:1 b:1", config{"link": config{"burst": 1.0}, "system": "raftmark"}), false,
			"the same settings"},
		{serviceResult(2, "redis 7", "a:1 b:1", config{"link": config{"burst": 2.0}}), true, "link.burst 2, not 1"},
		{
			serviceResult(2, "redis 7", "a:1 b:1", config{"links": []any{config{"from": 3.0, "delay": "37ms", "burst": 1.0}}}),
			true,
			"links [{delay: 37ms, from: 3}], not (none)",
		},
	} {
		comparison, err := versus.Compare(base, []*result.Result{c.candidate}, versus.Options{})
		text := fmt.Sprint(err)
		if err == nil {
			text = comparison.Text()
		}
		if c.wantErr != (err != nil) || !strings.Contains(text, c.want) {
			t.Errorf("want rejection = %v and output that contains %q, got output %s", c.wantErr, c.want, text)
		}
	}

	noiseFloor := serviceResult(3, "redis 8", "a:1 b:1", nil)
	if text := compare(t, versus.Options{Floor: noiseFloor}, base, base).Text(); !strings.Contains(text,
		"is not a repeat of") {
		t.Errorf("got no warning that the noise floor was measured with another server version:\n%s", text)
	}
}

func TestArmsArePairedCaseInsensitivelyIfUnambiguous(t *testing.T) {
	gen := newResultGenerator(t)
	resultWithArms := func(seed uint64, datagramSetting string, names ...string) *result.Result {
		r := gen.result(seed, 6, 1)
		arm := r.Summary.Arms[0]
		arm.Config = map[string]any{"node": map[string]any{"heartbeat_datagrams": datagramSetting}}
		r.Summary.Arms = nil
		for _, arm.Name = range names {
			r.Summary.Arms = append(r.Summary.Arms, arm)
		}
		return r
	}

	base := resultWithArms(1, "True", "batching=ON", "batching=OFF")
	c := compare(t, versus.Options{}, base, resultWithArms(2, "true", "batching=on", "batching=off"))
	if len(c.Notes) > 0 || !strings.Contains(c.Text(), "the same settings") {
		t.Errorf("want paired arms with the same settings, got\n%s", c.Text())
	}

	c = compare(t, versus.Options{}, base, resultWithArms(2, "true", "batching=on", "batching=ON", "batching=off"))
	if len(c.Notes) != 1 || !strings.HasSuffix(c.Notes[0], "batching=on") {
		t.Errorf("got notes %q, want a single note, about the unpaired arm batching=on", c.Notes)
	}
}

func TestCompareNamesAnAutomaticPreload(t *testing.T) {
	gen := newResultGenerator(t)
	fresh := gen.result(2, 6, 1)
	for i := range fresh.Summary.Arms {
		fresh.Summary.Arms[i].Reads.AutomaticPreload = true
	}

	if text := compare(t, versus.Options{}, gen.result(1, 6, 1), fresh).Text(); !strings.Contains(text, "preload") {
		t.Errorf("want the preload among the differences, got\n%s", text)
	}
}

func TestCompareNamesTheValuesOfAnEarlierRelease(t *testing.T) {
	gen := newResultGenerator(t)
	base := gen.result(1, 6, 1)
	fresh := gen.result(2, 6, 1)
	fresh.Manifest.Values = result.ValuesVersion

	for _, was := range []int{0, result.ValuesVersion} {
		base.Manifest.Values = was
		text := compare(t, versus.Options{}, base, fresh).Text()
		if named := strings.Contains(text, "written values"); named != (was == 0) {
			t.Errorf("version %d: want the values among the differences only for an earlier release, got\n%s", was, text)
		}
	}
}
