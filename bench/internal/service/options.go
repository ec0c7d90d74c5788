package service

import (
	"fmt"
	"net"
	"slices"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/internal/valid"
)

// Options say which servers there are, and what their owner does to them. In commands {host}, {port}, {address} and
// {node} stand for the server, as the variables RAFTMARK_HOST, RAFTMARK_PORT, RAFTMARK_ADDRESS and RAFTMARK_NODE do;
// they are run by sh.
type Options struct {
	// Targets are where the servers take requests, host:port; the first is node 1. Required.
	Targets []string
	// Kill ends a server at once, as SIGKILL does. Without it there are no kills.
	Kill string
	// Stop ends a server in order, as SIGTERM does. Without it there are no shutdowns.
	Stop string
	// Start starts a server that was ended. Required with Kill or Stop.
	Start string
	// LeaderOf prints the leader on standard output: an address, a host and a port, or a number from 1; nothing if there
	// is none. Default: each server is asked for its ROLE.
	LeaderOf string
	// User and Password are given to each server. Default: none.
	User     string
	Password string `json:"-"`
}

// Validate returns all that is wrong with the options themselves.
func (o Options) Validate() error {
	var faults valid.Faults
	faults.Check(len(o.Targets) > 0, "targets: none, want host:port of each server")
	for i, target := range o.Targets {
		host, port, err := net.SplitHostPort(target)
		faults.Check(err == nil && host != "" && port != "", "target %q: want host:port", target)
		faults.Check(!slices.Contains(o.Targets[:i], target), "target %s: given twice", target)
	}
	faults.Check(o.Start != "" || o.Kill == "" && o.Stop == "",
		"the command that starts a server again (--start) is missing: want one with --kill or --stop")
	faults.Check(o.User == "" || o.Password != "", "user %s: without a password", o.User)
	return faults.Err()
}

// Lacks says what a service lacks for a kind of fault; "" when it has all.
func (o Options) Lacks(kind string) string {
	const begin = "placement service has no way to "
	switch traits := fault.Of(kind); {
	case kind == fault.NoOp:
		return ""
	case kind == fault.LeaderShutdown:
		return missing(o.Stop, "ends a server in order (--stop)")
	case kind == fault.LeaderKill, kind == fault.FollowerKill, kind == fault.PowerLoss:
		return missing(o.Kill, "kills a server (--kill)")
	case traits.Pods:
		return begin + "delete a server's pod; kubectl delete pod may be the command of leader-kill (--kill)"
	case traits.Mixed:
		return begin + "do several things in turn"
	case traits.Pauses:
		return begin + "make a server stand still"
	case traits.Disk:
		return begin + "slow a server's disk"
	case traits.Links, traits.Lab:
		return begin + "cut the links of a server"
	default:
		return begin + "have a server hand over"
	}
}

func missing(command, does string) string {
	if command != "" {
		return ""
	}
	return "lacks the command that " + does
}

// LacksFor returns an error for each of the kinds that the service lacks something for.
func (o Options) LacksFor(kinds []string) error {
	var faults valid.Faults
	for _, kind := range kinds {
		lacks := o.Lacks(kind)
		faults.Check(lacks == "", "fault %s: %s", kind, lacks)
	}
	return faults.Err()
}

// called is what an error calls a server.
func (o Options) called(node uint64) string {
	return fmt.Sprintf("node %d (%s)", node, o.Targets[node-1])
}
