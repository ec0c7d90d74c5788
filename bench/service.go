package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/internal/service"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// Service names the servers of a running Redis-protocol cluster, and the commands that control them.
type Service = service.Options

// checkService returns every reason why the scenario cannot run on the service. It does not contact the servers.
func checkService(s Scenario, o Service) error {
	return errors.Join(o.Validate(), o.LacksFor(faultKinds(s)), checkSize("targets", len(o.Targets), s))
}

func faultKinds(s Scenario) (kinds []string) {
	for _, plan := range s.Faults {
		kinds = append(kinds, plan.Kind)
	}
	return kinds
}

func checkSize(field string, n int, s Scenario) error {
	if n != s.Nodes {
		return fmt.Errorf("%s: %d, want one for each of the %d nodes", field, n, s.Nodes)
	}
	return nil
}

// ServiceCommand expands the placeholders in a command for one server.
func ServiceCommand(command, address string, node uint64) string {
	command, _ = service.Command(command, address, node)
	return command
}

func (o Options) validateService() error {
	on := o.Scenario.Placement == scenario.PlacementService
	given := o.Service != nil
	switch {
	case on && !given:
		return fmt.Errorf("service: missing, want its servers (--targets) with placement %s", scenario.PlacementService)
	case !on && given:
		return fmt.Errorf("service: set, want it left out with placement %s", o.Scenario.Placement)
	case !on:
		return nil
	case o.Service.CACert != "" && len(o.SystemFiles) > 0:
		return errors.New("--cacert with --system: set the key tls in the file")
	}
	return checkService(o.Scenario, o.controlled())
}

// openService returns the external cluster to measure, and a function that closes the connections to it. The cluster is
// nil if the benchmark starts its own nodes.
func (o Options) openService(ctx context.Context, systems descriptions) (system.Service, func(), error) {
	if o.Service == nil {
		return nil, func() {}, nil
	}
	servers, err := o.connect(ctx, systems)
	if err == nil {
		if err = servers.Verify(ctx, time.Duration(o.Scenario.Trial.Recover)); err != nil {
			servers.Close()
		}
	}
	if err != nil {
		return nil, nil, fmt.Errorf("service: %w", err)
	}
	return servers, servers.Close, nil
}

// controlled returns a copy of the service with each target reduced to host:port, as the control commands require. With
// a system file, a target may also include a URL scheme and additional ports.
func (o Options) controlled() Service {
	s := *o.Service
	all := append(slices.Clone(s.Targets), s.Endpoint)
	for i, target := range all {
		if len(o.SystemFiles) == 0 || strings.Contains(target, "@") { // the redactor must still recognize the URL
			continue
		}
		if _, address, ok := strings.Cut(target, "://"); ok {
			target = address
		}
		all[i], _, _ = strings.Cut(target, "/")
	}
	s.Targets = all[:len(all)-1]
	s.Endpoint = all[len(all)-1]
	return s
}

// connect connects to the service, and returns an error if the scenario's data does not fit on it.
func (o Options) connect(ctx context.Context, systems descriptions) (*service.Servers, error) {
	loads, err := o.plannedLoads()
	if err != nil {
		return nil, err
	}

	servers, err := o.dialService(ctx, systems)
	if err != nil {
		return nil, err
	}
	if err := servers.Protect(ctx, loads, o.Scenario.Planned(o.systemNames()...)); err != nil {
		servers.Close()
		return nil, err
	}
	return servers, nil
}

// plannedLoads returns the load of each arm. With a budget, only one round is certain.
func (o Options) plannedLoads() (loads []space.Load, err error) {
	arms, err := scenario.Arms(o.Scenario, o.systemNames()...)
	for _, arm := range arms {
		s := arm.Scenario
		pool, _ := connpool.Parse(s.Load.Conns) // Arms has validated it
		l := space.Load{
			Options:      scenario.LoadOptions(s).WithDefaults(),
			Operations:   scenario.PlannedOperations(s),
			MayRunLonger: len(s.Faults) > 0 || s.Budget > 0,
			Runs:         s.Runs,
			Pool:         pool,
			ReadsBack:    true,
		}
		if s.Budget > 0 {
			l.Runs = 1
		}
		loads = append(loads, l)
	}
	return loads, err
}

// dialService connects to the service, using its system file if there is one.
func (o Options) dialService(ctx context.Context, systems descriptions) (*service.Servers, error) {
	within := time.Duration(o.Scenario.Trial.Recover)
	if len(systems) == 0 {
		return service.Open(ctx, *o.Service, nil, within)
	}

	d := systems[0]
	cluster, nodes, err := d.file.Attach(d.arm.Scenario.Vars, o.Service.Targets)
	if err != nil {
		return nil, err
	}

	running := service.Described{Product: d.product, Cluster: cluster, Nodes: nodes}
	if o.Service.Endpoint != "" {
		front := &service.Described{}
		front.Cluster, front.Nodes, err = d.file.Attach(d.arm.Scenario.Vars, []string{o.Service.Endpoint})
		if err != nil {
			return nil, errors.Join(fmt.Errorf("endpoint: %w", err), cluster.Close())
		}
		running.Front = front
	}
	return service.Open(ctx, o.controlled(), &running, within)
}

// serversOf converts server descriptions to their manifest form.
func serversOf(found []system.Found) (all []result.Server) {
	for _, f := range found {
		all = append(all, result.Server{Node: f.Node, Address: f.Address, Program: f.Program})
	}
	return all
}

// keepClientCalibration clears the disk and network values of a calibration. They were measured on the client host, so
// they do not apply to an external service.
func keepClientCalibration(c *result.Calibration) {
	c.FsyncUs = result.Quantiles{}
	c.RTTUs = result.Quantiles{}
	c.Storage = result.Storage{}
	c.DurabilityClass = ""
}
