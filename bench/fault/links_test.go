package fault

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
)

func TestLinkFaults(t *testing.T) {
	const blocked = true
	cutsTo := func(peers ...uint64) (cuts []LinkCut) {
		for _, peer := range peers {
			cuts = append(cuts, LinkCut{Peer: peer, Send: blocked, Receive: blocked})
		}
		return cuts
	}

	for _, c := range []struct {
		kind  string
		nodes int
		want  map[uint64][]LinkCut
	}{
		{faultkind.LeaderIsolate, 3, map[uint64][]LinkCut{2: cutsTo(0)}},
		{faultkind.LeaderIsolateSend, 3, map[uint64][]LinkCut{2: {{Send: true}}}},
		{faultkind.LeaderIsolateRecv, 3, map[uint64][]LinkCut{2: {{Receive: true}}}},
		{faultkind.PartialPartition, 3, map[uint64][]LinkCut{2: cutsTo(1)}},
		{faultkind.Bridge, 3, map[uint64][]LinkCut{2: cutsTo(1)}},
		// Node 5 bridges the groups {1, 2} and {3, 4}.
		{faultkind.Bridge, 5, map[uint64][]LinkCut{2: cutsTo(3, 4), 1: cutsTo(3, 4)}},
		{faultkind.Flapping, 3, map[uint64][]LinkCut{2: {{
			Send:    true,
			Receive: true,
			FlapMin: 50 * time.Millisecond,
			FlapMax: 500 * time.Millisecond,
			Seed:    9,
		}}}},
	} {
		s := startFakeCluster(t, c.nodes)
		f := s.prepareFault(c.kind, Options{Seed: 9})
		injection, err := f.Inject(t.Context(), s)
		if err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(s.cuts, c.want) || injection.Node != 2 || injection.Effective < injection.Commanded {
			t.Errorf("%s with %d nodes: got link cuts %+v and injection %+v, want cuts %+v and the leader as the target",
				c.kind, c.nodes, s.cuts, injection, c.want)
		}
		if err := f.Check(t.Context(), s); err != nil {
			t.Errorf("%s: Check returned %v although the fault affected messages", c.kind, err)
		}
		if err := f.Heal(t.Context(), s); err != nil || len(s.cuts) != 0 {
			t.Errorf("%s: after Heal, got error %v and link cuts %v, want neither", c.kind, err, s.cuts)
		}
	}
}

// Check fails if a link fault affected no message. If Inject fails halfway, it restores the links that it already cut.
func TestIneffectiveLinkFaultsFail(t *testing.T) {
	s := startFakeCluster(t, 3)
	s.faultsHaveNoEffect = true
	f := s.prepareFault(faultkind.LeaderIsolate, Options{})
	if _, err := f.Inject(t.Context(), s); err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithTimeoutCause(t.Context(), 50*time.Millisecond, errors.New("test deadline expired"))
	defer cancel()
	if err := f.Check(ctx, s); err == nil || !strings.Contains(err.Error(), "test deadline expired") {
		t.Errorf("Check with idle links: got %v, want the context's cancellation cause", err)
	}

	fiveNodes := startFakeCluster(t, 5)
	f = fiveNodes.prepareFault(faultkind.Bridge, Options{})
	if _, _, err := fiveNodes.Kill(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	if _, err := f.Inject(t.Context(), fiveNodes); err == nil || len(fiveNodes.cuts) != 0 {
		t.Errorf("Inject with a node down: got error %v and remaining link cuts %v, want an error and no cuts", err,
			fiveNodes.cuts)
	}
}
