package cpuwait

import (
	"testing"
	"time"
)

const (
	us = time.Microsecond
	ms = time.Millisecond
)

func TestAddedDependsOnTheWaitsInTheOperationsLifetime(t *testing.T) {
	var h History
	h.add(interval{0, 20 * ms, waitsOf(20*ms, 1000)})
	h.add(interval{20 * ms, 40 * ms, waitsOf(20*ms, 1000)})
	h.add(interval{40 * ms, 60 * ms, waitsOf(10*ms, 999).plus(waitsOf(10*ms, 1))})
	h.add(interval{60 * ms, 80 * ms, waitsOf(50*us, 2)})
	h.add(interval{100 * ms, 120 * ms, waitsOf(0, 2)})

	const even = 32*20*us + 8*20*us
	for name, c := range map[string]struct{ from, to, want time.Duration }{
		"many short waits":             {5 * ms, 15 * ms, even},
		"a longer path waits as often": {5 * ms, 40 * ms, even},
		"the same sum in a stall":      {45 * ms, 55 * ms, 20 * ms},
		"at most the sum":              {65 * ms, 75 * ms, 50 * us},
		"no wait":                      {100 * ms, 110 * ms, 0},
		"across a gap":                 {75 * ms, 105 * ms, 30 * ms},
		"from a gap":                   {90 * ms, 105 * ms, 15 * ms},
	} {
		if got := h.Added(c.from, c.to); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestFullHistoryLosesOnlyResolution(t *testing.T) {
	var h History
	for i := range time.Duration(intervalsMax + 1) {
		h.add(interval{i * ms, (i + 1) * ms, waitsOf(us, 1)})
	}

	all, ok := h.between(0, (intervalsMax+1)*ms)
	if !ok || all.wakeups != intervalsMax+1 || len(h.intervals) > intervalsMax {
		t.Errorf("got %+v, %v in %d intervals", all, ok, len(h.intervals))
	}
}
