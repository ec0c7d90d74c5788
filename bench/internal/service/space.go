package service

import (
	"context"
	"time"

	"github.com/raftmark/raftmark/bench/system/space"
)

// Protect returns an error if the loads do not fit on the servers. Otherwise, all later clients fail before they take
// too much space. planned is the duration of all loads. Call it once, before the servers are used concurrently.
func (s *Servers) Protect(ctx context.Context, loads []space.Load, planned time.Duration) (err error) {
	o := space.Options{Servers: s.spaceServers(ctx), Loads: loads, Planned: planned, MaxData: s.opts.MaxData}
	if s.guard, err = space.Start(ctx, o); err != nil {
		return err
	}

	for i := range s.found {
		s.found[i].Warning = s.guard.Warning(s.found[i].Address)
	}
	return nil
}

func (s *Servers) spaceServers(ctx context.Context) []space.Server {
	if s.described != nil {
		return space.ServersOf(s.described.Cluster)
	}
	if servers := space.FromCluster(ctx, s.opts.Targets[0], s.respOptions()); servers != nil {
		return servers // the clients follow redirects to masters that are not among the targets
	}
	return space.FromInfo(s.InfoServers())
}
