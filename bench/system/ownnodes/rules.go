package ownnodes

import (
	"context"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/faultfs"
	linkfaults "github.com/raftmark/raftmark/transport/faults"
)

// SyncCounter returns a disk fault rule that counts the fsyncs of a node's data files without ever triggering.
// [System.Syncs] requires it to be the first rule in each node's configuration.
func SyncCounter() faultfs.Rule {
	return faultfs.Rule{Op: faultfs.Sync, Action: faultfs.Delay, Delay: 1, After: faultfs.CountMax}
}

// Syncs returns the number of fsyncs since the node started or its disk was healed: see [SyncCounter].
func (s *System) Syncs(ctx context.Context, id uint64) (syncs int64, err error) {
	err = s.on(id, func(n *cluster.Node) error {
		now, err := s.Cluster.Control().Faults(ctx, n.AdminAddr())
		if len(now.Rules) > 0 {
			syncs = now.Rules[0].Matched
		}
		return err
	})
	return syncs, err
}

// BreakDisk implements [system.DiskBreaker].
func (s *System) BreakDisk(ctx context.Context, id uint64, f fault.DiskFault) error {
	rule := faultfs.Rule{Op: faultfs.Sync, Action: faultfs.Stall}
	if !s.AllFiles {
		rule.Path = storage.LogDir("") + "/"
	}
	if f.Delay > 0 {
		rule.Action, rule.Delay = faultfs.Delay, faultfs.Duration(f.Delay)
	}
	return s.on(id, func(n *cluster.Node) error {
		_, err := s.Cluster.Control().AddFaults(ctx, n.AdminAddr(), rule)
		return err
	})
}

// DiskHits implements [system.DiskBreaker].
func (s *System) DiskHits(ctx context.Context, id uint64) (hits uint64, err error) {
	err = s.on(id, func(n *cluster.Node) error {
		now, err := s.Cluster.Control().Faults(ctx, n.AdminAddr())
		if len(now.Rules) > 0 { // BreakDisk's rule is last, after the configured rules
			hits = uint64(now.Rules[len(now.Rules)-1].Hits)
		}
		return err
	})
	return hits, err
}

// HealDisk implements [system.DiskBreaker]. A node can only clear all of its disk rules at once, so HealDisk adds the
// configured, permanent delays again.
func (s *System) HealDisk(ctx context.Context, id uint64) error {
	return s.on(id, func(n *cluster.Node) error {
		control := s.Cluster.Control()
		configured := slices.DeleteFunc(slices.Clone(n.Config().DiskFaults), func(r faultfs.Rule) bool {
			return r.Action != faultfs.Delay || r.Count > 0
		})
		_, err := control.ClearFaults(ctx, n.AdminAddr())
		if err == nil && len(configured) > 0 {
			_, err = control.AddFaults(ctx, n.AdminAddr(), configured...)
		}
		return err
	})
}

// CutLinks implements [system.LinkCutter]. The network lab cannot emulate flapping links, so those always use the
// node's own fault injection.
func (s *System) CutLinks(ctx context.Context, id uint64, cuts ...fault.LinkCut) error {
	if s.Cuts != nil && !slices.ContainsFunc(cuts, func(c fault.LinkCut) bool { return c.FlapMax > 0 }) {
		return s.Cuts.Cut(id, s.Members(), cuts...)
	}

	rules := make([]linkfaults.Rule, 0, len(cuts))
	for _, cut := range cuts {
		rule := linkfaults.Rule{
			Name:      s.Rules,
			Peer:      raft.NodeID(cut.Peer),
			Direction: linkfaults.Both,
			Action:    linkfaults.Cut,
			FlapMin:   linkfaults.Duration(cut.FlapMin),
			FlapMax:   linkfaults.Duration(cut.FlapMax),
			Seed:      cut.Seed,
		}

		switch {
		case !cut.Receive:
			rule.Direction = linkfaults.Out
		case !cut.Send:
			rule.Direction = linkfaults.In
		}
		rules = append(rules, rule)
	}

	return s.addLinkRules(ctx, id, rules...)
}

// DelayLinks implements [system.LinkDelayer]. Each node delays the messages that it sends.
func (s *System) DelayLinks(ctx context.Context, roundTrip time.Duration) error {
	return system.Each(s.Members(), func(id uint64) error {
		if roundTrip == 0 {
			return s.HealLinks(ctx, id)
		}
		return s.addLinkRules(ctx, id, linkfaults.Rule{
			Name:      s.Rules,
			Direction: linkfaults.Out,
			Action:    linkfaults.Delay,
			Delay:     linkfaults.Duration(roundTrip / 2),
		})
	})
}

func (s *System) addLinkRules(ctx context.Context, id uint64, rules ...linkfaults.Rule) error {
	return s.on(id, func(n *cluster.Node) error {
		_, err := s.Cluster.Control().AddLinkFaults(ctx, n.AdminAddr(), rules...)
		return err
	})
}

// LinkHits implements [system.LinkCutter].
func (s *System) LinkHits(ctx context.Context, id uint64) (hits uint64, err error) {
	if s.Cuts.Has(id) {
		return s.Cuts.Hits(id)
	}
	err = s.on(id, func(n *cluster.Node) error {
		now, err := s.Cluster.Control().Faults(ctx, n.AdminAddr())
		for _, rule := range now.Links {
			if rule.Name == s.Rules {
				hits += uint64(rule.Hits)
			}
		}
		return err
	})
	return hits, err
}

// HealLinks implements [system.LinkCutter].
func (s *System) HealLinks(ctx context.Context, id uint64) error {
	if s.Cuts.Has(id) {
		return s.Cuts.Heal(id)
	}
	return s.on(id, func(n *cluster.Node) error {
		_, err := s.Cluster.Control().ClearLinkFaults(ctx, n.AdminAddr(), s.Rules)
		return err
	})
}
