package outage

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

const ms = time.Millisecond

func TestObservedOmitsIdleTime(t *testing.T) {
	for name, c := range map[string]struct {
		attempts []Attempt
		want     time.Duration
	}{
		"no attempt":             {nil, 0},
		"served at once":         {[]Attempt{{400 * ms, 401 * ms}}, ms},
		"waited":                 {[]Attempt{{100 * ms, 400 * ms}, {200 * ms, 401 * ms}}, 300 * ms},
		"waited throughout":      {[]Attempt{{-ms, 400 * ms}}, 400 * ms},
		"never served":           {[]Attempt{{100 * ms, Unacknowledged}, {900 * ms, Unacknowledged}}, 800 * ms},
		"one lost, then idle":    {[]Attempt{{10 * ms, Unacknowledged}, {400 * ms, 402 * ms}}, 2 * ms},
		"overtaken, then idle":   {[]Attempt{{10 * ms, 900 * ms}, {20 * ms, 21 * ms}, {880 * ms, 881 * ms}}, 19 * ms},
		"not in the longest gap": {[]Attempt{{10 * ms, 60 * ms}, {800 * ms, 801 * ms}}, 50 * ms},
		"fast failures": {
			[]Attempt{{100 * ms, Unacknowledged}, {300 * ms, Unacknowledged}, {400 * ms, 401 * ms}}, 200 * ms,
		},
	} {
		if got := Observed(c.attempts, 0, time.Second); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

// At any rate, and whether requests wait or fail, the true outage lies between the observed time and the longest gap.
// Only a sparse load makes it coarse.
func TestTrueOutageLiesBetweenTheBounds(t *testing.T) {
	const (
		end     = 3 * time.Second
		service = time.Microsecond
	)
	random := rand.New(rand.NewPCG(1, 2))
	coarse := map[float64]int{}

	for range 200 {
		for _, rate := range []float64{10, 2000} {
			down := time.Second
			up := down + time.Duration(random.Int64N(int64(400*ms)))
			waits := random.IntN(2) == 0

			var attempts []Attempt
			acks := []time.Duration{0, end}
			for at := time.Duration(1); at < end-ms; at += time.Duration(random.ExpFloat64() / rate * 1e9) {
				a := Attempt{Start: at, Ack: at + service}
				if a.Ack >= down && at < up {
					a.Ack = up + service
					if !waits {
						a.Ack = Unacknowledged
					}
				}
				attempts = append(attempts, a)
				acks = append(acks, max(0, a.Ack))
			}

			slices.Sort(acks)
			var gap time.Duration
			for i := range acks[1:] {
				gap = max(gap, acks[i+1]-acks[i])
			}

			low := Observed(attempts, 0, end)
			if truth := up - down; low > truth+2*service || gap < truth {
				t.Fatalf("%v/s, waits = %v: got the bounds %v and %v, want them around %v", rate, waits, low, gap, truth)
			}
			if Coarse(1000*low.Seconds(), 1000*gap.Seconds()) {
				coarse[rate]++
			}
		}
	}

	if coarse[10] < 190 || coarse[2000] > 0 {
		t.Errorf("got these numbers of coarse outages by rate: %v; want nearly 200 at 10/s, and none at 2000/s", coarse)
	}
}

func TestOnlyMaterialIdleTimeIsCoarse(t *testing.T) {
	for _, c := range []struct {
		lowMs, highMs float64
		want          bool
	}{
		{181, 190, false},
		{173, 190, true},
		{476, 500, false},
		{474, 500, true},
		{1961, 2000, false},
		{1950, 2000, true}, // within 5%, but too far from the nodes' own record
		{4, 12, false},
		{4, 20, true},
		{200, 250, true},
	} {
		if got := Coarse(c.lowMs, c.highMs); got != c.want {
			t.Errorf("between %v and %v ms: got %v, want %v", c.lowMs, c.highMs, got, c.want)
		}
	}
}

func TestSampleIsCoarseByQuantile(t *testing.T) {
	var s Sample
	if s.Coarse(.5) {
		t.Error("an empty sample is coarse")
	}

	s.Add(200, 0)
	s.Add(200, 0)
	s.Add(3200, 3000)
	if s.Coarse(.5) || !s.Coarse(1) {
		t.Errorf("%v: want only a coarse maximum", s)
	}

	s.Add(400, 200)
	if low, high := s.Quantile(.5); low != 200 || high != 300 || !s.Coarse(.5) {
		t.Errorf("got a median of %v to %v ms, want a coarse one of 200 to 300 ms", low, high)
	}
}
