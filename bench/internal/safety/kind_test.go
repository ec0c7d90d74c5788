package safety

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

func TestRunWithoutReadsAfterFirstFaultIsReported(t *testing.T) {
	for readSentAt, wantFindings := range map[time.Duration]int{1: 1, 2: 0, 9: 0} {
		arm := &experiment.Arm{}
		r := search{
			Run:      &run.Run{},
			episodes: []episode{{name: "power-loss", from: 2, to: 3}},
			kind:     &Kind{coverage: map[*experiment.Arm][]result.FaultCoverage{arm: {{Fault: "power-loss"}}}},
		}
		ops := observe.OpsOf([]loadgen.Entry{{Kind: loadgen.Get, Outcome: loadgen.OK, Sent: readSentAt}})
		if got := r.Record(&run.Measurement{Ops: ops}, arm).Findings; len(got) != wantFindings {
			t.Errorf("first fault at 2 ns, single read sent at %d ns: got findings %v, want %d findings", readSentAt, got,
				wantFindings)
		}
	}
}

// A run counts as having tested a deposed leader only if operations were sent to that leader during a network
// partition.
func TestDeposedLeaderCoverageRequiresPartition(t *testing.T) {
	for coverage, want := range map[result.FaultCoverage]bool{
		{Fault: "leader-isolate+leader-pause", ToDeposed: 1}: true,
		{Fault: "leader-isolate", Injected: 1}:               false,
		{Fault: "leader-kill", ToDeposed: 1}:                 false,
	} {
		if got := testedDeposed(coverage); got != want {
			t.Errorf("testedDeposed(%+v) = %t, want %t", coverage, got, want)
		}
	}
}
