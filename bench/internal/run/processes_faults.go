package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/faultfs"
	linkfaults "github.com/raftmark/raftmark/transport/faults"
)

func (p *processes) Members() []uint64 {
	var members []uint64
	for _, node := range p.cluster.Nodes() {
		members = append(members, uint64(node.ID()))
	}
	return members
}

func (p *processes) KillAll(context.Context) (commanded, gone time.Duration, err error) {
	return p.cluster.KillAll()
}

func (p *processes) RestartAll(ctx context.Context) error { return p.cluster.RestartAll(ctx) }

func (p *processes) BreakDisk(ctx context.Context, id uint64, f fault.DiskFault) error {
	rule := faultfs.Rule{Op: faultfs.Sync, Path: storage.LogDir("") + "/", Action: faultfs.Stall}
	if f.Delay > 0 {
		rule.Action, rule.Delay = faultfs.Delay, faultfs.Duration(f.Delay)
	}
	_, err := p.cluster.Control().AddFaults(ctx, p.node(id).AdminAddr(), rule)
	return err
}

func (p *processes) DiskHits(ctx context.Context, id uint64) (uint64, error) {
	now, err := p.cluster.Control().Faults(ctx, p.node(id).AdminAddr())
	hits := int64(0)
	for _, rule := range now.Rules {
		hits += rule.Hits
	}
	return uint64(hits), err
}

func (p *processes) HealDisk(ctx context.Context, id uint64) error {
	_, err := p.cluster.Control().ClearFaults(ctx, p.node(id).AdminAddr())
	return err
}

// trialRules names the link rules of a trial, to distinguish them from those of the arm.
const trialRules = "trial"

func (p *processes) CutLinks(ctx context.Context, id uint64, cuts ...fault.LinkCut) error {
	if p.cuts != nil && !flaps(cuts) {
		return p.cuts.Cut(id, p.Members(), cuts...)
	}
	rules := make([]linkfaults.Rule, 0, len(cuts))
	for _, cut := range cuts {
		rule := linkfaults.Rule{
			Name: trialRules, Peer: raft.NodeID(cut.Peer), Direction: linkfaults.Both, Action: linkfaults.Cut,
			FlapMin: linkfaults.Duration(cut.FlapMin), FlapMax: linkfaults.Duration(cut.FlapMax), Seed: cut.Seed,
		}
		switch {
		case !cut.Receive:
			rule.Direction = linkfaults.Out
		case !cut.Send:
			rule.Direction = linkfaults.In
		}
		rules = append(rules, rule)
	}
	_, err := p.cluster.Control().AddLinkFaults(ctx, p.node(id).AdminAddr(), rules...)
	return err
}

func (p *processes) LinkHits(ctx context.Context, id uint64) (uint64, error) {
	if p.cuts.Has(id) {
		return p.cuts.Hits(id)
	}
	now, err := p.cluster.Control().Faults(ctx, p.node(id).AdminAddr())
	hits := int64(0)
	for _, rule := range now.Links {
		if rule.Name == trialRules {
			hits += rule.Hits
		}
	}
	return uint64(hits), err
}

func (p *processes) HealLinks(ctx context.Context, id uint64) error {
	if p.cuts.Has(id) {
		return p.cuts.Heal(id)
	}
	_, err := p.cluster.Control().ClearLinkFaults(ctx, p.node(id).AdminAddr(), trialRules)
	return err
}

// flaps reports whether any cut is intermittent. The node implements those, not the lab.
func flaps(cuts []fault.LinkCut) bool {
	return slices.ContainsFunc(cuts, func(c fault.LinkCut) bool { return c.FlapMax > 0 })
}

// LoseHost implements fault.HostLoser.
func (p *processes) LoseHost(_ context.Context, id uint64) (commanded, gone time.Duration, err error) {
	if p.cuts == nil {
		return 0, 0, errors.New("host-loss needs the network lab (placement netns)")
	}
	return p.cuts.Lose(id, p.clock.Now, func() error {
		_, _, err := p.node(id).Kill()
		return err
	})
}

// DeletePod implements fault.PodDeleter.
func (p *processes) DeletePod(ctx context.Context, id uint64) (commanded, gone time.Duration, err error) {
	return p.node(id).DeleteMachine(ctx)
}

func (p *processes) Pause(_ context.Context, id uint64) (commanded, stopped time.Duration, err error) {
	return p.node(id).Pause()
}

func (p *processes) Paused(id uint64) (bool, error) { return p.node(id).Paused() }

func (p *processes) Resume(_ context.Context, id uint64) error { return p.node(id).Resume() }

func (p *processes) Stop(ctx context.Context, id uint64) (commanded, gone time.Duration, err error) {
	if commanded, gone, err = p.node(id).Stop(ctx); err == nil && ctx.Err() != nil { // it was killed at the deadline
		err = fmt.Errorf("node %d did not stop in time: %w", id, context.Cause(ctx))
	}
	return commanded, gone, err
}

func (p *processes) HandOver(ctx context.Context, id uint64) (uint64, error) {
	to, err := p.node(id).HandOver(ctx)
	return uint64(to), err
}

// AwaitCaughtUp implements fault.Cluster. The target is the commit index of the first leader observed.
func (p *processes) AwaitCaughtUp(ctx context.Context) error {
	commit := uint64(0)
	for {
		statuses := p.Status(ctx, false)
		if leader, ok := LeaderOf(statuses); ok {
			commit = cmp.Or(commit, leader.Commit)
			if CaughtUp(statuses, len(p.cluster.Nodes()), commit) {
				return nil
			}
		}
		if err := await.Pause(ctx, await.Every); err != nil {
			return fmt.Errorf("wait for all nodes to catch up: %w", err)
		}
	}
}

func (p *processes) AddNode(ctx context.Context) (uint64, error) {
	node, err := p.cluster.StartJoining(ctx)
	if err != nil {
		return 0, err
	}
	return uint64(node.ID()), nil
}

func (p *processes) Change(ctx context.Context, changes ...server.MemberChange) error {
	for i, c := range changes {
		if c.Op == "add" {
			changes[i].Peer = p.node(uint64(c.ID)).Config().Peers[c.ID]
		}
	}
	_, err := p.cluster.Control().Change(ctx, changes...)
	return err
}
