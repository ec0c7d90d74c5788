package diagnosis

import (
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
)

func TestDistanceOfHostsIsNamedIfItTakesMostOfARequest(t *testing.T) {
	for _, c := range []struct {
		toLeaderUs, toQuorumUs float64
		reads                  bool
		want                   string
	}{
		{40e3, 200, false, "link-delay. The round trips from the clients to the leader (40 ms) " +
			"and on to its quorum (200 µs) take 80%"},
		{100, 30e3, false, "take 60% of a median write"},
		{100, 10e3, false, "The cause is unknown"},
		{100, 52e3, false, "take 100% of a median write"}, // within the noise

		// A request that is faster than a round trip did not wait for it.
		{100, 200e3, false, "The cause is unknown"},
		{200e3, 100, false, "The cause is unknown"},
		{40e3, 200e3, true, "The round trip from the clients to the leader (40 ms) takes 80% of a median read"},
	} {
		o := Observation{From: time.Second, To: 11 * time.Second}
		for i := range 1000 {
			at := time.Second + time.Duration(i)*10*ms
			o.Operations = append(o.Operations, Operation{Intended: at, Sent: at, Done: at + 50*ms, Write: !c.reads, OK: true})
		}

		r := &result.Result{Manifest: result.Manifest{Hosts: []result.Host{
			{Node: 1, RoundTripsUs: []float64{0, c.toQuorumUs, 1}},
			{Node: 2, RoundTripsUs: []float64{c.toQuorumUs, 0, c.toLeaderUs}},
			{RoundTripsUs: []float64{1, c.toLeaderUs, 0}},
		}}}
		d := OfArm(r, &result.Arm{
			Steady:  &result.Steady{ResponseUs: result.Quantiles{P50: new(50e3)}},
			Leaders: []result.RunLeader{{Nodes: []uint64{2}, QuorumRTTUs: c.toQuorumUs}},
		}, []Recording{Digest(o)})

		if got := d.Headline(); !strings.Contains(got, c.want) {
			t.Errorf("got %q, want %q in it", got, c.want)
		}
	}
}
