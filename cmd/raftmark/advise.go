package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/advise"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/internal/valid"
)

// adviseFlags are the flags of raftmark advise.
type adviseFlags struct {
	options advise.Options
	to      []string

	bandwidth     scenario.Bandwidth
	pauses        string
	measurePauses time.Duration
	lab, noLab    bool
	quiet         bool
}

func newAdviseCommand() *cobra.Command {
	var f adviseFlags
	cmd := &cobra.Command{
		Use:   "advise",
		Short: "Recommend an election timeout, heartbeat, window and transport for a network",
		Long: `Recommend the shortest election timeout that keeps spurious elections within --spurious-per-day.
For each candidate, the command simulates silent leaders, host pauses and packet losses on three nodes. It prints the
outage and the rate of spurious elections with 95% confidence intervals, and the assumptions behind them.

Give the network with --rtt, or measure it with --to. Host pauses are an assumption unless you measure them with
--measure-pauses. With --lab, advise also measures TLS and QUIC in the network lab.`,
		Example: `  raftmark advise --rtt 10ms --loss 0.1%
  raftmark advise --rtt 0.3ms --pauses busy
  raftmark advise --to db2:22,db3:22 --measure-pauses 1h`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error { return f.run(cmd) },
	}
	flags := cmd.Flags()
	flags.DurationVar(&f.options.Network.RoundTrip, "rtt", 0, "round-trip time between nodes; required without --to")
	flags.DurationVar(&f.options.Network.Jitter, "jitter", 0, "maximum deviation from the round-trip time")
	flags.Var((*quantity.ShareFlag)(&f.options.Network.Loss), "loss", "packet loss probability, such as 0.01 or 1%")
	flags.TextVar(&f.bandwidth, "bandwidth", scenario.Bandwidth(0),
		"link `bandwidth`, such as 100MB/s or 1Gbit/s (default: unknown)")
	flags.Lookup("bandwidth").DefValue = ""
	flags.StringSliceVar(&f.to, "to", nil, "measure the round-trip time to these hosts (HOST:PORT) with TCP handshakes")
	flags.DurationVar(&f.options.Sync, "fsync-latency", time.Millisecond,
		"latency of a write and its fsync on the nodes' disks")
	flags.Float64Var(&f.options.SpuriousPerDay, "spurious-per-day", 1, "acceptable number of spurious elections per day")
	flags.StringVar(&f.pauses, "pauses", "quiet",
		"host pauses: quiet, busy, or a `list` of LENGTH/INTERVAL such as 50ms/1m,200ms/1h")
	flags.DurationVar(&f.measurePauses, "measure-pauses", 0,
		"measure this host's pauses for this long; rarer ones are still taken from --pauses")
	flags.BoolVar(&f.lab, "lab", false, "also measure TLS and QUIC in the network lab, which takes about three minutes")
	flags.BoolVar(&f.noLab, "no-lab", false, "do not measure the transports (the default)")
	flags.BoolVarP(&f.quiet, "quiet", "q", false, "print only the advice, without progress")
	return cmd
}

// check validates the flags that advise.Options.Validate does not cover, before any measurement starts.
func (f *adviseFlags) check() (err error) {
	var errs valid.Errors
	rtt := f.options.Network.RoundTrip
	d := f.measurePauses
	errs.Check(len(f.to) == 0 || rtt == 0, "--rtt %v: must be left out with --to, which measures it", rtt)
	errs.Check(!f.lab || !f.noLab, "--lab: must be left out with --no-lab")
	errs.Check(d == 0 || (d >= advise.MeasureMin && d <= advise.MeasureMax), "--measure-pauses: %v, want %v to %v", d,
		advise.MeasureMin, advise.MeasureMax)
	f.options.Pauses, err = advise.ParsePauses(f.pauses)
	return append(errs, err).Err()
}

func (f *adviseFlags) run(cmd *cobra.Command) (err error) {
	if err := f.check(); err != nil {
		return exit.Usage(err)
	}
	if len(f.to) > 0 {
		var measured advise.Network
		if measured, f.options.Measured, err = advise.Measure(cmd.Context(), f.to); err != nil {
			return err
		}
		f.options.Network.RoundTrip = measured.RoundTrip
		if !cmd.Flags().Changed("jitter") {
			f.options.Network.Jitter = measured.Jitter
		}
	}

	f.options.Network.Bandwidth = int64(f.bandwidth)
	if err := f.options.Validate(); err != nil {
		return exit.Usage(err)
	}

	show := newProgressView(cmd.ErrOrStderr(), progressAuto, f.quiet)
	if f.measurePauses > 0 {
		show.line.Show(fmt.Sprintf("measuring host pauses for %v", f.measurePauses))
		if f.options.Pauses, err = advise.MeasurePauses(cmd.Context(), f.measurePauses, f.options.Pauses); err != nil {
			show.clear()
			return err
		}
	}

	if f.lab {
		path, err := program.Own()
		if err != nil {
			return err
		}
		f.options.Transports = advise.Lab(path)
	}

	f.options.Progress = func(what string) { show.line.Show(what) }
	answer, err := advise.For(cmd.Context(), f.options)
	show.clear()
	if err != nil {
		return err
	}

	fmt.Fprint(cmd.OutOrStdout(), answer)
	return nil
}
