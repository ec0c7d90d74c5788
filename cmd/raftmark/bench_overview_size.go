package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	sequence "github.com/raftmark/raftmark/cmd/raftmark/internal/overview"
)

// overviewSizes fits the built-in parts to the network before the first one runs, and to the disk once a part has
// calibrated it.
type overviewSizes struct {
	host    sequence.Host
	remote  *bench.HostsFound // nil if the nodes are local
	given   func(key string) bool
	unsized map[string]scenario.Scenario // the built-in parts
	index   *overview.Index              // receives the choices
	dir     string                       // of the index

	calibrated bool
}

// sizeForNetwork sizes the parts for the emulated round trip, and for that of the hosts.
func (o *overviewCommand) sizeForNetwork(cmd *cobra.Command, parts []*overviewPart, index *overview.Index) error {
	z := &o.sizes
	*z = overviewSizes{unsized: map[string]scenario.Scenario{}, index: index}
	z.given = func(key string) bool {
		return cmd.Flags().Changed(key) ||
			(o.plan.File != nil && o.plan.File.Sets("load."+strings.TrimPrefix(key, "load."))) ||
			slices.ContainsFunc(o.plan.Axes, func(setting string) bool { return strings.HasPrefix(setting, key+"=") })
	}

	if first := parts[0]; scenario.Remote(first.Scenario) {
		found, err := bench.CheckHosts(cmd.Context(), first.flags.options(first.Scenario))
		if err != nil {
			return err
		}
		z.remote = &found
		z.host.RoundTrip = sequence.RoundTrip(found)
	}

	index.Sized = map[string]string{}
	for _, p := range parts {
		if !p.custom {
			z.unsized[p.Name] = p.Scenario
		}
		z.size(p)
		if chosen := index.Sized[p.Name]; chosen != "" {
			p.flags.notes = append(p.flags.notes, p.Name+": "+chosen)
		}
	}
	return nil
}

// size sizes a built-in part for what is known of the host.
func (z *overviewSizes) size(p *overviewPart) {
	unsized, builtIn := z.unsized[p.Name]
	if !builtIn {
		return
	}

	p.Scenario = unsized.Clone()
	chosen := sequence.Size(&p.Scenario, z.host, func(key string) bool {
		if key == "threshold" {
			return len(p.Thresholds) > 0
		}
		return z.given(key)
	})
	if chosen != "" {
		z.index.Sized[p.Name] = chosen
	}
}

// useCalibration sizes the remaining parts and their options by the first calibration. With local nodes, they also
// reuse it.
func (z *overviewSizes) useCalibration(c result.Calibration, parts []*overviewPart, options []bench.Options) error {
	if z.calibrated || c.FsyncUs.N == 0 {
		return nil
	}
	z.calibrated = true
	z.host.Fsync = sequence.Fsync(c)

	for i, p := range parts {
		z.size(p)
		options[i].Scenario = p.Scenario
		if z.host.RoundTrip == 0 {
			options[i].Calibration = &c
		}
	}

	return z.writeIndex()
}

// writeIndex stores the choices that were made after the start.
func (z *overviewSizes) writeIndex() error {
	if err := z.index.Write(z.dir); err != nil {
		return fmt.Errorf("update the overview: %w", err)
	}
	return nil
}
