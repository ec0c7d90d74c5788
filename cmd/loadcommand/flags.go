package loadcommand

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/scenario/preload"
	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/units"
)

// keyPrefix begins every key, as in a benchmark of running servers, so that one pattern finds them all.
const keyPrefix = "raftmark:"

// loadFlags holds the command's flags.
type loadFlags struct {
	to       Destination
	addrs    []string
	conns    string
	connect  time.Duration
	maxData  int64
	rate     units.Rate
	load     loadgen.Options
	schedule string
	steps    string
	ramp     string
	spacing  string
	workload WorkloadFlags
	history  string
	allOps   string
	verify   bool
	progress string
	quiet    bool
	json     bool
	limits   []string // of --threshold

	opts        loadgen.Options // set by check
	reach       Reach
	allowMisses bool
	thresholds  []gate.Threshold
	notes       []string // about the workload's file
}

func (f *loadFlags) bind(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringSliceVar(&f.addrs, f.to.AddressFlag, nil, f.to.AddressUsage)
	flags.StringVar(&f.conns, "conns", connpool.Auto, connpool.Help)
	flags.DurationVar(&f.connect, "connect-timeout", 5*time.Second, "how long to wait for a leader at the start")
	flags.Var((*space.Size)(&f.maxData), space.Flag, space.FlagHelp)
	flags.VarP(&f.rate, "rate", "r", "offered rate, such as 5000/s; max implies --closed")
	flags.DurationVarP(&f.load.Duration, "duration", "d", 10*time.Second, "measured time; 0 runs until interrupted")
	flags.DurationVarP(&f.load.Warmup, "warmup", "w", 2*time.Second, "time under load before measuring")
	flags.BoolVar(&f.load.Closed, "closed", false, "run a closed loop, which measures service time")
	flags.IntVarP(&f.load.Clients, "clients", "c", 64, "concurrent clients in a closed loop; implies --closed")
	flags.StringVar(&f.schedule, "schedule", string(loadgen.ScheduleConst), "arrivals: const, poisson, step or ramp")
	SetChoices(flags, "schedule", "const", "poisson", "step", "ramp")
	flags.StringVar(&f.steps, "steps", "", "rates and durations of a load in steps, such as 1000/s:10s,2000/s:10s")
	flags.StringVar(&f.ramp, "ramp", "", "first and last rate of a ramp, such as 100/s..5000/s")
	flags.StringVar(&f.spacing, "spacing", string(loadgen.ScheduleConst), "arrivals in steps and ramps: const or poisson")
	SetChoices(flags, "spacing", "const", "poisson")
	flags.IntVar(&f.load.InflightMax, "max-inflight", 1<<16,
		"maximum operations in flight; further ones are shed; the default is lowered to keep values within 2GiB")
	flags.DurationVar(&f.load.Timeout, "timeout", 10*time.Second, "timeout per operation, from its intended start")
	flags.Uint64Var(&f.load.Seed, "seed", 0, "random seed for arrivals, keys and values; 0 picks and prints one")
	f.workload.Bind(cmd, loadgen.Options{}.WithDefaults().Workload)
	flags.StringArrayVar(&f.limits, "threshold", nil,
		"condition that the load must meet, such as 'errors<0.1%' or 'response.p99<5ms' (repeatable)")
	flags.StringVar(&f.history, "history", "", "write every operation to this file, for raftmark check")
	flags.StringVar(&f.allOps, "all-ops", "", "write the latency of every operation to this file, as CSV with gzip")
	flags.BoolVar(&f.verify, "verify", false, "read back all keys at the end; exit with 6 if a write was lost")
	flags.StringVar(&f.progress, "progress", "auto", "progress format: auto, plain or json")
	SetChoices(flags, "progress", "auto", "plain", "json")
	flags.BoolVarP(&f.quiet, "quiet", "q", false, "do not show progress")
	flags.BoolVar(&f.json, "json", false, "print the summary as JSON")

	if f.to.Bind != nil {
		f.to.Bind(cmd)
	}
}

// check validates the flags and stores the resulting options for run.
func (f *loadFlags) check(changed func(string) bool) error {
	var err error
	f.opts, f.reach, err = f.options(changed)
	if err == nil {
		f.thresholds, err = parseThresholds(f.limits, f.opts)
	}
	if err != nil {
		return exit.Usage(exit.OneLine(err))
	}
	return nil
}

// options converts the flags to validated options.
func (f *loadFlags) options(changed func(string) bool) (loadgen.Options, Reach, error) {
	load := f.load
	load.Clock = clock.New()
	var errs valid.Errors
	notes, err := f.workload.Apply(&load.Workload, changed)
	f.notes = notes
	f.allowMisses = f.workload.SetsPreload() && !load.Workload.Preload
	errs = append(errs, f.applySchedule(&load, changed), err)
	errs.Check(!load.Closed || !changed("rate") || f.rate.Max,
		"--closed with --rate %v: use only one of them", f.rate)
	if changed("clients") && !load.Closed && !f.rate.Max {
		for _, open := range []string{"rate", "schedule", "steps", "ramp"} {
			errs.Check(!changed(open), "--clients with --%s: use only one of them; --clients runs a closed loop", open)
		}
		errs.Check(!changed("closed"), "--clients with --closed=false: use only one of them")
		load.Closed = true
	}

	for name, zero := range map[string]bool{ // reject 0, which would silently select the default
		"clients":      load.Clients == 0,
		"max-inflight": load.InflightMax == 0,
		"timeout":      load.Timeout == 0,
	} {
		errs.Check(!zero, "--%s = 0: want above 0", name)
	}

	errs.Check(f.progress == "auto" || f.progress == "plain" || f.progress == "json",
		"--progress = %q: want auto, plain or json", f.progress)
	errs.Check(!changed("all-ops") || f.allOps != "", `--all-ops = "": want a file name, such as ops.csv.gz`)
	errs.Check(f.connect > 0, "--connect-timeout = %v: want above 0", f.connect)
	load.Closed = load.Closed || f.rate.Max
	if load.Seed == 0 {
		load.Seed = uint64(load.Clock.Now())
	}
	if !changed("max-inflight") {
		load.InflightMax = 0 // derive the default from the maximum value size
	}
	if load.Workload.KeyPrefix == "" {
		load.Workload.KeyPrefix = keyPrefix + loadgen.FreshKeyPrefix()
	}

	load = load.WithDefaults()
	if !f.allowMisses {
		load = preload.Automatic(load)
	}

	pool, err := connpool.Parse(f.conns)
	errs.Check(err == nil, "--conns = %v", err)
	reach := Reach{
		Addrs: f.addrs,
		Conns: pool.Min,
		Pool:  pool,
		Clock: load.Clock,
		Write: load.Workload.ReadShare < 1 || load.Workload.Preload,
	}

	errs.Check(len(f.addrs) > 0, "--%s: none given, want host:port,...", f.to.AddressFlag)
	return load, reach, append(errs, f.flagNames(load.Validate()), f.to.Check(reach, load)).Err()
}
