package sut

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/raft"
)

// ErrLeaderElsewhere reports that a new cluster has elected its leader in another place than the other runs, and cannot
// move it. The next cluster may have more luck.
var ErrLeaderElsewhere = errors.New("the leader was elected in another place")

// electionsPerNode bounds the clusters that are started for one run. With fair elections, all fail in 1% of the runs.
const electionsPerNode = 5

// placeFirstLeader gives a new cluster its leader. The default place on hosts was not asked for, so it is no error if a
// system cannot take it.
func (c *Cluster) placeFirstLeader(ctx context.Context, p *experiment.Placing) error {
	s := c.scenario
	switch {
	case !c.placeIsOptional():
		return c.PlaceLeader(ctx, experiment.BootMax)
	case scenario.LeaderPlace(s) == "" || p.GaveUp != "":
		return nil
	case c.LeaderUnknown():
		p.GaveUp = "the system file has no leader query"
		return nil
	}

	if !p.Immovable {
		err := c.PlaceLeader(ctx, time.Duration(s.Trial.Recover))
		if !errors.Is(err, context.DeadlineExceeded) || ctx.Err() != nil {
			return err
		}
		p.Immovable = true
		p.Started++
		return ErrLeaderElsewhere // the pauses may have harmed this cluster
	}

	p.Started++
	leader, _ := LeaderOf(c.Status(ctx, false))
	switch {
	case leader.Node != 0 && scenario.LeaderIsPlaced(s, leader.Node):
		p.Kept++
	case p.Started >= electionsPerNode*s.Nodes*(p.Kept+1):
		p.GaveUp = fmt.Sprintf("only %d of %d new clusters elected it there", p.Kept, p.Started)
	default:
		return ErrLeaderElsewhere
	}
	return nil
}

// PlaceLeader moves leadership to the scenario's [scenario.LeaderPlace], if any, and waits until a node there has taken
// over.
func (c *Cluster) PlaceLeader(ctx context.Context, limit time.Duration) error {
	place := scenario.LeaderPlace(c.scenario)
	wanted := scenario.NodesAt(c.scenario, place)
	if len(wanted) == 0 {
		return nil
	}

	within, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	var last error
	placed, err := await.Until(within, limit, func() bool {
		leader, ok := LeaderOf(c.Status(within, false))
		switch {
		case !ok:
		case slices.Contains(wanted, leader.Node),
			c.scenario.Leader == "" && scenario.LeaderIsPlaced(c.scenario, leader.Node):
			return true
		case c.Own() != nil: // a transfer fails if the node does not catch up within an election timeout
			_, last = c.Own().Transfer(within, raft.NodeID(wanted[0]))
		default:
			last = c.depose(within, leader.Node)
		}
		return false
	})
	if placed {
		return nil
	}
	return fmt.Errorf("place the leader at %s: %w", place,
		cmp.Or(context.Cause(ctx), last, err, context.DeadlineExceeded))
}

// MovesLeader reports whether [Cluster.ReturnLeader] would try to move a leader.
func (c *Cluster) MovesLeader() bool {
	return scenario.LeaderPlace(c.scenario) != "" &&
		(!c.placeIsOptional() || (!c.placing.Immovable && !c.placing.Wandered && c.placing.GaveUp == ""))
}

// placeIsOptional reports whether the place of the leader is only the default on hosts, which a system may not reach.
func (c *Cluster) placeIsOptional() bool { return c.scenario.Leader == "" && c.Own() == nil }

// ReturnLeader is like PlaceLeader after a fault. If a system does not reach an optional place, that is no error.
func (c *Cluster) ReturnLeader(ctx context.Context) error {
	err := c.PlaceLeader(ctx, time.Duration(c.scenario.Trial.Recover))
	if c.placeIsOptional() && errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		c.NoteWanderingLeader()
		return nil
	}
	return err
}

// NoteWanderingLeader records that a trial begins with the leader in another place.
func (c *Cluster) NoteWanderingLeader() { c.placing.Wandered = true }

// depose pauses the leader until another node has been elected. A system file cannot describe a leadership transfer,
// but repeated elections reach every node.
func (c *Cluster) depose(ctx context.Context, leader uint64) error {
	nodes := c.Faults()
	if _, _, err := nodes.Pause(ctx, leader); err != nil {
		return err
	}

	_, err := await.Until(ctx, time.Duration(c.scenario.Trial.Recover), func() bool {
		successor, ok := LeaderOf(c.Status(ctx, false))
		return ok && successor.Node != leader
	})
	if err := errors.Join(err, nodes.Resume(context.WithoutCancel(ctx), leader)); err != nil {
		return err
	}
	return nodes.AwaitCaughtUp(ctx)
}
