package main

import (
	"fmt"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/space"
)

// serviceFlags are the flags for benchmarking servers that are already running.
type serviceFlags struct {
	bench.Service
	login loadLogin
}

func (f *serviceFlags) bind(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringSliceVar(&f.Targets, "targets", nil,
		"measure a running cluster at these client addresses (host:port or rediss://host:port, comma-separated)")
	flags.StringVar(&f.Endpoint, "endpoint", "",
		"send the load to this address in front of a running cluster, such as a load balancer; faults need --targets")
	flags.StringVar(&f.Kill, "kill", "", "with --targets: command that kills the server at {host} and {port}")
	flags.StringVar(&f.Start, "start", "", "with --targets: command that restarts a server")
	flags.StringVar(&f.Stop, "stop", "", "with --targets: command that shuts down a server gracefully")
	flags.StringVar(&f.LeaderOf, "leader-of", "",
		"with --targets: command that prints the leader's address or number (default: send ROLE to each server)")
	flags.Var((*space.Size)(&f.MaxData), space.Flag, "with --targets: "+space.FlagHelp)
	f.login.bind(cmd)
}

// options returns the service to measure, or nil without --targets.
func (f *serviceFlags) options() (*bench.Service, error) {
	if len(f.Targets) == 0 && f.Endpoint != "" {
		f.Targets = []string{f.Endpoint}
	}
	if len(f.Targets) == 0 {
		return nil, nil
	}
	if err := f.login.read(); err != nil {
		return nil, err
	}
	f.User = f.login.user
	f.Password = f.login.password
	f.CACert = f.login.caCert
	service := f.Service
	return &service, nil
}

// printServers lists the servers, and the commands that would be run for each.
func printServers(cmd *cobra.Command, service bench.Service, found []system.Found) error {
	table := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, 2, ' ', 0)
	for _, server := range found {
		role := "follows"
		if server.Leads {
			role = "leads"
		}
		fmt.Fprintf(table, "node %d\t%s\t%s\t%s\n", server.Node, server.Address, server.Program, role)
		for _, c := range [][2]string{{"kill", service.Kill}, {"stop", service.Stop}, {"start", service.Start}} {
			if c[1] != "" {
				command := bench.ServiceCommand(c[1], server.Address, server.Node)
				fmt.Fprintf(table, "  %s\t%s\n", c[0], service.Redactor().Command(command))
			}
		}
	}
	return table.Flush()
}
