package diagnosis

import (
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
)

func TestDistanceOfHostsIsNamedIfItTakesMostOfAWrite(t *testing.T) {
	o := Observation{From: time.Second, To: 11 * time.Second}
	for i := range 1000 {
		at := time.Second + time.Duration(i)*10*ms
		o.Operations = append(o.Operations, Operation{Intended: at, Sent: at, Done: at + 50*ms, Write: true, OK: true})
	}

	for _, c := range []struct {
		toLeaderUs, toQuorumUs float64
		want                   string
	}{
		{40e3, 200, "link-delay. The round trips from the clients to the leader (40 ms) " +
			"and on to its quorum (200 µs) take 80%"},
		{100, 30e3, "take 60% of a median write"},
		{100, 10e3, "The cause is unknown"},
	} {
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
