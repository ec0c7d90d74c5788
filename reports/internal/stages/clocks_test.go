package stages

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// A message takes 70 µs to reach the follower and 70 µs to return, but clock error makes these stages appear as -20 µs
// and 160 µs. Only their sum is reliable, so the two stages are merged.
func TestClockErrorMergesNetworkStages(t *testing.T) {
	group := result.StageGroup{Group: "all", N: 100, ByLeader: .5, TotalUs: 570}
	for _, name := range result.StageParts() {
		us := map[string]float64{result.PartToFollower: -20, result.PartFollowerSync: 430, result.PartAck: 160}[name]
		group.Parts = append(group.Parts, result.StagePart{Name: name, MeanUs: us})
	}

	r := &result.Result{Summary: result.Summary{Arms: []result.Arm{{
		Name:        "transport=tcp",
		StageGroups: []result.StageGroup{group},
		StageClock:  &result.StageClock{ErrorUs: 100},
	}}}}

	r.Manifest.Hosts = []result.Host{{Name: "vm1", Node: 1}, {Name: "vm2", Node: 2}}
	s := model.New(r)
	got := groupsOf(s, s.Arms[0])[0]
	names := partNames(s)
	if len(got.Parts) != len(names) || residual(got) != 0 {
		t.Fatalf("got %d stages, %d stage names and %v µs unexplained; want equal counts and 0 µs", len(got.Parts),
			len(names), residual(got))
	}

	for i, p := range got.Parts {
		if p.Name != names[i] || p.MeanUs < 0 {
			t.Errorf("got stage %+v, want %s with a non-negative mean", p, names[i])
		}
		if p.Name == partNetwork && p.MeanUs != 140 {
			t.Errorf("got a round trip of %v µs, want 140", p.MeanUs)
		}
	}

	if len(group.Parts) != len(result.StageParts()) || r.Summary.Arms[0].StageGroups[0].Parts[5].MeanUs != -20 {
		t.Error("groupsOf modified the result")
	}
	r.Summary.Arms[0].StageClock.ErrorUs = 1
	r.Summary.Arms[0].StageGroups[0].Parts[5].MeanUs = 70
	if s := model.New(r); len(partNames(s)) != len(result.StageParts()) {
		t.Error("the two network stages are merged even with accurate clocks")
	}
}
