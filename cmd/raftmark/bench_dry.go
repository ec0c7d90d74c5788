package main

import (
	"errors"
	"fmt"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/reports/format"
)

// printDryRun implements --dry-run. It prints the configurations (arms) and the expected duration of each scenario, and
// checks the scenario's hosts or targets.
func (f *benchFlags) printDryRun(cmd *cobra.Command, scenarios []scenario.Scenario) error {
	for _, s := range scenarios {
		arms, err := scenario.Arms(s)
		if err != nil {
			return exit.Usage(err)
		}

		cmd.Printf("%s: %s of %s, expected duration %s%s, results in %s\n", s.Name, format.Plural(s.Runs, "run"),
			format.Plural(len(arms), "arm"), s.Planned().Round(time.Second), plusPreload(s), f.options(s).Dir)
		for _, arm := range arms {
			cmd.Printf("  %s\n", arm.Name)
		}
		printPlannedThresholds(cmd, s)

		servers, err := bench.CheckSystems(cmd.Context(), f.options(s))
		if err == nil && f.measured != nil {
			err = printServers(cmd, *f.measured, servers)
		}
		if err != nil {
			return exit.Error{Code: exit.RunError, Err: err}
		}

		if s.Placement == scenario.PlacementTestbed && len(s.Faults) > 0 {
			cmd.Println("The estimate assumes that a failover and a restart take 3s per trial.")
		}

		for _, plan := range s.Faults {
			if faultkind.TraitsOf(plan.Kind).Lab {
				if err := netlab.CanForget(); err != nil {
					return fmt.Errorf("fault %s: %w", plan.Kind, err)
				}
			}
		}

		if !scenario.Remote(s) {
			continue
		}

		found, err := bench.CheckHosts(cmd.Context(), f.options(s))
		if err == nil || len(found.Missing) > 0 {
			printHosts(cmd, &found)
		}
		if err != nil {
			return startError(cmd, err)
		}
	}

	return nil
}

// plusPreload returns the words that follow the planned duration of the scenarios if it omits a preload.
func plusPreload(scenarios ...scenario.Scenario) string {
	if slices.ContainsFunc(scenarios, func(s scenario.Scenario) bool { return s.HasPreload() }) {
		return " plus the preload"
	}
	return ""
}

// preflight returns an error for the first scenario that could not start.
func (f *benchFlags) preflight(cmd *cobra.Command, scenarios []scenario.Scenario) error {
	for _, s := range scenarios {
		_, err := bench.CheckSystems(cmd.Context(), f.options(s))
		if err == nil && scenario.Remote(s) {
			_, err = bench.CheckHosts(cmd.Context(), f.options(s))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", s.Name, err)
		}
	}
	return nil
}

// startError returns the command's error for a benchmark that could not start.
func startError(cmd *cobra.Command, err error) error {
	if err != nil && cmd.Context().Err() != nil {
		return exit.Error{Code: exit.Interrupted, Err: errors.New("interrupted before the first run: nothing was measured")}
	}
	return err
}

// printHosts prints the properties of the nodes' hosts and the round-trip times between them.
func printHosts(cmd *cobra.Command, found *bench.HostsFound) {
	nodes := found.Nodes()
	table := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, 2, ' ', 0)
	fmt.Fprint(table, "node\thost\tCPUs\tkernel\tfsync\tclock error\tround trip")
	for _, h := range nodes {
		fmt.Fprintf(table, "\tto %s", h.Name)
	}

	fmt.Fprintln(table)
	for i, h := range nodes {
		roundTrip := "not measured" // a dry run does not measure from a load host
		if h.RoundTripUs.N > 0 {
			roundTrip = format.P50(h.RoundTripUs).Text
		}

		fmt.Fprintf(table, "%d\t%s\t%d\t%s\t%s\t%s\t%s", h.Node, h.Name, h.Environment.CPUs, h.Environment.Kernel,
			format.P50(h.FsyncUs).Text, format.Duration(h.ClockBoundUs), roundTrip)
		for to, us := range h.RoundTripsUs[:len(nodes)] {
			if to == i {
				fmt.Fprint(table, "\t")
				continue
			}
			fmt.Fprintf(table, "\t%s", format.Milliseconds(us/1000))
		}
		fmt.Fprintln(table)
	}

	_ = table.Flush() // a failed write to stdout does not fail the check
	for _, h := range nodes {
		for _, note := range h.Notes {
			fmt.Fprintln(cmd.OutOrStdout(), note)
		}
	}

	for _, line := range slices.Concat(found.Versions, found.Copies, found.Ports, found.Warnings) {
		fmt.Fprintln(cmd.OutOrStdout(), line)
	}
}
