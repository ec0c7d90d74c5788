package saturation

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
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
		burst: new(0.0),
		rates: newRateSearch(s.Saturation),
	}
	r.rates.low = r.rates.top
	return r
}

func TestDescentsStayWithinTheFreeDiskSpace(t *testing.T) {
	free := 1.5e9
	r := searchWithSpace(&free)
	o := r.Scenario.Saturation
	l := newLasting(o, r.rates.top, 0, false)
	if !r.fitDescent(l) {
		t.Fatal("got no descent with 1.5 GB free")
	}

	fitting := l.next
	if rate := rateOf(o, fitting); rate < 15_000 || rate > 40_000 {
		t.Errorf("got %g/s, want 15000/s to 40000/s", rate)
	}
	if n := r.operationsMax(fitting); n < 1.2*30*rateOf(o, fitting) || r.bytesFor(n) > free {
		t.Errorf("got at most %g operations, want more than a window at %g/s, and no more than fit", n, rateOf(o, fitting))
	}

	l.hold(fitting)
	free = 0.7e9
	more := r.fitDescent(l)
	r.conclude(l)
	if more || r.rates.low != fitting || r.boundCause(fitting) != result.CauseDisk {
		t.Errorf("got the index %d and the cause %q, want the disk to end the search at %d", r.rates.low,
			r.boundCause(fitting), fitting)
	}
	if got := r.limits(fitting); len(got) != 1 || got[0].Code != finding.SearchDiskLimit {
		t.Errorf("got %v, want %s", got, finding.SearchDiskLimit)
	}
	if want := scenario.Rate(rateOf(o, fitting+1)); r.diskLimit["rate"] != want {
		t.Errorf("got the untried rate %v, want %v, the next above the sustained one", r.diskLimit["rate"], want)
	}
}

func TestSearchNamesTheEndOfItsRange(t *testing.T) {
	r := searchWithSpace(new(1e12))
	l := newLasting(r.Scenario.Saturation, r.rates.top, 0, false)
	r.fitDescent(l)
	l.hold(l.next)
	r.conclude(l)

	if got := r.limits(r.rates.low); len(got) != 1 || got[0].Code != finding.SearchRangeLimit {
		t.Errorf("got %v, want %s", got, finding.SearchRangeLimit)
	}
	if got := r.boundCause(r.rates.low); l.more() || got != result.CauseRate {
		t.Errorf("got the cause %q, want the search to end with %q", got, result.CauseRate)
	}
}

func TestBoundOfTheKnee(t *testing.T) {
	const knee = 20
	for name, c := range map[string]struct {
		missed    map[int]string // by distance from the knee, in steps of 6%
		wantNext  int
		wantBound string
		wantCause string
	}{
		"system":      {map[int]string{1: "", 2: result.CauseHost}, 1, result.BoundSystem, ""},
		"host":        {map[int]string{1: result.CauseHost, 5: ""}, 1, result.BoundGenerator, result.CauseHost},
		"send lag":    {map[int]string{1: result.CauseGenerator}, 1, result.BoundGenerator, result.CauseGenerator},
		"out of time": {map[int]string{4: ""}, 4, result.BoundRange, result.CauseTime},
	} {
		r := searchWithSpace(new(1e12))
		r.cause = result.CauseTime
		l := newLasting(r.Scenario.Saturation, 2*knee, 0, false)
		for distance, cause := range c.missed {
			l.miss(knee+distance, cause)
			p := &heldPoint{number: knee + distance, outcome: result.OutcomeMissed}
			if cause != "" {
				p.outcome = result.OutcomeInvalid
			}
			if cause == result.CauseHost {
				p.disturbed = findingsWithCodes(finding.HostBusy)
			}
			r.points = append(r.points, &heldPoint{steps: []*heldPoint{p}})
		}

		l.hold(knee)
		r.conclude(l)
		if r.rates.high != knee+c.wantNext || r.rates.bound != c.wantBound || r.boundCause(knee) != c.wantCause {
			t.Errorf("%s: got the next index %d, the bound %s and the cause %q, want %d, %s and %q", name, r.rates.high,
				r.rates.bound, r.boundCause(knee), knee+c.wantNext, c.wantBound, c.wantCause)
		}
	}
}

func TestSearchNamesTheLimitOfTheLoad(t *testing.T) {
	const knee = 20
	r := searchWithSpace(new(1e12))
	r.Repeatable = true
	p := &heldPoint{
		number:    knee + 1,
		rate:      2000,
		outcome:   result.OutcomeInvalid,
		disturbed: []result.Finding{result.NewFinding(finding.LoadLimited, 0, nil)},
	}
	if r.excuse(p) {
		t.Error("the search repeats an attempt that would saturate the link again")
	}

	r.points = append(r.points, p)
	l := newLasting(r.Scenario.Saturation, 2*knee, 0, false)
	l.miss(p.number, p.cause())
	l.hold(knee)
	r.conclude(l)
	if got := r.boundCause(knee); got != result.CauseLoad {
		t.Errorf("got the cause %q, want %q", got, result.CauseLoad)
	}
	if got := r.limits(knee); len(got) != 1 || got[0].Code != finding.LoadLimited || got[0].Severity.Fails() ||
		got[0].Values[finding.At] == nil {
		t.Errorf("got %v, want the warning %s with its rate", got, finding.LoadLimited)
	}

	if f := noKnee(result.SaturationRun{NextPerS: &p.rate, Bound: result.BoundGenerator}, p.disturbed); f.Noise() {
		t.Errorf("without a knee: got the advice %q, which blames a busy host", f.Advice())
	}
}

func TestFractionOfTheKneeNamesWhatBoundsItsLatency(t *testing.T) {
	for code, want := range map[result.FindingCode]result.FindingCode{
		finding.HostBusy:    finding.OnlyBounds,
		finding.LoadLimited: finding.LoadLimited,
	} {
		p := newAttempt(func(e *loadgen.Entry) { e.Done += 20 * ms })
		p.phase = result.SaturationShare
		p.disturbed = []result.Finding{result.NewFinding(code, 0, nil)}
		p.judge(10*ms, 0, nil)

		if got := shareFaults(1, []*heldPoint{p}); len(got) != 1 || got[0].Code != want || got[0].Severity.Fails() {
			t.Errorf("with %s: got %v, want the warning %s", code, got, want)
		}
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
