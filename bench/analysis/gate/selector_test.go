package gate

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result/metric"
)

func TestSelectorMatches(t *testing.T) {
	type key struct{ name, at string }
	outageKey := key{metric.Outage, "leader-kill"}
	throughputKey := key{metric.Throughput, "proposers=64,payload=128B"}
	for _, c := range []struct {
		text string
		key  key
		want bool
	}{
		{"outage", outageKey, true}, {"outage.p50[leader-kill]", outageKey, true}, {"outage[leader-kill]", outageKey, true},
		{"outage.p95", outageKey, false}, {"outage[power-loss]", outageKey, false}, {"leaderless", outageKey, false},
		{"throughput", throughputKey, true}, {"throughput[proposers=64,payload=128B]", throughputKey, true},
		{"throughput[proposers=64]", throughputKey, true},
		{"throughput[proposers=6]", throughputKey, false},
		{"response.p99", key{name: metric.ResponseP99}, true}, {"response.p50", key{name: metric.ResponseP99}, false},
	} {
		if s, err := ParseSelector(c.text); err != nil || s.Matches(c.key.name, c.key.at) != c.want {
			t.Errorf("selector %s, key %s: got selector %+v and error %v, want a selector whose Matches returns %v", c.text,
				c.key, s, err, c.want)
		}
	}
}

func FuzzParseSelector(f *testing.F) {
	for _, text := range []string{"outage", "response.p99.9", "throughput[knee]", "outage.p50[]", "response", "cpu"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		s, err := ParseSelector(text)
		if err == nil && ((s.Statistic == "") != s.Definition().PerRun() || !(Selector{}).Includes(s.At)) {
			t.Errorf("ParseSelector(%q) returned the inconsistent selector %+v", text, s)
		}
	})
}
