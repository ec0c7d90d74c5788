package overview

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
)

func TestDefaultsFollowTheRoundTripOfHosts(t *testing.T) {
	const between = 30 * time.Millisecond
	trip := RoundTrip(bench.HostsFound{
		Hosts: []result.Host{{RoundTripUs: result.Quantiles{P50: new(10_000.0)}}, {}},
		Trips: [][]time.Duration{{0, between}, {between, 0}},
	})
	for given, want := range map[bool]string{false: "320ms", true: "50ms"} {
		s, _, err := bench.LoadScenarioWith("throughput", nil)
		if err != nil {
			t.Fatal(err)
		}
		FollowNetwork(&s, trip, func(string) bool { return given })
		if got := s.Saturation.SLOP99.String(); got != want {
			t.Errorf("round trip %v, limit given %t: got the limit %s, want %s", trip, given, got, want)
		}
	}
}
