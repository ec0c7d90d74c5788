package advise

import (
	"context"
	"errors"
	"math"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/election"
	"github.com/raftmark/raftmark/internal/race"
)

const ms = time.Millisecond

func mustParsePauses(t *testing.T, text string) Pauses {
	t.Helper()
	p, err := ParsePauses(text)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestAdviceRecommendsShortestAcceptableElectionTimeout(t *testing.T) {
	for _, c := range []struct {
		network Network
		pauses  string
		want    time.Duration
	}{
		{Network{RoundTrip: 300 * time.Microsecond}, "quiet", 150 * ms},
		{Network{RoundTrip: 10 * ms}, "35ms/1m", 100 * ms},
		{Network{RoundTrip: 300 * ms}, "quiet", 1000 * ms},
		{Network{RoundTrip: 100 * ms, Loss: 0.01}, "1ms/1h", 1000 * ms},
	}[:race.Pick(4, 1)] {
		advice, err := For(t.Context(), Options{
			Network:        c.network,
			Pauses:         mustParsePauses(t, c.pauses),
			SpuriousPerDay: 1,
			Trials:         40,
		})
		if err != nil {
			t.Fatal(err)
		}
		if advice.Best < 0 || advice.Prices[advice.Best].Min != c.want {
			t.Fatalf("%+v: want a recommended minimum election timeout of %v, got\n%s", c.network, c.want, advice)
		}

		p50 := advice.Prices[advice.Best].OutageP50
		p95 := advice.Prices[advice.Best].OutageP95
		if ratio := p50.Value / c.want.Seconds(); ratio < 0.5 || ratio > 3 || p95.Value < p50.Value || p50.Low >= p50.High {
			t.Errorf("%+v: got outage p50 %+v and p95 %+v, want a p50 of 0.5 to 3 election timeouts and a p95 at least as long",
				c.network, p50, p95)
		}

		for _, want := range []string{"  election_min: " + c.want.String(), "host pauses  " +
			advice.Options.Pauses.String()} {
			if !strings.Contains(advice.String(), want) {
				t.Errorf("the advice lacks %q:\n%s", want, advice)
			}
		}
	}
}

// The estimated rate of spurious elections must fall as the timeout grows, even before makeMonotone removes the
// increases that sampling noise causes.
func TestSpuriousElectionRateFallsAsTimeoutGrows(t *testing.T) {
	o := Options{Network: Network{RoundTrip: ms}, Pauses: mustParsePauses(t, "120ms/1h,400ms/6h")}
	previousRate := math.Inf(1)
	for _, timeouts := range candidates(o) {
		estimate, _, err := spurious(t.Context(), o.classes(timeouts, 0), rateMax)
		if err != nil || estimate.Value > previousRate || estimate.Low > estimate.Value ||
			estimate.Value > estimate.High*(1+1e-9) {
			t.Errorf("timeouts %s: got estimate %+v, previous estimate %v and error %v; "+
				"want an estimate that is at most the previous one and lies within its confidence interval", timeouts, estimate,
				previousRate, err)
		}
		previousRate = estimate.Value
	}
	prices := []Price{{Spurious: Estimate{2, 1, 3}}, {Spurious: Estimate{3, 0, 5}}}
	makeMonotone(prices)
	if prices[0].Spurious != (Estimate{3, 1, 5}) {
		t.Errorf("after makeMonotone: got estimate %+v, want 3 with an interval of 1 to 5", prices[0].Spurious)
	}
}

// This test compares the estimated rate of spurious elections with the rate in a continuous simulation
// (election.Vanish) of the same cluster. The estimate may be higher, because the estimator draws new election timeouts
// for each pause or packet loss. In a running cluster, a long timeout stays in effect for longer than a short one.
func TestSpuriousElectionEstimateMatchesContinuousSimulation(t *testing.T) {
	race.SkipSequential(t)
	timeouts := election.Timeouts{Min: 50 * ms, Max: 100 * ms}
	const duration = 10 * time.Minute
	for name, o := range map[string]Options{
		"pauses": {Network: Network{RoundTrip: ms}, Pauses: mustParsePauses(t, "70ms/5s")},
		"losses": {Network: Network{RoundTrip: 20 * ms, Loss: 0.05}},
	} {
		environment := election.Place{Model: o.model()}
		if o.Network.Loss > 0 {
			environment.LossOneIn = 20
		} else {
			environment.PauseEvery = 5 * time.Second
			environment.Pauses = []election.Quantile{{Below: 70 * ms}, {Share: 1, Below: 70 * ms}}
		}

		simulations, err := election.Vanish(t.Context(), election.VanishOptions{Length: duration + 1, Every: duration},
			[]election.Place{environment}, []election.Detection{{Timeouts: timeouts, Heartbeat: timeouts.Heartbeat()}})
		if err != nil {
			t.Fatal(err)
		}

		classes := o.classes(timeouts, timeouts.Heartbeat()+o.Network.RoundTrip)[:1] // Vanish never drops retransmissions
		estimate, _, err := spurious(t.Context(), classes, math.Inf(1))
		simulatedRate := float64(simulations[0].Spurious) * float64(day/duration)
		t.Logf("%s: spurious elections per day: estimated %+v, simulated %v", name, estimate, simulatedRate)
		if err != nil || estimate.Value < 0.8*simulatedRate || estimate.Value > 2*simulatedRate {
			t.Errorf("%s: the estimate is not 0.8 to 2 times the simulated rate (error: %v)", name, err)
		}
	}
}

// Long pauses are too rare to appear in a short measurement, so they are taken from the default pause profile. The
// notation 9ms/30m means one pause of 9 ms every 30 minutes.
func TestMeasuredPausesIncludeRareDefaultPauses(t *testing.T) {
	var h pauseHistogram
	for _, pause := range []time.Duration{ms, 6 * ms, 9 * ms, 70 * ms, time.Hour} {
		h.add(pause)
	}
	got := h.pauses(time.Hour, mustParsePauses(t, "quiet"))
	if want := "9ms/30m,70ms/1h,1m/1h,100ms/12h,500ms/168h"; got.String() != want ||
		mustParsePauses(t, want).String() != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func FuzzParsePauses(f *testing.F) {
	for _, text := range []string{"quiet", "busy", "", "1ms", "1s/1ms", "2m/1h", "1m/1h0m5s, 10s/1h10m"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if p, err := ParsePauses(text); err == nil && !slices.Equal(mustParsePauses(t, p.String()).Classes, p.Classes) {
			t.Errorf("%q parses differently after it is formatted as %q", text, p)
		}
	})
}

func TestTransportIsRecommendedOnlyIfSignificantlyFaster(t *testing.T) {
	tls := Transport{Name: "tls", P99: 200, Runs: []float64{150, 200, 200, 250}}
	for _, c := range []struct {
		quic Transport
		want string
	}{
		{
			Transport{Name: "quic", P99: 40, Runs: []float64{30, 40, 40, 50}},
			"Transport: quic; the p99 commit latency was 200 ms over tls, 40 ms over quic.",
		},
		{Transport{Name: "quic", P99: 160, Runs: []float64{100, 160, 160, 180}}, "Transport: inconclusive;"},
		{Transport{Name: "quic", P99: 400, Runs: []float64{300, 400, 400, 500}}, "Transport: tls;"},
		// The ranges of the runs do not overlap, but the confidence interval of the latency ratio includes 1.
		{Transport{Name: "quic", P99: 140, Runs: []float64{20, 140, 140, 149}}, "Transport: inconclusive;"},
		{Transport{Name: "quic", P99: 40, Runs: []float64{40}}, "Transport: inconclusive;"},
	} {
		a := Answer{Transports: []Transport{tls, c.quic}}
		if got := a.transports(); !strings.HasPrefix(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestTransportsWithinTenPercentAreEquivalent(t *testing.T) {
	a := Answer{Transports: []Transport{
		{Name: "tls", P99: 103, Runs: []float64{102, 103, 103, 104}},
		{Name: "quic", P99: 100, Runs: []float64{99, 100, 100, 101}},
	}}
	if got, want := a.transports(), "Transport: equivalent within 10%;"; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFailedTransportMeasurementIsReported(t *testing.T) {
	o := Options{Network: Network{RoundTrip: time.Second}, Trials: 2, SpuriousPerDay: 1e9}
	o.Transports = func(context.Context, Network) ([]Transport, error) { return nil, errors.New("no namespaces here") }
	advice, err := For(t.Context(), o)
	if err != nil || !strings.Contains(advice.String(), "Transport: not measured (no namespaces here).") {
		t.Errorf("got error %v, want advice that says why the transports were not measured:\n%s", err, advice)
	}
}

func TestWindowAdviceCoversBandwidthDelayProduct(t *testing.T) {
	a := Answer{Options: Options{Network: Network{RoundTrip: 100 * ms, Bandwidth: 1e9}}}
	if got, want := a.window(), "Window: set raft.inflight_bytes_max: 100000000,"; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMeasureCountsRefusedConnectionAsRoundTrip(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	address := listener.Addr().String()
	for _, listenerClosed := range []bool{false, true} {
		if listenerClosed {
			if err := listener.Close(); err != nil {
				t.Fatal(err)
			}
		}
		network, measurements, err := Measure(t.Context(), []string{address})
		if err != nil || network.RoundTrip <= 0 ||
			!strings.Contains(Answer{Options: Options{Network: network, Measured: measurements}, Best: -1}.String(),
				"Measured "+address) {
			t.Errorf("listener closed = %v: got network %+v and error %v, want a measured round-trip time", listenerClosed,
				network, err)
		}
	}
}

func TestOutOfRangeNetworkIsRejected(t *testing.T) {
	for want, n := range map[string]Network{
		"--rtt: 0s, want 100µs to 2s":                    {},
		"--jitter: 2ms, want 0s to the round trip (1ms)": {RoundTrip: ms, Jitter: 2 * ms},
		"--loss: 0.5, want 0 to 0.1 (10%)":               {RoundTrip: ms, Loss: 0.5},
	} {
		if _, err := For(t.Context(), Options{Network: n}); err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
