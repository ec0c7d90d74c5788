package observe

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/loadgen"
)

var nearAndFar = ClientRegions{{Name: "near", Share: .5}, {Name: "far", Share: .5}}

// fromTwoRegions returns four seconds of operations that take 4 ms from one region and 80 ms from the other. The near
// region has 51% of the first half and 49% of the second, so the median of all operations jumps in between.
func fromTwoRegions() Ops {
	n := 0
	return OpsOf(benchtest.Ops(0, 4000*ms, func(e *loadgen.Entry) {
		nearOf100 := 51
		if e.Intended >= 2000*ms {
			nearOf100 = 49
		}

		e.Done = e.Intended + 4*ms
		if n*37%100 >= nearOf100 {
			e.Origin = 1
			e.Done = e.Intended + 80*ms
		}
		n++
	}))
}

func TestDistantClientsAreNeitherDriftNorStalls(t *testing.T) {
	p := SteadyPhase{Ops: fromTwoRegions(), To: 4000 * ms}
	if len(p.drift()) == 0 {
		t.Fatal("got no drift in the median of all clients, want the jump that this test is about")
	}

	p.Regions = nearAndFar
	stored, err := json.Marshal(p.Record(1, nil)) // as for a checkpoint
	var period Period
	if err == nil {
		err = json.Unmarshal(stored, &period)
	}
	if err != nil {
		t.Fatal(err)
	}

	sum, findings := Pool(period, period).Summary()
	if len(findings) > 0 || sum.Stalls > 0 || len(sum.Regions) != 2 {
		t.Fatalf("got the findings %q, %d stalls and %d regions, want none, 0 and 2", benchtest.Text(findings), sum.Stalls,
			len(sum.Regions))
	}
	for i, wantUs := range []float64{4e3, 80e3} {
		q := sum.Regions[i].ResponseUs
		if *q.Min < .999*wantUs || *q.Max > 1.001*wantUs || q.N != sum.ResponseUs.N/2 {
			t.Errorf("%s: got %v, want half of %d operations at %v µs", sum.Regions[i].Name, q, sum.ResponseUs.N, wantUs)
		}
	}
}

func TestDistantClientsAccrueNoLatencyDebt(t *testing.T) {
	ops := fromTwoRegions()
	o := NewRecords(ops, nil, nearAndFar.Baseline(ops, 0, time.Second)).Around(0, 4000*ms)
	if _, debt := o.Tally(0, 0, 4000*ms); debt != 0 {
		t.Errorf("got a debt of %v op·s without a fault, want 0", debt)
	}
}

// A lag of 3 ms is nothing to the clients at 80 ms, who decide the median and the tail of all clients.
func TestSendLagIsJudgedForTheNearestClients(t *testing.T) {
	n := 0
	ops := OpsOf(benchtest.Ops(0, 4000*ms, func(e *loadgen.Entry) {
		n++
		e.Dispatched = e.Intended + 3*ms
		e.Sent = e.Dispatched
		e.Done = e.Sent + 2*ms
		if n%4 != 0 {
			e.Origin = 1
			e.Done = e.Sent + 80*ms
		}
	}))

	for want, regions := range map[string]ClientRegions{"": nil, "p50": nearAndFar} {
		if got := (SteadyPhase{Ops: ops, Regions: regions, To: 4000 * ms}).Record(1, nil).Run.Inflated; got != want {
			t.Errorf("regions %v: got the inflated quantile %q, want %q", regions, got, want)
		}
	}
}
