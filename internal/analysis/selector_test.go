package analysis

import "testing"

func TestSelectorMatches(t *testing.T) {
	kill, point := Key{Outage, "leader-kill"}, Key{Throughput, "proposers=64,payload=128B"}
	for _, c := range []struct {
		text string
		key  Key
		want bool
	}{
		{"outage", kill, true}, {"outage.p50[leader-kill]", kill, true}, {kill.String(), kill, true},
		{"outage.p95", kill, false}, {"outage[power-loss]", kill, false}, {"leaderless", kill, false},
		{"throughput", point, true}, {point.String(), point, true}, {"throughput[proposers=64]", point, true},
		{"throughput[proposers=6]", point, false},
		{"response.p99", Key{Name: ResponseP99}, true}, {"response.p50", Key{Name: ResponseP99}, false},
	} {
		if s, err := ParseSelector(c.text); err != nil || s.Matches(c.key) != c.want {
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
