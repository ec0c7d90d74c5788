package launch

import (
	"context"
	"errors"
	"fmt"

	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/failover"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/loadgen"
)

// programVar names the variable that receives the path of the executable, if the system file (the YAML description of a
// server) declares it.
const programVar = "program"

// described is a cluster defined by a system file. It has only externally observable metrics.
type described struct {
	session
	servers *testbed.Cluster
	pids    []int
}

var _ ab.Maintainer = (*described)(nil)

// System returns a function that starts the cluster that a system file describes, using the given server executable.
func System(s scenario.Scenario, file *systemfile.File, executable string) ab.Starter {
	return func(ctx context.Context, dir string) (ab.Cluster, error) {
		p, err := productOf(s, file, executable)
		if err == nil {
			err = testbed.Installed(p)
		}
		if err != nil {
			return nil, err
		}

		// Run the nodes at normal priority. A closed loop has no send schedule to protect, and other processes on a busy host
		// would starve low-priority nodes.
		servers, err := testbed.Start(ctx, testbed.Options{
			Product:     p,
			Dir:         dir,
			StartWithin: readyTimeout,
			Disks:       !s.SyncDelay.IsZero(),
			SyncDelay:   s.SyncDelay,
		})
		if err != nil {
			return nil, err
		}

		c := &described{servers: servers}
		if c.pids, err = servers.PIDs(); err == nil {
			err = c.connect(ctx, servers, s.Load.Conns)
		}
		if err == nil {
			limited, cancel := context.WithTimeout(ctx, readyTimeout)
			defer cancel()
			if !s.AllowVolatile {
				err = servers.CheckData(limited, c.client.WaitReady)
			}
			if err == nil {
				err = failover.Route(limited, c.client, p.Routing, servers.Look)
			}
		}
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}

		if servers.OutsideWork() != "" {
			c.pids = nil // the CPU time and the memory of a launcher, such as docker run, must pass no limit
		}
		return c, nil
	}
}

func productOf(s scenario.Scenario, file *systemfile.File, executable string) (p product.Product, err error) {
	vars, routing := file.Settings(s.Vars, s.Routing)
	if _, declared := file.Vars()[programVar]; declared && !file.Uses(programVar) {
		return p, fmt.Errorf("%s: the variable %s is unused, so neither build would run: use {{%[2]s}} in start",
			file.Position("vars."+programVar), programVar)
	} else if declared {
		vars[programVar] = executable
	} else if file, err = file.WithServer(vars, executable); err != nil {
		return p, err
	}

	p, err = file.Product(vars)
	p.Nodes = s.Nodes
	if err == nil {
		err = errors.Join(p.Route(routing), p.CheckTasks(s.Load.Maintenance))
	}
	return p, err
}

// PIDs implements ab.Cluster. It returns the process IDs recorded when the cluster started, or none if other
// processes may do the system's work.
func (c *described) PIDs() []int { return c.pids }

// Maintain implements ab.Maintainer.
func (c *described) Maintain(ctx context.Context, task string) error {
	return c.servers.Maintain(ctx, task)
}

// DiskBytes implements ab.Cluster.
func (c *described) DiskBytes() (bytes float64) {
	for _, id := range c.servers.Members() {
		bytes = max(bytes, c.servers.Usage(id).DiskBytes)
	}
	return bytes
}

// Err implements ab.Cluster.
func (c *described) Err() error { return c.servers.Err() }

// Close implements ab.Cluster.
func (c *described) Close() error { return errors.Join(c.disconnect(), c.servers.Close()) }

// session holds the client connection. Both cluster implementations embed it.
type session struct{ client system.Client }

// connect creates the client, and waits until the system is ready to serve requests.
func (c *session) connect(ctx context.Context, s system.System, conns string) error {
	client, err := system.NewClient(s, loadgen.NewClock(), conns)
	if err != nil {
		return err
	}
	c.client = client
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	return client.WaitReady(ctx)
}

// Target implements ab.Cluster.
func (c *session) Target() loadgen.Target { return c.client }

func (c *session) disconnect() error {
	if c.client == nil {
		return nil
	}
	return c.client.Close()
}
