package saturation

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// searchWithSpace returns a search that is about to confirm its highest rate.
func searchWithSpace(freeBytes *float64) *search {
	s := scenario.Default()
	s.Load.KeyDist = "sequential"
	s.Saturation = new(scenario.DefaultSaturation())
	s.Saturation.Confirm = scenario.Duration(30 * time.Second)

	r := &search{
		Run:   &run.Run{Scenario: s},
		kind:  &Kind{freeBytes: func() float64 { return *freeBytes }},
		rates: newRateSearch(s.Saturation),
	}
	r.rates.low = r.rates.top
	return r
}

func TestConfirmationsStayWithinTheFreeDiskSpace(t *testing.T) {
	free := 1.5e9
	r := searchWithSpace(&free)
	if !r.fitConfirmation() {
		t.Fatal("got no confirmation with 1.5 GB free")
	}
	fitting := r.rates.low
	if rate := rateOf(r.Scenario.Saturation, fitting); rate < 15_000 || rate > 40_000 {
		t.Errorf("got %g/s, want 15000/s to 40000/s", rate)
	}

	r.rates.confirm(result.OutcomeHeld, false)
	free = 0.7e9
	if r.fitConfirmation() || !r.rates.settle() || r.rates.low != fitting {
		t.Errorf("got the index %d, want the search to end at %d", r.rates.low, fitting)
	}
	if got := r.limits(fitting); len(got) != 1 || got[0].Code != finding.SearchDiskLimit {
		t.Errorf("got %v, want %s", got, finding.SearchDiskLimit)
	}
	if want := scenario.Rate(rateOf(r.Scenario.Saturation, fitting+1)); r.diskLimit["rate"] != want {
		t.Errorf("got the untried rate %v, want %v, the next above the sustained one", r.diskLimit["rate"], want)
	}
}

func TestSearchNamesTheEndOfItsRange(t *testing.T) {
	r := searchWithSpace(new(1e12))
	r.fitConfirmation()
	if got := r.limits(r.rates.low); len(got) != 1 || got[0].Code != finding.SearchRangeLimit {
		t.Errorf("got %v, want %s", got, finding.SearchRangeLimit)
	}
}

func TestFullPipelinesAreTheLimitOnlyAtAHighLatency(t *testing.T) {
	for serviceUs, want := range map[float64]int{8000: 0, 80_000: 1} {
		held := &heldPoint{number: 1, rate: 38_000, outcome: result.OutcomeHeld}
		held.stats.ServiceUs.P50 = &serviceUs
		missed := &heldPoint{number: 2, rate: 45_000, outcome: result.OutcomeMissed}
		missed.stats.Connections.DepthMax = 1024

		if got := inflightLimit(1, []*heldPoint{missed, held}, 1, 4); len(got) != want {
			t.Errorf("service time %g µs: got %v, want %d warnings", serviceUs, got, want)
		}
	}
}
