package versus_test

import (
	"math"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/versus"
)

func compareArms(t *testing.T, o versus.Options, r *result.Result) *versus.Comparison {
	t.Helper()
	c, err := versus.CompareArms(r, o)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// The noise floor (Options.Floor) is a repeat run of the base result. The difference between the two runs measures how
// much the host's performance drifts.
func TestGateUsesNoiseFloor(t *testing.T) {
	gen := newResultGenerator(t)
	for _, c := range []struct {
		repeatFactor, factor float64
		want                 result.GateOutcome
	}{
		{1.02, 1, result.GatePassed},
		{1.2, 1, result.GateInconclusive}, // the measured drift may hide a regression
		{1.02, 1.3, result.GateFailed},    // the noise floor is within the run-to-run variation
	} {
		got := compare(t, versus.Options{Floor: gen.result(1, 8, c.repeatFactor)}, gen.result(1, 8, 1),
			gen.result(1, 8, c.factor+.001))
		outcome, lines := checkGate(t, got, "response.p50", .1)
		if outcome != c.want || (outcome != result.GatePassed && !strings.Contains(lines, "%; drift ±")) {
			t.Errorf("%+v: got gate %v: %s", c, outcome, lines)
		}
	}
}

// Injected delay is constant, so the allowance for host drift does not apply to that part of the latency.
func TestDriftAllowanceExcludesInjectedDelay(t *testing.T) {
	gen := newResultGenerator(t)
	for floorUs, want := range map[float64]result.GateOutcome{600: result.GateInconclusive, 10_600: result.GateFailed} {
		base := gen.result(1, 8, 11)
		candidate := gen.result(2, 8, 11*1.41)
		for _, r := range []*result.Result{base, candidate} {
			r.Calibration.RTTUs.P50, r.Calibration.FsyncUs.P50 = new(50.0), new(500.0)
			r.Summary.Arms = r.Summary.Arms[:1]
			r.Summary.Arms[0].FloorUs = &floorUs
		}
		c := compare(t, versus.Options{}, base, candidate)
		if outcome, lines := checkGate(t, c, "response.p50", .1); outcome != want {
			t.Errorf("p50, with an estimated minimum latency of %v µs: got gate %v: %s", floorUs, outcome, lines)
		}
		if outcome, lines := checkGate(t, c, "response.p99",
			.1); outcome != result.GateInconclusive { // the injected delay is a small part of the p99 latency
			t.Errorf("p99, with an estimated minimum latency of %v µs: got gate %v, want inconclusive: %s", floorUs,
				outcome, lines)
		}
	}
}

// Without network namespaces, TCP's packet loss is only modeled, so TCP and QUIC cannot be compared under loss.
func TestModeledLossIsInconclusive(t *testing.T) {
	gen := newResultGenerator(t)
	for _, factor := range []float64{.01, 1, 2} {
		for placement, conclusive := range map[string]bool{"netns": true, "process": false} {
			r := gen.result(1, 12, 1)
			r.Summary.Arms[1] = gen.result(2, 12, factor).Summary.Arms[1]
			for i, transport := range []string{"tcp", "quic"} {
				r.Summary.Arms[i].Config = map[string]any{
					"transport": transport,
					"placement": placement,
					"link":      map[string]any{"loss": .01},
				}
			}
			c := compareArms(t, versus.Options{Floor: gen.result(3, 12, 5)}, r) // CompareArms ignores the noise floor
			outcome, lines := checkGate(t, c, "response.p50", .1)
			verdict := findRow(t, c, "transport=quic", "response.p50").Outcome
			if (verdict != stats.Inconclusive) != conclusive || (outcome != result.GateInconclusive) != conclusive ||
				strings.Contains(lines, "not comparable") == conclusive {
				t.Errorf("placement %s, latency factor %v: got verdict %s and gate %v: %s", placement, factor, verdict,
					outcome, lines)
			}
		}
	}
}

func TestRoundsArePairedOnlyWithinOneResult(t *testing.T) {
	const rounds, arm, metric = 12, "transport=quic", "response.p50"
	gen := newResultGenerator(t)
	// Host drift changes latency by a factor of 9 over the rounds, and the second arm is 30% slower.
	driftingResult := func(seed uint64, factor float64, reversed bool) *result.Result {
		r := gen.result(seed, rounds, factor)
		r.Summary.Sequential = &result.Sequential{}
		for n := range rounds {
			*r.Summary.Arms[0].SteadyRuns[n].ResponseUs.P50 *= math.Exp(.2 * float64(n))
			round := map[bool]int{false: n, true: rounds - 1 - n}[reversed]
			*r.Summary.Arms[1].SteadyRuns[round].ResponseUs.P50 *= 1.3 * math.Exp(.2*float64(n))
		}
		return r
	}

	for reversed, want := range map[bool]stats.Outcome{false: stats.Worse, true: stats.Inconclusive} {
		c := compareArms(t, versus.Options{}, driftingResult(1, 1, reversed))
		if got := findRow(t, c, arm, metric); got.Outcome != want {
			t.Errorf("reversed rounds = %v: got verdict %s with interval [%v, %v], want %s", reversed, got.Outcome, got.Low,
				got.High, want)
		}
		if text := c.Text(); reversed && !strings.Contains(text, "--budget") {
			t.Errorf("an inconclusive paired comparison does not suggest a larger --budget:\n%s", text)
		}
	}

	base := driftingResult(1, 1, false)
	got := findRow(t, compare(t, versus.Options{Floor: base}, base, driftingResult(2, 1.3, false)), arm, metric)
	if got.Outcome != stats.Inconclusive || !(got.Low < .9) {
		t.Errorf("two results: got verdict %s with interval [%v, %v], want the wide interval of an unpaired comparison",
			got.Outcome, got.Low, got.High)
	}
}

// The result of the storage check (whether fsync is durable) includes a measured time. Two check results that differ
// only in that time count as equal.
func TestStorageCheckTimingsDoNotPreventComparison(t *testing.T) {
	gen := newResultGenerator(t)
	base := gen.result(1, 6, 1)
	candidate := gen.result(2, 6, 1)
	base.Manifest.Storage = result.StorageSuspicious + ": the median time was 9µs"
	for storage, wantWarnings := range map[string]int{
		result.StorageSuspicious + ": the median time was 11µs": 0,
		result.StorageHonest: 1,
	} {
		candidate.Manifest.Storage = storage
		c := compare(t, versus.Options{}, base, candidate)
		if outcome, lines := checkGate(t, c, "response.p50", .1); outcome != result.GatePassed ||
			len(c.Warnings) != wantWarnings {
			t.Errorf("storage %s: got gate %v (%s) and warnings %q", storage, outcome, lines, c.Warnings)
		}
	}
}
