package sut

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
)

// reachable is a system whose clients can be on any host of the network lab.
type reachable interface {
	// ClientFrom is like [system.System.Client]. The client passes each of its sockets to control.
	ClientFrom(control firstcontact.Control, clk loadgen.Clock, size connpool.Size) (system.Client, error)
}

var _, _ reachable = (*processes)(nil), (*productNodes)(nil)

// NewClient returns a client with the scenario's connections. If the clients are in several regions, each region has
// its own driver, which connects from the region's host in the lab. The caller closes the client.
func (c *Cluster) NewClient() (system.Client, error) {
	regions := scenario.ClientRegions(c.scenario)
	if regions == nil {
		return system.NewClient(c.system, c.clock, c.scenario.Load.Conns)
	}

	nodes, ok := c.system.(reachable)
	if !ok || c.lab() == nil {
		return nil, errors.New("clients in several regions need the network lab")
	}
	size, _ := connpool.Parse(c.scenario.Load.Conns) // the scenario is valid

	all := &regionalClients{}
	var targets []loadgen.Target
	var shares []float64
	for origin, region := range regions {
		var control firstcontact.Control
		if host := netlab.ClientHostOf(origin); host != netlab.ClientHost {
			control = c.lab().SocketsOn(host)
		}

		client, err := nodes.ClientFrom(control, c.clock, size)
		if err != nil {
			for _, opened := range targets {
				err = errors.Join(err, opened.Close())
			}
			return nil, fmt.Errorf("in %s: %w", region.Name, err)
		}
		all.clients = append(all.clients, client)
		targets = append(targets, client)
		shares = append(shares, region.Share)
	}

	all.Split = loadgen.NewSplit(targets, shares)
	return all, nil
}

// regionalClients is a client that consists of one client per region.
type regionalClients struct {
	*loadgen.Split
	clients []system.Client
}

var _ interface {
	system.Client
	system.FailureReporter
	system.FinalReader
} = (*regionalClients)(nil)

// driversOf returns the clients of all regions, or else the client itself.
func driversOf(client system.Client) []system.Client {
	if all, ok := client.(*regionalClients); ok {
		return all.clients
	}
	return []system.Client{client}
}

// WaitReady implements [system.Client].
func (r *regionalClients) WaitReady(ctx context.Context) error {
	for _, client := range r.clients {
		if err := client.WaitReady(ctx); err != nil {
			return err
		}
	}
	return nil
}

// Reentrant implements [loadgen.Batcher].
func (r *regionalClients) Reentrant(outer loadgen.Target) bool {
	return outer == r && r.Split.Reentrant(r.Split)
}

// Err implements [system.FailureReporter].
func (r *regionalClients) Err() (first error) {
	for _, client := range r.clients {
		if reporter, ok := client.(system.FailureReporter); ok {
			first = cmp.Or(first, reporter.Err())
		}
	}
	return first
}

// RouteFinalReads implements [system.FinalReader].
func (r *regionalClients) RouteFinalReads(leaderKnown bool) {
	for _, client := range r.clients {
		if reader, ok := client.(system.FinalReader); ok {
			reader.RouteFinalReads(leaderKnown)
		}
	}
}
