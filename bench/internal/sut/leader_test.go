package sut

import (
	"context"
	"errors"
	"testing"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/finding"
)

// ledBy is a system whose leader cannot move.
type ledBy struct {
	system.System
	node uint64
}

func (l ledBy) Look(context.Context) []system.Seen { return []system.Seen{{Node: l.node, Leads: true}} }

func TestClustersAreStartedUntilTheFirstHostLeads(t *testing.T) {
	s := scenario.Measured(scenario.Scenario{Nodes: 2}, []result.Host{
		{Node: 1, RoundTripsUs: []float64{0, 20e3, 100}},
		{Node: 2, RoundTripsUs: []float64{20e3, 0, 20e3}},
		{RoundTripsUs: []float64{100, 20e3, 0}},
	})

	for _, c := range []struct {
		luckyStart, wantStarts int
		want                   result.FindingCode
	}{
		{3, 3, finding.LeaderByChance},
		{99, 2 * electionsPerNode, finding.LeaderUnplaced},
	} {
		p := &experiment.Placing{Immovable: true}
		err := ErrLeaderElsewhere
		for errors.Is(err, ErrLeaderElsewhere) {
			elected := ledBy{node: 2}
			if p.Started+1 == c.luckyStart {
				elected.node = 1
			}
			err = New(elected, s, clock.New()).placeFirstLeader(t.Context(), p)
		}

		if got := p.Findings(); err != nil || p.Started != c.wantStarts || len(got) != 1 || got[0].Code != c.want {
			t.Errorf("got %v and error %v after %d starts, want %s after %d", got, err, p.Started, c.want, c.wantStarts)
		}
	}
}
