package relay

import (
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"
)

func TestValidationErrorNamesFieldValueAndBound(t *testing.T) {
	for _, c := range []struct {
		plan Plan
		want string
	}{
		{Plan{All: Link{Delay: -1}}, "All.Delay: -1ns, want 0 to 10s"},
		{Plan{All: Link{Delay: time.Minute}}, "All.Delay: 1m0s, want 0 to 10s"},
		{Plan{All: Link{Delay: 5, Jitter: 6}}, "All.Jitter: 6ns, want 0 to Delay, which is 5ns"},
		{Plan{All: Link{Reorder: 1.5}}, "All.Reorder: 1.5, want 0 to 1"},
		{Plan{All: Link{Loss: math.NaN()}}, "All.Loss: NaN, want 0 to 1"},
		{Plan{All: Link{Burst: 0.5}}, "All.Burst: 0.5, want 1 to 1000 packets, or 0 for 1"},
		{Plan{All: Link{Rate: 10}}, "All.Rate: 10, want at least 1000 bytes per second, or 0 for no limit"},
		{Plan{All: Link{Queue: -5}}, "All.Queue: -5, want 0 to 67108864 bytes"},
		{Plan{Pairs: []Pair{{}, {From: 251}}}, "Pairs[1].From: 251, want 0 to 250"},
		{Plan{Pairs: []Pair{{From: 3, To: 3}}}, "Pairs[0].To: 3, must differ from From"},
		{Plan{Lines: []Line{{To: []int{0}}}}, "Lines[0].From or To: 0, want 1 to 250"},
		{Plan{Lines: []Line{{Loss: 2}}}, "Lines[0].Loss: 2, want 0 to 1"},
		{Plan{HostRates: map[int]int64{2: 5}},
			"HostRates[2].Rate: 5, want at least 1000 bytes per second, or 0 for no limit"},
		{Plan{Pairs: []Pair{{To: -1, Loss: 2}}},
			"Pairs[0].To: -1, want 0 to 250\nPairs[0].Loss: 2, want 0 to 1"},
	} {
		if err := c.plan.Validate(); err == nil || err.Error() != c.want {
			t.Errorf("%+v:\ngot  %v\nwant %s", c.plan, err, c.want)
		}
	}

	extremeLink := Link{
		Delay:   DelayMax,
		Jitter:  DelayMax,
		Reorder: 1,
		Loss:    1,
		Burst:   BurstMax,
		Rate:    RateMin,
		Queue:   QueueMax,
	}

	for _, p := range []Plan{{}, {All: extremeLink, Pairs: []Pair{{From: 1, To: HostMax, Link: extremeLink}}}} {
		if err := p.Validate(); err != nil {
			t.Errorf("%+v: %v", p, err)
		}
	}
}

func TestLastMatchingHostPairSelectsLink(t *testing.T) {
	// This test identifies each link by its rate. In a Pair, an omitted From or To matches any host.
	link := func(rate int64) Link { return Link{Rate: rate, Queue: 1} }
	p := Plan{
		All: link(1),
		Pairs: []Pair{
			{From: 1, Link: link(2)}, {To: 2, Link: link(3)}, {From: 3, To: 2, Link: link(4)},
		},
	}
	for _, c := range []struct {
		from, to int
		want     int64
	}{{2, 1, 1}, {1, 3, 2}, {1, 2, 3}, {4, 2, 3}, {3, 2, 4}, {2, 3, 1}} {
		if got := p.Between(c.from, c.to).Rate; got != c.want {
			t.Errorf("from host %d to host %d: got the link with rate %d, want %d", c.from, c.to, got, c.want)
		}
	}
}

func TestDefaultQueueHolds100MillisecondsOfTraffic(t *testing.T) {
	for rate, want := range map[int64]int{0: 0, 1000: QueueLeast, 12_500_000: 1_250_000, math.MaxInt64: QueueMax} {
		if got := (Link{Rate: rate}).WithDefaults().Queue; got != want {
			t.Errorf("at %d bytes per second: got a queue of %d bytes, want %d", rate, got, want)
		}
	}
}

func TestPlanJSONRoundTrip(t *testing.T) {
	link := Link{Delay: 1, Jitter: 1, Reorder: 0.1, Loss: 0.2, Burst: 3, Rate: 4000, Queue: 5}
	want := Plan{All: link, Seed: math.MaxUint64}
	want.Pairs = []Pair{{From: 6, To: 7, Link: link}}
	want.Lines = []Line{{From: []int{1, 2}, To: []int{3}, Channel: link.Channel}}
	want.HostRates = map[int]int64{2: 4000}
	text, err := json.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	var got Plan
	decoder := json.NewDecoder(strings.NewReader(string(text)))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&got); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v\nwant %+v", got, err, want)
	}
}
