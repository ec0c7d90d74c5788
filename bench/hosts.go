package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/calibrate"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/agent"
	"github.com/raftmark/raftmark/bench/internal/hosts"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/scenario/applies"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// ServeAgent serves the requests of a remote benchmark over standard input and output, until the connection closes or
// ctx is done. It stores data in a new directory within dir, and removes that directory on exit.
func ServeAgent(ctx context.Context, dir string) error {
	conn, err := agent.Standard()
	if err != nil {
		return err
	}
	return agent.Serve(ctx, conn, dir)
}

func (o Options) validateHosts() error {
	all, err := hosts.Parse(o.Hosts)
	if err = errors.Join(err, agent.CheckPrograms(o.HostPrograms)); err != nil {
		return err
	}

	features := scenario.Features(o.Scenario)
	for _, h := range all {
		if kind := o.deletes(); kind != "" && !h.IsPod() {
			return fmt.Errorf("host %s: no pod, which fault %s deletes; want pod/NAME of a StatefulSet", h.Name, kind)
		}
		if bound, why := applies.Match(applies.Refused, applies.Pods, features); bound != "" && h.InKubernetes() {
			return fmt.Errorf("host %s: must be %s: %s", h.Name, bound, why)
		}
	}
	if n := len(o.Hosts); scenario.Remote(o.Scenario) && n < o.maxNodes() {
		if o.Resume {
			return fmt.Errorf("hosts: %d, want the %d of the resumed result: repeat its --hosts", n, o.maxNodes())
		}
		return fmt.Errorf("hosts: %d, want one for each of the %d nodes", n, o.maxNodes())
	}
	return nil
}

// deletes returns the kind of the scenario's first fault that deletes pods, or "" if there is none.
func (o Options) deletes() string {
	for _, plan := range o.Scenario.Faults {
		if faultkind.TraitsOf(plan.Kind).Pods {
			return plan.Kind
		}
	}
	return ""
}

// maxNodes returns the node count of the largest arm.
func (o Options) maxNodes() int {
	arms, err := scenario.Arms(o.Scenario)
	if err != nil { // Scenario.Validate reports it
		return o.Scenario.Nodes
	}

	most := 0
	for _, arm := range arms {
		most = max(most, arm.Scenario.Nodes)
	}
	return most
}

// agentOptions returns the options for connecting to the hosts.
func (o Options) agentOptions() agent.Options {
	if o.reach != nil {
		return *o.reach
	}
	return agent.Options{Program: o.Executable, HostPrograms: o.HostPrograms, SSH: o.SSH, Kubectl: o.Kubectl}
}

// CheckHosts checks that the nodes can run on opts.Hosts, and describes those hosts.
func CheckHosts(ctx context.Context, opts Options) (HostsFound, error) {
	opts, err := opts.WithDefaults()
	if err != nil {
		return HostsFound{}, err
	}
	if err := opts.Validate(); err != nil {
		return HostsFound{}, err
	}

	systems, err := opts.loadSystems()
	if err != nil {
		return HostsFound{}, err
	}

	all, found, err := opts.openHosts(ctx, systems)
	if all != nil {
		all.Close()
	}
	if err == nil {
		err = opts.checkLoadHost(ctx, systems)
	}
	return found, err
}

// HostsFound is the result of [CheckHosts].
type HostsFound = hosts.Found

// openHosts connects to the hosts, checks them, and deploys the systems, if any. If that fails, it returns the open
// hosts with the error.
func (o Options) openHosts(ctx context.Context, systems descriptions) (*hosts.Hosts, HostsFound, error) {
	all, err := hosts.Open(ctx, o.usedHosts(), o.agentOptions())
	if err != nil {
		return nil, HostsFound{}, err
	}

	err = errors.Join(all.RefusePublic(o.unprotectedPorts(systems)), o.checkPlaintext(systems, all.ClientAddresses()))
	if err != nil {
		return all, HostsFound{}, err
	}
	if o.deletes() != "" {
		if err := all.ExpectReturn(ctx); err != nil {
			return all, HostsFound{}, err
		}
	}

	if err := systems.deploy(ctx, all); err != nil {
		return all, HostsFound{}, err
	}

	found, err := all.Check(ctx, o.paths(systems), hosts.Here(cmp.Or(o.clientsOn, agent.Local)), o.LoadHost == "")
	if err == nil && len(found.Missing) > 0 {
		err = errors.New(strings.Join(found.Missing, "\n"))
	}
	if err == nil {
		err = o.preflightHosts(all, found)
	}

	for _, d := range systems {
		line := fmt.Sprintf("version of %s: %s", d.file.Name, versionsByHost(d.hostVersions, found.Hosts))
		if !slices.Contains(found.Versions, line) {
			found.Versions = append(found.Versions, line)
		}
	}
	for _, warning := range append(systems.versionWarnings(found.Hosts), o.unusedHosts()...) {
		found.Warnings = append(found.Warnings, warning.Line())
	}

	found.Copies = systems.describeCopies(found.Hosts, o.LoadHost)
	found.Ports = describePorts(all, o.Scenario, systems)
	return all, found, err
}

// usedHosts returns the hosts that get a node.
func (o Options) usedHosts() []string {
	if scenario.AddsNodes(o.Scenario) || !scenario.Remote(o.Scenario) {
		return o.Hosts
	}
	return o.Hosts[:o.maxNodes()]
}

// unusedHosts returns a warning if the user has listed more hosts than there are nodes.
func (o Options) unusedHosts() []result.Finding {
	unused, _ := hosts.Parse(o.Hosts[len(o.usedHosts()):]) // already validated
	var names []string
	for _, h := range unused {
		names = append(names, h.Name)
	}
	if len(names) == 0 {
		return nil
	}

	values := finding.Values{"nodes": o.maxNodes(), "hosts": strings.Join(names, ", ")}
	return []result.Finding{result.NewFinding(finding.HostsUnused, 0, values)}
}

// nameHosts adds the host to each finding about a node or about the load generator, if the nodes are remote.
func (b *bench) nameHosts(findings []result.Finding) {
	for _, f := range findings {
		node, ofNode := f.Values["node"].(float64)
		if b.Hosts != nil && f.Values[finding.Host] == nil && (ofNode || finding.Of(string(f.Code)).OfLoadHost) {
			f.Values[finding.Host] = b.Hosts.NameOf(uint64(node))
		}
	}
}

// paths returns the connections that the nodes need.
func (o Options) paths(systems descriptions) hosts.Paths {
	if len(systems) > 0 {
		return hosts.SystemPaths(systems.ports())
	}
	return hosts.OwnPaths(networks(o.Scenario))
}

// networks returns the networks (tcp, udp) that the nodes of a scenario use.
func networks(s Scenario) (all []string) {
	arms, _ := scenario.Arms(s) // already validated
	for _, arm := range arms {
		network := string(cmp.Or(transportkind.Named(arm.Scenario.Transport).Network, transportkind.OverTCP))
		if !slices.Contains(all, network) {
			all = append(all, network)
		}
	}
	return all
}

// hostsCalibrated replaces the local disk and network calibration with the worst values among the nodes' hosts: the
// slowest disk and the longest round trip.
func hostsCalibrated(c *result.Calibration, all []result.Host) {
	for i, h := range all {
		if h.Node == 0 {
			continue
		}
		if i == 0 || above(h.FsyncUs, c.FsyncUs) {
			c.FsyncUs = h.FsyncUs
		}
		if i == 0 || above(h.RoundTripUs, c.RTTUs) {
			c.RTTUs = h.RoundTripUs
		}
		if i == 0 || (c.Storage.Stable() && !h.Storage.Stable()) {
			c.Storage = h.Storage
		}
	}

	if len(all) > 0 {
		c.DurabilityClass = calibrate.ClassOf(c.Storage)
	}
}

func above(a, b result.Quantiles) bool { return a.P50 != nil && (b.P50 == nil || *a.P50 > *b.P50) }
