package connpool

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

var defaultSize = Size{Min: DefaultMin, Max: DefaultMax, DepthMax: 1024}

// simulate sends n requests, of which inflight are outstanding, and answers them in a random order. It fails the test
// if a read and a write share a connection, and returns the usage of the second half.
func simulate(t *testing.T, size Size, inflight int, request func(i int) Request) (usage Usage) {
	t.Helper()
	const n = 10_000
	type sent struct {
		slot   *Slot[int]
		writes bool
	}

	p := New[int](size)
	for range size.Min {
		p.Add(0)
	}

	random := rand.New(rand.NewPCG(1, 2))
	var pending []sent
	for i := range n {
		if len(pending) == inflight {
			at := random.IntN(inflight)
			p.Release(pending[at].slot)
			pending = slices.Delete(pending, at, at+1)
		}

		r := request(i)
		slot := p.Acquire(r)
		for p.Grow(0) {
			p.Add(0)
		}

		if i >= n/2 {
			usage.Record(p.Busy(), slot.Depth())
			if slices.Contains(pending, sent{slot, !r.Writes}) {
				t.Fatalf("request %d shares a connection with the other class", i)
			}
		}
		pending = append(pending, sent{slot, r.Writes})
	}
	return usage
}

// loadOf returns the requests of an open loop, or of a closed loop if the rate is 0. One in readEvery is a read.
func loadOf(rate time.Duration, readEvery int) func(int) Request {
	return func(i int) Request {
		return Request{
			Writes:    readEvery == 0 || i%readEvery != readEvery-1,
			Scheduled: rate > 0,
			Due:       time.Duration(i) * time.Second / max(rate, 1),
		}
	}
}

func TestConnectionsAndDepth(t *testing.T) {
	for _, c := range []struct {
		conns                string
		rate                 time.Duration
		inflight             int
		wantConns, wantDepth int // a depth of 0 is not checked
	}{
		{Auto, 4000, 100, 100, 1},
		{Auto, 4000, 300, DefaultMax, 2},
		{Auto, 5000, 100, DefaultMin, 0},
		{Auto, 0, 64, DefaultMin, 16},
		{Auto, 0, 3, 3, 1},
		{"8", 0, 64, 8, 8},
		{"64", 30_000, 64, 64, 1},
		{PerClient, 0, 500, 500, 1},
		{PerClient, 30_000, 500, 500, 1},
	} {
		size, err := Parse(c.conns)
		if err != nil {
			t.Fatal(err)
		}
		if size == (Size{}) {
			size = defaultSize
		} else if size.DepthMax == 0 {
			size.DepthMax = defaultSize.DepthMax
		}

		got := simulate(t, size, c.inflight, loadOf(c.rate, 0))
		if got.Max != c.wantConns || (c.wantDepth > 0 && got.DepthMax != c.wantDepth) {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestReadsAndWritesNeverShareAConnection(t *testing.T) {
	for _, size := range []Size{defaultSize, {Min: 2, Max: 2, DepthMax: 1024}} {
		for _, rate := range []time.Duration{0, 1000, 30_000} {
			for _, readEvery := range []int{2, 10, 1000} {
				simulate(t, size, 300, loadOf(rate, readEvery))
			}
		}
	}
}

func TestProbeReservesNoConnection(t *testing.T) {
	got := simulate(t, defaultSize, DefaultMin, func(i int) Request { return Request{Writes: i > 0, Probe: i == 0} })
	if got.DepthMax != 1 {
		t.Errorf("got %v, want no pipelining", got)
	}
}

func TestFullPoolRefusesRequests(t *testing.T) {
	p := New[int](Size{Min: 2, Max: 2, DepthMax: 3})
	first := p.Add(0)
	p.Add(1)
	fill := func() (n int) {
		for p.Acquire(Request{Writes: n == 0}) != nil {
			n++
		}
		return n
	}

	if got := fill(); got != 6 {
		t.Errorf("got %d requests, want 6", got)
	}
	p.Remove(first)
	p.Add(2)
	if got := fill(); got != 3 {
		t.Errorf("after a reconnection: got %d more requests, want 3", got)
	}
}

func TestGrowthPausesAfterARefusal(t *testing.T) {
	p := New[int](Size{Min: 1, Max: 2, DepthMax: 1})
	p.Add(0)
	p.Acquire(Request{})
	p.Grow(0)
	p.Shrink(0, false)

	if early, late := p.Grow(growthPause-1), p.Grow(growthPause); early || !late {
		t.Errorf("got growth %v during the pause and %v after it, want false and true", early, late)
	}
}

func TestUsageWeighsOperations(t *testing.T) {
	var u Usage
	u.Record(0, 0) // unknown
	u.Record(2, 1)
	u.Add(Usage{Max: 4, DepthMean: 5, DepthMax: 9, N: 3})

	if got, want := u.String(), "up to 4 connections, mean pipeline depth 4.0 (maximum 9)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzParse(f *testing.F) {
	for _, text := range []string{"", "Auto", PerClient, "4", "0", "-1", "16385"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		size, err := Parse(text)
		if err == nil && size != (Size{}) && (size.Min < 1 || size.Max < size.Min || size.Max > ConnsMax) {
			t.Errorf("%q: got %+v", text, size)
		}
	})
}
