package diagnosis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
)

// diagnoseRegions diagnoses writes that take only their round trips. Node 1 leads, node 2 is in its region, and node 3
// is 26 ms away. The region far has only clients, 120 ms away. The given percentage of the clients is in remote.
func diagnoseRegions(remote string, percent int) Diagnosis {
	topology := &result.Topology{
		Places: []result.Place{
			{Name: "home", Nodes: []uint64{1, 2}, RoundTripsUs: []float64{2e3, 26e3, 120e3}},
			{Name: "minority", Nodes: []uint64{3}, RoundTripsUs: []float64{26e3, 0, 124e3}},
			{Name: "far", RoundTripsUs: []float64{120e3, 124e3, 0}},
		},
		Clients: "home",
	}
	if share := float64(percent) / 100; share > 0 {
		topology.Clients = ""
		topology.ClientShares = []result.ClientShare{{Name: "home", Share: 1 - share}, {Name: remote, Share: share}}
	}

	var writes []Request
	for i := range 1000 {
		oneWay := Micros(1e3)
		if i%100 < percent {
			oneWay = map[string]Micros{"minority": 13e3, "far": 60e3}[remote]
		}
		sent := Micros(1+i) * 10e3
		at := sent + oneWay
		done := at + 2e3
		writes = append(writes, Request{Intended: sent, Sent: sent, Done: done + oneWay, Commit: &Commit{
			Leader: 1, Quorum: 2, Proposed: at, Batched: at, Committed: done, Apply: Work{From: done, To: done},
			Paths: []Path{{Node: 2, Released: at, Sent: at, Received: at + 1e3, Acked: done}},
		}})
	}

	r := Recording{To: micros(10 * time.Second), Clients: true, Offered: 1000, Completed: 1000, Links: []Link{
		{Leader: 1, Node: 2, Messages: slices.Repeat([]Message{{Out: 1e3, Back: 1e3}}, 20)},
		{Leader: 1, Node: 3, Messages: slices.Repeat([]Message{{Out: 13e3, Back: 13e3}}, 20)},
	}}
	r.sample(writes, func(*Request) {})
	return OfArm(&result.Result{}, &result.Arm{Topology: topology}, []Recording{r})
}

func TestDistantMinorityIsNoCause(t *testing.T) {
	d := diagnoseRegions("", 0)
	for _, c := range d.Causes() {
		if c.Metric == Conditions || c.Node == 3 {
			t.Errorf("got the cause %+v, want none for a follower that no write waits for", c)
		}
	}
}

func TestDistantClientsAreLinkDelay(t *testing.T) {
	for _, c := range []struct {
		remote          string
		percent         int
		advice, summary string
	}{
		{"far", 10, "No other leader has shorter mean round trips.", "A median write takes 4 ms."},
		{"far", 50, "No other leader has shorter mean round trips.", "from the 40th to the 60th percentile"},
		{"minority", 99, "Let node 3 lead (leader: 3): the mean round trips of a write would take 26.3 ms instead of 27.8 ms",
			"A median write takes 28 ms."},
	} {
		d := diagnoseRegions(c.remote, c.percent)
		reasons := d.Reasons()
		if len(reasons) != 1 || reasons[0].Code != LinkDelay || !strings.HasPrefix(reasons[0].Advice, c.advice) {
			t.Errorf("%+v: got the causes %+v, want only link-delay", c, reasons)
		}
		if got := d.Findings[0].Summary; !strings.Contains(got, c.summary) {
			t.Errorf("%+v: got the summary %q", c, got)
		}
		for _, cause := range d.Causes() {
			if cause.Time > 0 && cause.Code != LinkDelay {
				t.Errorf("%+v: got %+v, want all time on the links", c, cause)
			}
		}
	}
}

func TestSlowLinkBeyondTheQuorumDoesNotMoveTheLeader(t *testing.T) {
	link := func(node uint64, oneWay Micros) Link {
		return Link{Leader: 1, Node: node, Messages: slices.Repeat([]Message{{Out: oneWay, Back: oneWay}}, 20)}
	}
	for oneWay, want := range map[Micros]string{1e3: "The leader has a nearer quorum", 9e3: "Put the leader near"} {
		d := Diagnose([]Recording{{To: 1e6, Offered: 1, Links: []Link{link(2, oneWay), link(3, 13e3)}}})
		d.Advise(nil)
		if got, _ := d.Reason(); !strings.HasPrefix(got.Advice, want) {
			t.Errorf("%v to node 2: got the advice %q, want %q", oneWay, got.Advice, want)
		}
	}
}
