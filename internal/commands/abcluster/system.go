package abcluster

import (
	"context"
	"errors"
	"maps"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/internal/commands/ab"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/harness/system"
	"github.com/raftmark/raftmark/internal/harness/systemfile"
	"github.com/raftmark/raftmark/internal/harness/testbed"
	"github.com/raftmark/raftmark/loadgen"
)

// programVar is the variable that receives the path of a build, if the system file declares it.
const programVar = "program"

// described is a cluster defined by a system file. It has only externally observable metrics.
type described struct {
	servers *testbed.Cluster
	client  system.Client
	pids    []int
}

// System returns a starter for the cluster of a system file, with executable as its server.
func System(s bench.Scenario, file *systemfile.File, executable string) ab.Starter {
	return func(ctx context.Context, dir string) (ab.Cluster, error) {
		p, err := productOf(s, file, executable)
		if err == nil {
			err = testbed.Installed(p)
		}
		if err != nil {
			return nil, err
		}
		// A closed loop need not be punctual, and a busy neighbour would starve nodes of a lower priority.
		servers, err := testbed.Start(ctx, testbed.Options{
			Product: p, Dir: dir, SamePriority: true, StartWithin: readyTimeout,
		})
		if err != nil {
			return nil, err
		}
		c := &described{servers: servers}
		if err := c.connect(ctx); err != nil {
			return nil, errors.Join(err, c.Close())
		}
		return c, nil
	}
}

func productOf(s bench.Scenario, file *systemfile.File, executable string) (p product.Product, err error) {
	vars := map[string]string{}
	maps.Copy(vars, s.Vars)
	if _, declared := file.Vars()[programVar]; declared {
		vars[programVar] = executable
	} else if file, err = file.WithServer(vars, executable); err != nil {
		return p, err
	}
	p, err = file.Product(vars)
	p.Nodes = s.Nodes
	return p, err
}

func (c *described) connect(ctx context.Context) (err error) {
	if c.pids, err = c.servers.PIDs(); err != nil {
		return err
	}
	if c.client, err = c.servers.Client(loadgen.NewClock()); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	return c.client.WaitReady(ctx)
}

// Target implements ab.Cluster.
func (c *described) Target() loadgen.Target { return c.client }

// PIDs implements ab.Cluster. It returns the processes that ran when the cluster was formed.
func (c *described) PIDs() []int { return c.pids }

// Err implements ab.Cluster.
func (c *described) Err() error { return c.servers.Err() }

// Close implements ab.Cluster.
func (c *described) Close() (err error) {
	if c.client != nil {
		err = c.client.Close()
	}
	return errors.Join(err, c.servers.Close())
}
