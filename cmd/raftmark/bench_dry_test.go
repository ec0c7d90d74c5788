package main

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
)

// A dry run with a load host has no round trips from the load generator.
func TestDryRunMarksAnUnmeasuredRoundTrip(t *testing.T) {
	median := 250.0
	measured := result.Quantiles{
		N:   16,
		P50: &median,
	}
	found := bench.HostsFound{Hosts: []result.Host{
		{Name: "vm1", RoundTripsUs: []float64{0, 1000, 0}},
		{RoundTripUs: measured, RoundTripsUs: []float64{1000, 0, median}},
		{Name: "local"},
	}}

	var out strings.Builder
	cmd := &cobra.Command{}
	cmd.SetOut(&out)
	printHosts(cmd, &found)

	rows := strings.Split(out.String(), "\n")[1:]
	if !strings.Contains(rows[0], "not measured") || !strings.Contains(rows[1], "250 µs") {
		t.Errorf("got the table\n%s\nwant the round trips \"not measured\" and \"250 µs\"", &out)
	}
}
