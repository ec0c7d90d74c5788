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
	s.guard, err = space.Start(ctx, o)
	return err
}

func (s *Servers) spaceServers(ctx context.Context) []space.Server {
	if s.described != nil {
		return s.described.Cluster.(space.Lister).SpaceServers(ctx)
	}
	return space.FromAddresses(ctx, s.opts.Targets, s.respOptions())
}

// admit lets the guard read a server to which a client is redirected. The endpoint only passes requests to the targets.
func (s *Servers) admit(ctx context.Context, address string) error {
	if address == s.opts.Endpoint {
		return nil
	}
	return s.guard.Admit(ctx, space.FromInfo(address, s.respOptions()))
}
