package service

import (
	"fmt"
	"net"
	"slices"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/valid"
)

// Options name the servers and the commands that control them. Commands run in sh. The placeholders {host}, {port},
// {address} and {node} identify the server, as do the variables RAFTMARK_HOST, RAFTMARK_PORT, RAFTMARK_ADDRESS and
// RAFTMARK_NODE.
type Options struct {
	// Targets are the client addresses, as host:port or, for TLS, rediss://host:port. The first is node 1. Required.
	Targets []string
	// Endpoint is an address in front of the servers, such as a load balancer, which receives the whole load. If it is
	// also the only target, the servers are unknown, and so is their leader. Default: the load goes to the targets.
	Endpoint string
	// Kill terminates a server abruptly, like SIGKILL. Required for faults that kill a server.
	Kill string
	// Stop shuts down a server gracefully, like SIGTERM. Required for leader-shutdown.
	Stop string
	// Start restarts a server. Required with Kill or Stop.
	Start string
	// LeaderOf prints the leader on standard output, as host:port, "host port" or a node number, or nothing if there is
	// no leader. Default: send ROLE to each server.
	LeaderOf string
	// User and Password authenticate to each server. Default: none.
	User     string
	Password string `json:"-"`
	// CACert is a PEM file with the CAs that sign the servers' certificates. It selects TLS for targets without a scheme.
	// Default: the system's CAs.
	CACert string `json:",omitempty"`
	// MaxData is the space in bytes that the benchmark may take on each server, even if that fills it. Default: half of
	// the server's free space.
	MaxData int64 `json:",omitempty"`
}

// withoutSchemes returns a copy whose addresses are host:port, and the credentials for them.
func (o Options) withoutSchemes() (Options, access.Credentials, error) {
	given := append(slices.Clone(o.Targets), o.Endpoint)
	all, config, err := access.ParseAddresses(given, "redis", o.CACert)
	login := access.Credentials{TLS: config, Secret: o.Password, AllowPlaintext: access.AsksForPlaintext(given...)}
	if err != nil {
		return o, login, fmt.Errorf("targets: %w", err)
	}

	o.Targets = all[:len(all)-1]
	o.Endpoint = all[len(all)-1]
	return o, login, nil
}

// Validate returns all errors in the options. It does not contact the servers.
func (o Options) Validate() error {
	o, _, err := o.withoutSchemes()
	if err != nil {
		return err
	}

	var errs valid.Errors
	errs.Check(len(o.Targets) > 0, "targets: none, want host:port of each server")
	for i, target := range o.Targets {
		host, port, err := net.SplitHostPort(target)
		errs.Check((err == nil && host != "" && port != "") || (o.onlyEndpoint() && target != ""),
			"target %q: want host:port", target)
		errs.Check(!slices.Contains(o.Targets[:i], target), "target %s: given twice", target)
	}
	host, port, _ := net.SplitHostPort(o.Endpoint)
	errs.Check(o.Endpoint == "" || (host != "" && port != ""), "endpoint %q: want host:port", o.Endpoint)
	errs.Check(o.Start != "" || (o.Kill == "" && o.Stop == ""),
		"--kill and --stop need a command that restarts a server (--start)")
	errs.Check(o.MaxData >= 0, "MaxData = %d: want 0 or more", o.MaxData)
	errs.Check(o.User == "" || o.Password != "", "user %s: no password given", o.User)
	return errs.Err()
}

// onlyEndpoint reports whether the servers behind the endpoint are unknown.
func (o Options) onlyEndpoint() bool { return slices.Equal(o.Targets, []string{o.Endpoint}) }

// Lacks returns the reason why a kind of fault is unavailable with these options, or "" if it is available.
func (o Options) Lacks(kind string) string { return system.Lacks(&Servers{opts: o}, kind) }

// LacksFor returns an error with one line for each kind of fault that is unavailable with these options.
func (o Options) LacksFor(kinds []string) error { return system.Check(&Servers{opts: o}, kinds...) }

// Lacks implements [system.Limited].
func (s *Servers) Lacks(kind string) string {
	k, _ := faultkind.Find(kind)
	switch needs := k.Needs(); {
	case !slices.Contains(faultkind.Names(), kind):
		return "not a fault from 'raftmark list faults'"
	case s.opts.onlyEndpoint() && len(needs) > 0:
		return "needs the servers behind --endpoint (--targets); or use --no-faults"
	case k.Mixed:
		return "sequences of faults are not supported with placement service"
	case k.Pods:
		return "not supported with placement service: use leader-kill with --kill 'kubectl delete pod ...'"
	case slices.Contains(needs, faultkind.Kill) && s.opts.Kill == "":
		return "needs a command that kills a server (--kill)"
	case slices.Contains(needs, faultkind.Stop) && s.opts.Stop == "":
		return "needs a command that shuts down a server gracefully (--stop)"
	}

	return ""
}

// label identifies a server in error messages.
func (o Options) label(node uint64) string {
	return fmt.Sprintf("node %d (%s)", node, o.Targets[node-1])
}
