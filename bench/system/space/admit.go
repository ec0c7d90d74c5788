package space

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/await"
)

const (
	// A first reading that fails is repeated every retryEvery for retryFor.
	retryEvery, retryFor = 200 * time.Millisecond, time.Second
	// serversMax bounds the servers that other servers can make the guard read.
	serversMax = 1024
)

// Admit returns an error unless the loads may reach the server, which it reads if it is new. A client that follows
// redirects must call it before it connects. If the server is up, a refusal also stops the loads.
func (g *Guard) Admit(ctx context.Context, server Server) error {
	if g == nil || g.opts.MaxData > 0 || !g.concerns(server) || g.knows(server.Address) {
		return nil
	}

	err := g.admit(ctx, []Server{server}, 0)
	if err != nil && ctx.Err() == nil && !Unreachable(err) { // a redirect may name a leader that has just failed
		g.stop(err)
	}
	return err
}

// admitNewReplicas reads the replicas that have joined a server during the loads.
func (g *Guard) admitNewReplicas(s *watched) {
	if s.Group == nil || !g.followsReplicas() {
		return
	}

	ctx, cancel := context.WithTimeout(g.open, readTimeout)
	defer cancel()
	group, _ := s.Group(ctx) // it fails during a fault, and the next attempt follows soon
	if len(group) == 1 {
		return
	}

	for _, replica := range group {
		replica.Share = s.Share
		_ = g.Admit(g.open, replica) // a refusal stops the loads
	}
}

func (g *Guard) followsReplicas() bool { return g.writes && g.opts.MaxData == 0 }

// concerns reports whether the loads take any space on a server.
func (g *Guard) concerns(server Server) bool { return g.writes || server.InMemory }

func (g *Guard) knows(address string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return hasAddress(g.servers, address)
}

func hasAddress(servers []*watched, address string) bool {
	return slices.ContainsFunc(servers, func(s *watched) bool { return s.Address == address })
}

// admit reads servers and their replicas. If the loads fit on all of them, it begins to watch them. It waits up to
// patience for a server that accepts no connection.
func (g *Guard) admit(ctx context.Context, servers []Server, patience time.Duration) error {
	found := g.readFirst(ctx, servers, patience)
	if g.followsReplicas() {
		var err error
		if found, err = g.withReplicas(ctx, found); err != nil {
			return cmp.Or(ctx.Err(), err)
		}
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	found = slices.DeleteFunc(found, func(s *watched) bool { return hasAddress(g.servers, s.Address) })
	all := slices.Concat(g.servers, found)
	countSharers(all)
	for _, s := range all {
		if err := cmp.Or(ctx.Err(), g.open.Err(), g.check(s)); err != nil {
			return err
		}
	}

	g.servers = all
	for _, s := range found {
		g.reading.Go(func() { g.keepReading(s) })
	}
	return nil
}

// withReplicas adds the servers to which the given ones pass their writes, directly or not.
func (g *Guard) withReplicas(ctx context.Context, found []*watched) ([]*watched, error) {
	for i := 0; i < len(found); i++ {
		s := found[i]
		if s.unread() || s.Group == nil {
			continue
		}

		var group []Server
		err := retry(ctx, 0, func(ctx context.Context) (err error) {
			group, err = s.Group(ctx)
			return err
		})
		if err == nil && len(found)+len(group) > serversMax {
			err = fmt.Errorf("there are more than %d", serversMax)
		}
		if err != nil {
			return nil, g.newWatched(s.Server).unreadError(fmt.Errorf("list its replicas: %w", err), g.planned())
		}
		if len(group) == 1 { // it is alone, even if it knows itself by an address behind a NAT
			continue
		}

		group = slices.DeleteFunc(group, func(r Server) bool { return hasAddress(found, r.Address) || g.knows(r.Address) })
		for _, replica := range g.readFirst(ctx, group, 0) {
			replica.Share = s.Share
			if replica.unread() {
				replica.failure = fmt.Errorf("%w (it stores the writes of %s)", replica.failure, s.Address)
			}
			found = append(found, replica)
		}
	}
	return found, nil
}

// readFirst takes the first readings of the servers that the loads concern, concurrently.
func (g *Guard) readFirst(ctx context.Context, servers []Server, patience time.Duration) (found []*watched) {
	var all sync.WaitGroup
	for _, server := range servers {
		if !g.concerns(server) {
			continue
		}

		s := g.newWatched(server)
		found = append(found, s)
		all.Go(func() {
			s.failure = retry(ctx, patience, func(ctx context.Context) error {
				r, err := s.Read(ctx)
				if err == nil {
					s.first = r
					s.evicted = r.Evicted
				}
				return err
			})
		})
	}

	all.Wait()
	return found
}

func (g *Guard) newWatched(server Server) *watched {
	s := &watched{Server: server, maxData: float64(g.opts.MaxData), wake: make(chan struct{}, 1), sharers: 1}
	s.Share = cmp.Or(s.Share, 1)
	for _, l := range g.opts.Loads {
		if s.InMemory {
			s.buffers = max(s.buffers, l.buffers())
		}
	}
	return s
}

// retry repeats a request that fails for retryFor, or for patience if that is longer and the server is unreachable.
func retry(ctx context.Context, patience time.Duration, request func(context.Context) error) error {
	began := time.Now()
	for {
		attempt, cancel := context.WithTimeout(ctx, readTimeout)
		err := request(attempt)
		cancel()

		limit := retryFor
		if Unreachable(err) {
			limit = max(limit, patience)
		}
		if err == nil || time.Since(began) >= limit {
			return err
		}
		if await.Pause(ctx, retryEvery) != nil {
			return err
		}
	}
}

// Unreachable reports whether err means that a server accepts no connection.
func Unreachable(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "dial"
}

// countSharers counts the servers on each server's disk.
func countSharers(servers []*watched) {
	nodes := map[string]map[string]bool{}
	for _, s := range servers {
		if nodes[s.first.Disk] == nil {
			nodes[s.first.Disk] = map[string]bool{}
		}
		nodes[s.first.Disk][s.first.Node] = true
	}

	for _, s := range servers {
		if s.first.Disk != "" {
			s.sharers = float64(len(nodes[s.first.Disk]))
		}
	}
}
