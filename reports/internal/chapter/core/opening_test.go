package core

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/stat"
)

func TestRatesAloneHaveNoNote(t *testing.T) {
	if got := note(&study.Study{}); got != "" {
		t.Errorf("of a table of rates it is said: %s", got)
	}
}

// Nothing is said of a grey bar where the floor was not measured.
func TestRatesWithoutAFloor(t *testing.T) {
	var s study.Study
	for _, system := range []string{"raftmark", systemFloor} {
		s.Arms = append(s.Arms, &study.Arm{Arm: result.Arm{
			Config: map[string]any{"system": system},
			Closed: []result.ClosedPoint{{Proposers: 8, PayloadBytes: 128, PerS: 1000, N: 1000}},
		}})
		f, ok := ratesFigure(&s, []int{128}).(page.Figure)
		if said := strings.Contains(f.How, "Grey"); !ok || said != (system == systemFloor) {
			t.Errorf("with %d arms the figure is read so: %q", len(s.Arms), f.How)
		}
	}
}

// The range includes the loads at which the arm in the title loses, each against the fastest other arm there.
func TestTitleRangeIncludesLosses(t *testing.T) {
	var s study.Study
	for system, rates := range map[string][2]float64{"raftmark": {500, 4000}, "a": {1000, 900}, "b": {600, 2000}} {
		s.Arms = append(s.Arms, &study.Arm{Label: system, Arm: result.Arm{
			Config: map[string]any{"system": system},
			Closed: []result.ClosedPoint{
				{Proposers: 1, PayloadBytes: 128, PerS: rates[0]}, {Proposers: 8, PayloadBytes: 128, PerS: rates[1]},
			},
		}})
	}
	at := busiest(&s, 128)
	all, _ := standings(&s, at)
	const want = " (128 B, 8 clients; over all 2 loads, raftmark reaches 0.5 to 2 times the best other rate)"
	if got := conditions(&s, all, at); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// standing is an arm whose runs had these rates.
func standing(system, name string, runs ...float64) reached {
	sample := stat.Sorted(runs)
	a := &study.Arm{Arm: result.Arm{Config: map[string]any{"system": system}}}
	return reached{a, name, result.ClosedPoint{PerS: sample.OrderStatistic(.5)}, sample}
}

// Nobody is ahead whose runs overlap with the others', settings are no libraries, and two numbers that differ are not
// said as one.
func TestATitleSaysWhoIsAhead(t *testing.T) {
	of := func(name string, runs ...float64) reached { return standing("raftmark", name, runs...) }
	for _, c := range []struct {
		all  []reached
		want string
	}{
		{[]reached{of("TLS", 170e3, 180e3), of("QUIC", 165e3, 172e3)},
			"TLS or QUIC: both commit about 180 000 writes a second"},
		{[]reached{of("TLS", 90e3, 180e3, 190e3), of("QUIC", 99e3, 100e3, 101e3)},
			"TLS or QUIC: both commit 100 000 to 180 000 writes a second"},
		{[]reached{of("TCP", 200e3), of("TLS", 170e3), of("QUIC", 100e3)},
			"TCP commits 200 000 writes a second, TLS 170 000"},
		{[]reached{standing("raftmark", "raftmark", 200e3), standing("etcd", "etcd", 170e3), standing("x", "x", 100e3)},
			"raftmark commits 200 000 writes a second, the next library 170 000"},
		{[]reached{of("a", 90e3, 100e3), of("b", 91e3, 99e3), of("c", 92e3, 98e3), of("d", 93e3, 95e3)},
			"Inconclusive: all 4 commit about 95 000 writes a second"},
		{[]reached{of("a", 90e3), of("b", 80e3), of("c", 70e3), of("d", 45e3)},
			"Settings decide: from 45 000 to 90 000 writes a second"},
	} {
		if got := title(c.all, nil); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
	for ratio, want := range map[float64]string{
		1.04: "1.04 times", 1.26: "1.3 times", 2.04: "2 times", 123.4: "123 times",
	} {
		if got := factor(ratio); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	const lone = "With 1 client and 128 B writes, the cluster writes 1000 times a second"
	if got := ratesFinding([]reached{of("a", 1000)}, nil, point{1, 128}); got != lone {
		t.Errorf("got %q, want %q", got, lone)
	}
}
