package faults

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/study"
)

// outages are those of trials in milliseconds, by kind.
type outages map[string][]float64

// made is a result of arms with such trials. A kind without one is only in the summary.
func made(kinds []string, arms ...outages) *Trials {
	s := &study.Study{Result: &result.Result{}, Kinds: kinds}
	for i, of := range arms {
		a := &study.Arm{Label: []string{"tcp", "quic", "tls"}[i], Trials: map[string][]result.Trial{}}
		for kind, all := range of {
			for at, ms := range all {
				a.Trials[kind] = append(a.Trials[kind], result.Trial{Trial: at + 1, OutageMs: ms, DetectUs: int64(900 * ms)})
			}
		}
		s.Arms = append(s.Arms, a)
	}
	return &Trials{Study: s}
}

// around are n outages whose median is ms.
func around(ms float64, n int) []float64 {
	var all []float64
	for i := range n {
		all = append(all, ms*(1+.01*float64(i)-.005*float64(n-1)))
	}
	return all
}

// A title has no number that is true of no setting, and claims nothing that was not tried.
func TestTitlesAreTrueOfEachSetting(t *testing.T) {
	const kill, slow = result.KindLeaderKill, result.KindFollowerSlow
	for _, c := range []struct {
		about string
		arms  []outages
		want  string
	}{
		{"one arm", []outages{{kill: around(206, 12)}}, "Kill the leader, and clients wait 0.2 seconds"},
		{"no difference", []outages{{kill: around(206, 12)}, {kill: around(210, 12)}},
			"Kill the leader, and clients wait 0.2 seconds"},
		{"a difference that two digits do not show", []outages{{kill: around(180, 12)}, {kill: around(220, 12)}},
			"Kill the leader, and clients wait 0.2 seconds"},
		{"two that differ", []outages{{kill: around(217, 12)}, {kill: around(60, 12)}},
			"Kill the leader, and clients wait 60 milliseconds with QUIC, 0.2 seconds with TCP"},
		{"one of two that nobody notices", []outages{{kill: around(217, 12)}, {kill: around(18, 12)}},
			"Kill the leader, and clients wait 20 milliseconds with QUIC, 0.2 seconds with TCP"},
		{"two that nobody notices", []outages{{kill: around(8, 12)}, {kill: around(18, 12)}},
			"Kill the leader, and clients hardly notice"},
		{"the second of three differs", []outages{{kill: around(206, 12)}, {kill: around(2100, 12)}, {kill: around(400, 12)}},
			"Kill the leader, and clients wait 0.2 seconds with TCP, 2.1 seconds with QUIC"},
		{"only the others differ", []outages{{kill: {100, 200, 300, 400, 500, 600}}, {kill: around(160, 12)},
			{kill: around(550, 12)}}, "Kill the leader, and clients wait 0.2 seconds with QUIC, 0.6 seconds with TLS"},
		{"too few to say that they differ", []outages{{kill: around(200, 2)}, {kill: around(800, 2)}},
			"Kill the leader, and clients wait 0.2 to 0.8 seconds"},
		{"as long as without a fault", []outages{{kill: around(90, 12), result.KindNoOp: around(60, 4)}},
			"Kill the leader, and clients hardly notice"},
		{"only in the summary", []outages{{}}, ""},
		{"two kinds", []outages{{kill: around(206, 12), slow: around(900, 12)}},
			"After each of 2 kinds of faults, clients wait 0.2 to 0.9 seconds"},
		{"two kinds, one unnoticed by all", []outages{{kill: around(206, 12), slow: around(9, 12)}, {kill: around(3000, 12)}},
			"Of 2 kinds of faults, clients notice 1, and then wait 0.2 to 3 seconds"},
		{"two kinds that nobody notices", []outages{{kill: around(12, 12), slow: around(9, 12)}},
			"Kill the leader or slow a follower down: clients hardly notice"},
	} {
		s := made([]string{kill, slow}, c.arms...)
		if got := s.title(s.tried()); got != c.want {
			t.Errorf("%s: got %q, want %q", c.about, got, c.want)
		}
	}
}

// Sentences and titles of figures name who waited longer, count what there was, and have a unit for each number.
func TestOpeningSentences(t *testing.T) {
	const kill, slow = result.KindLeaderKill, result.KindFollowerSlow
	s := made([]string{kill, slow}, outages{kill: {156, 200, 210}, slow: {9}}, outages{kill: {170, 2100}})
	later := made([]string{"meteor"}, outages{"meteor": around(206, 6)})
	one := outages{kill: around(206, 6)}
	alike := made([]string{kill}, one, one, one)
	apart := made([]string{kill}, outages{kill: around(217, 12)}, outages{kill: around(60, 12)})
	near := made([]string{kill}, outages{kill: around(240, 12)}, outages{kill: around(160, 12)})
	calm := made([]string{kill, slow}, outages{kill: around(9, 6), slow: around(7, 6)})
	for _, c := range []struct{ got, want string }{
		{s.waitsFinding(kill), "Every kill cost clients between 156 ms and 2.10 s"},
		{s.waitsFinding(slow), "Around no slow follower did clients wait longer than 9.00 ms"},
		{s.differenceSentence(kill), "No significant difference was detected between TCP and QUIC in 2 to 3 kills each."},
		{s.differenceSentence(slow), ""},
		{alike.differenceSentence(kill), "No significant difference was detected between the 3 settings."},
		{apart.differenceSentence(kill), ""}, // the title says it
		{near.differenceSentence(kill), "With TCP clients wait longer than with QUIC: 240 ms, not 160 ms."},
		{apart.whySentence(kill), "Nearly all of it (90 %) is the election timeout, a setting."},
		{calm.whySentence(kill), ""},
		{later.title(later.tried()), "Inject meteor, and clients wait 0.2 seconds"},
		{later.whySentence("meteor"), ""},
		{s.gapsFinding(s.Kinds),
			"After leader kill clients wait the longest; after follower slow, hardly longer than without"},
		{calm.gapsFinding(calm.Kinds), "After none of 2 kinds of faults do clients wait much longer than without one"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
	if n, ok := s.LongestNumber(); !ok || n.Name != "Longest wait in 6 faults" || n.Value != "*2.10 s* QUIC" {
		t.Errorf("got %+v, %v", n, ok)
	}
	if n, ok := made([]string{kill}, outages{}).LongestNumber(); ok {
		t.Errorf("got %+v without a trial", n)
	}
}

// Where settings differ, the median trial of all is like those of neither: the one shown is of the slower setting.
func TestTheMedianTrialIsOfASetting(t *testing.T) {
	const kill = result.KindLeaderKill
	for _, c := range []struct {
		second float64
		n      int
		arms   []string
	}{{18, 12, []string{"tcp"}}, {217, 24, []string{"tcp", "quic"}}} {
		s := made([]string{kill}, outages{kill: around(217, 12)}, outages{kill: around(c.second, 12)})
		s.watchOdd()
		i := slices.IndexFunc(s.watching, func(w *watched) bool { return w.rank == medianRank })
		if w := s.watching[i]; w.n != c.n || !slices.Contains(c.arms, w.arm.Label) || w.trial.OutageMs < 200 {
			t.Errorf("%v ms: got trial %d of %s, of %d", c.second, w.trial.Trial, w.arm.Label, w.n)
		}
	}
}

// What a title says of the time between faults holds for each request of it.
func TestBetweenTheFaults(t *testing.T) {
	const kill = result.KindLeaderKill
	bin := func(at, slowest int64) result.TimelineBin {
		return result.TimelineBin{StartUs: at, WidthUs: 10, P50Us: 1, MaxUs: slowest}
	}
	for _, c := range []struct {
		about string
		amend func(*study.Arm)
		want  string
	}{
		{"all answered", func(*study.Arm) {}, "Each spike is one kill; with all well again, no request took more than 12 ms"},
		{"some without an answer", func(a *study.Arm) { a.Bins[0].Failed = 1 },
			"Each spike is one kill; with all well again, no answer took more than 12 ms"},
		{"a spike without a fault", func(a *study.Arm) { a.Bins[0].MaxUs = 300_000 },
			"Between the faults, with all well again, no request took more than 300 ms"},
		{"nothing between them", func(a *study.Arm) { a.Bins = a.Bins[1:2] }, ""},
		{"no fault", func(a *study.Arm) { a.Trials = nil }, "No request took more than 200 ms"},
	} {
		s := made([]string{kill}, outages{kill: {206, 210}})
		a := s.Arms[0]
		for i := range a.Trials[kill] {
			a.Trials[kill][i].CommandUs, a.Trials[kill][i].EndUs = int64(100+100*i), int64(150+100*i)
		}
		a.Bins = []result.TimelineBin{bin(0, 9_000), bin(110, 200_000), bin(170, 12_000), bin(240, 190_000)}
		c.amend(a)
		if got := s.slowestFinding(); got != c.want {
			t.Errorf("%s: got %q, want %q", c.about, got, c.want)
		}
	}
}

// Without trials a title is about the steady phase: of each setting, and with what was the matter there.
func TestTitlesWithoutFaults(t *testing.T) {
	type setting struct{ us, stopped float64 }
	for _, c := range []struct {
		arms []setting
		want string
	}{
		{[]setting{{1100, 0}}, "Half of all requests are answered within 1.1 ms"},
		{[]setting{{3300, 0}, {1100, 0}}, "Half of all requests take 1.1 ms with QUIC, 3.3 ms with TCP"},
		{[]setting{{1100, 0}, {1100, 0}}, "Half of all requests are answered within 1.1 ms"},
		{[]setting{{1100, 0}, {0, 0}}, "Half of all requests are answered within 1.1 ms with TCP"},
		{[]setting{{1100, .7}, {3300, .7}},
			"With one follower stopped for 70 % of the time, half of all requests take 1.1 ms with TCP, 3.3 ms with QUIC"},
		{[]setting{{1100, 0}, {1100, .7}},
			"With one follower stopped for 0 to 70 % of the time, half of all requests are answered within 1.1 ms"},
	} {
		s := made(nil, make([]outages, len(c.arms))...)
		for i, of := range c.arms {
			s.Arms[i].Config = map[string]any{"slow_follower": of.stopped}
			if of.us > 0 {
				s.Arms[i].Steady = &result.Steady{ResponseUs: result.Quantiles{P50: &of.us}}
			}
		}
		if got := s.title(s.tried()); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
