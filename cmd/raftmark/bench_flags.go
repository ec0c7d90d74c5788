package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/scenario/applies"
	"github.com/raftmark/raftmark/bench/scenario/scenariodoc"
	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// bind declares the flags of raftmark bench.
func (f *benchFlags) bind(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVarP(&f.rate, "rate", "r", "", "offered rate, such as 5000/s")
	flags.StringVarP(&f.duration, "duration", "d", "",
		"measured time: the steady phase, a safety search, or each point of a closed loop or a saturation search")
	flags.IntSliceVarP(&f.clients, "clients", "c", nil,
		"concurrency levels of a closed loop, such as 1,64,256; turns an open loop into a closed one")
	flags.StringVarP(&f.warmup, "warmup", "w", "", "time under load before the measurement starts")
	f.workload.Bind(cmd, loadgen.Workload{})
	flags.IntVar(&f.runs, "runs", 0, "runs per arm, each on a fresh cluster")
	flags.DurationVar(&f.budget, "budget", 0,
		"measure the arms in short paired rounds until each comparison is decided, or this time has passed, such as 10m")
	flags.Var(&f.precision, "precision", "with --budget, the half-width that each interval must reach (default 5%)")
	flags.StringVar(&f.resume, "resume", "", "result directory to which --budget adds rounds")
	flags.StringVar(&f.interleave, "interleave", "auto",
		"how the arms take turns: slices (short turns of clusters that start together), runs (whole runs), "+
			"rounds (paired whole runs) or auto (slices with --budget); compared systems default to whole runs, "+
			"and the network lab always uses them")
	loadcommand.SetChoices(flags, "interleave", "slices", "runs", "rounds", "auto")
	flags.IntVar(&f.trials, "trials", 0, "trials per fault and run")
	flags.BoolVar(&f.noFaults, "no-faults", false, "skip the scenario's fault trials")
	flags.BoolVar(&f.live, "live", false, "serve a read-only page that shows the benchmark as it runs")
	flags.StringVar(&f.profile, "profile", "",
		"sample size: quick, standard or paper (10, 100 or 1000 trials per fault, over 2, 5 or 20 runs)")
	loadcommand.SetChoices(flags, "profile", "quick", "standard", "paper")
	flags.StringVar(&f.timeout, "timeout", "", "client timeout per operation")
	flags.StringVar(&f.conns, "conns", "", connpool.Help)
	flags.IntVar(&f.maxInflight, "max-inflight", 0, "maximum operations in flight; further ones are shed and counted")
	flags.StringVar(&f.schedule, "schedule", "", "arrival process: const or poisson")
	loadcommand.SetChoices(flags, "schedule", "const", "poisson")
	flags.StringArrayVarP(&f.axes, "axis", "L", nil,
		"setting to vary, such as batching=on,off or rtt=0,10ms; one value only sets it (repeatable; see raftmark list axes)")
	flags.Uint64Var(&f.seed, "seed", 0, "random seed for arrivals, keys, and the order and timing of faults")
	flags.StringArrayVar(&f.labels, "label", nil, "key=value to record in the manifest (repeatable)")
	flags.StringArrayVar(&f.thresholds, "threshold", nil,
		"condition that every arm must meet, such as 'errors<0.1%' or 'outage.p95[power-loss]<3s', in addition to the "+
			"scenario's thresholds (repeatable)")
	flags.StringVarP(&f.out, "output", "o", "", "result directory, new or empty (default results/<utc>-<name>)")
	flags.StringSliceVar(&f.hosts, "hosts", nil,
		"one host per node: an SSH destination, ssh://USER@HOST:PORT or pod/NAME, optionally with =ADDRESS and :/DIR")
	flags.StringArrayVar(&f.hostPrograms, "host-program", nil,
		"raftmark executable for hosts of another OS or architecture (repeatable; default the one installed there)")
	flags.StringVar(&f.loadHost, "load-host", "",
		"host that runs the load generator, in the format of --hosts (default this host)")
	flags.BoolVar(&f.insecure, "insecure", false,
		"with --hosts, allow your secrets in plaintext, and unprotected ports on public addresses")
	flags.StringVar(&f.ssh, "ssh", "ssh", "ssh command, such as 'ssh -F config'")
	flags.StringVar(&f.kubectl, "kubectl", "kubectl", "kubectl command, such as 'kubectl --context lab'")
	f.system.bind(cmd)
	f.service.bind(cmd)
	flags.BoolVar(&f.dryRun, "dry-run", false,
		"check the scenario and its hosts or targets, print the arms, thresholds and expected duration, and exit")
	flags.BoolVar(&f.allOps, "all-ops", false, "store every operation in ops.csv.gz, instead of a sample")
	flags.BoolVar(&f.pprof, "pprof", false, "store a CPU profile of each node with the result")
	flags.StringVar(&f.progress, "progress", "auto", "progress format: auto, plain or json")
	loadcommand.SetChoices(flags, "progress", "auto", "plain", "json")
	f.summary.bind(cmd)
	flags.BoolVar(&f.json, "json", false, jsonTableUsage)
	flags.BoolVarP(&f.quiet, "quiet", "q", false, "print only the result, without progress")
}

// scenario loads a scenario and overrides it with the flags that were given.
func (f *benchFlags) scenario(cmd *cobra.Command, name string) (scenario.Scenario, error) {
	if err := f.conflictingAxes(); err != nil {
		return scenario.Scenario{}, err
	}

	s, notes, err := bench.LoadScenarioWith(name, func(s *scenario.Scenario) error {
		named := slices.ContainsFunc(f.axes, func(axis string) bool { return strings.HasPrefix(axis, "program=") })
		if !named && s.Placement != scenario.PlacementTestbed && (s.Program != "" || s.Axes["program"] != nil) {
			return fmt.Errorf("%s: program: must be given with -L, so that a scenario file cannot run a command", name)
		}
		if f.amend != nil {
			f.amend(s)
		}
		if len(f.hosts) > 0 {
			*s = scenario.OnHosts(*s)
		}

		limit := s.Trial.Recover
		if f.measured != nil {
			if err := onService(s, len(f.measured.Targets)); err != nil {
				return err
			}
		}
		if err := f.onSystems(name, s); err != nil {
			return err
		}

		if s.Placement == scenario.PlacementRemote && !scenario.AddsNodes(*s) && !sizeIsChosen(name, *s) {
			s.Nodes = max(s.Nodes, len(f.hosts))
		}

		if s.Trial.Recover != limit && scenarioSets(name, "trial.recover") {
			f.notes = append(f.notes, fmt.Sprintf("%s: trial.recover is raised from %v to %v; to keep it, set placement: %s",
				s.Name, limit, s.Trial.Recover, s.Placement))
		}

		if err := f.flagAsAxis(cmd, *s); err != nil {
			return err
		}

		f.preferLab(s, netlab.Available)
		features := featuresAsWritten(s)
		if err := f.override(cmd, s); err != nil {
			return err
		}
		if err := f.requireLab(s, netlab.Available); err != nil {
			return err
		}

		shortened, err := f.overrideBudget(cmd, name, s)
		if err != nil {
			return err
		}
		if shortened && !f.lenient {
			features = append(features, applies.Shortened)
		}

		f.equalizeSystems(cmd, name, s)
		return f.combine(cmd, s, features...)
	}, f.axes...)
	if err != nil {
		return s, cmp.Or(systemAsScenario(name), err)
	}

	for _, note := range notes {
		f.notes = append(f.notes, s.Name+": "+note)
	}
	if err := f.options(s).Validate(); err != nil {
		return s, f.withOrigins(cmd, err)
	}

	arms, err := scenario.Arms(s)
	if slices.ContainsFunc(arms, bench.ModelsDelay) {
		f.notes = append(f.notes, s.Name+": "+analysis.ModeledDelayWarning)
	}
	return s, err
}

// sizeIsChosen reports whether a scenario has its own number of nodes.
func sizeIsChosen(name string, s scenario.Scenario) bool {
	return s.Nodes != scenario.Default().Nodes || scenario.HasPlaces(s) || scenarioSets(name, "nodes")
}

// given returns a function that reports whether a flag is to be applied.
func (f *benchFlags) given(cmd *cobra.Command) func(flag string) bool {
	return func(flag string) bool { return cmd.Flags().Changed(flag) && !slices.Contains(f.ignored, flag) }
}

// isLoss reports whether an -L flag sets the axis loss.
func isLoss(flag string) bool { return strings.HasPrefix(flag, "loss=") }

// options returns the options for a scenario, without labels and progress reporting.
func (f *benchFlags) options(s scenario.Scenario) bench.Options {
	return bench.Options{
		Scenario:     s,
		Dir:          cmp.Or(f.resume, outputDir(f.out, s.Name)),
		Resume:       f.resume != "",
		Workload:     f.workload.Label(),
		Hosts:        f.hosts,
		LoadHost:     f.loadHost,
		Insecure:     f.insecure,
		SSH:          f.ssh,
		Kubectl:      f.kubectl,
		Service:      f.measured,
		HostPrograms: f.hostPrograms,
		SystemFiles:  f.system.names,
		Profile:      f.pprof && !slices.Contains(f.ignored, "pprof"),
	}
}

func (f *benchFlags) override(cmd *cobra.Command, s *scenario.Scenario) error {
	given := f.given(cmd)
	var faults []error
	own := maps.Clone(s.Axes)
	if f.noFaults && !slices.Contains(f.ignored, "no-faults") {
		removeFaults(s)
	}

	for _, text := range []struct{ flag, key, value string }{
		{"rate", "rate", f.rate}, {"timeout", "timeout", f.timeout},
		{"schedule", "schedule", f.schedule}, {"conns", "load.conns", f.conns},
	} {
		if !given(text.flag) {
			continue
		}
		delete(s.Axes, text.key)
		if err := s.Set(text.key, text.value); err != nil {
			faults = append(faults, fmt.Errorf("--%s: %w", text.flag, err))
		}
	}

	faults = append(faults, f.overrideWorkload(s, given))
	faults = append(faults, f.overrideTimes(cmd, s)...)
	if given("clients") {
		f.overrideClients(s)
	}
	if given("profile") {
		if err := s.UseProfile(f.profile); err != nil {
			faults = append(faults, fmt.Errorf("--profile: %w", err))
		}
	}
	if given("runs") {
		s.Runs = f.runs
	}
	if given("interleave") {
		s.Interleave = f.interleave
	}
	if given("all-ops") {
		s.AllOps = f.allOps
	}

	if given("max-inflight") {
		delete(s.Axes, "max_inflight")
		s.Load.MaxInflight = f.maxInflight
	}
	if given("seed") {
		s.Seed = f.seed
	}

	if given("trials") {
		for i := range s.Faults {
			s.Faults[i].Trials = f.trials
		}
		if s.Stops != nil {
			s.Stops.Trials = f.trials
		}
	}

	faults = append(faults, f.overrideAxes(s)...)
	return errors.Join(append(f.unused(cmd, s, own), faults...)...)
}

// overrideClients applies --clients. It turns an open loop at a constant rate into a closed one.
func (f *benchFlags) overrideClients(s *scenario.Scenario) {
	switch {
	case s.Exchange != nil:
		s.Exchange.InFlight = f.clients
	case s.Closed != nil:
		s.Closed.Proposers = f.clients
	case s.Capacity != nil:
		s.Capacity.Clients = f.clients
		s.Capacity.ClientsMax = 0
	case !movingRate(s):
		removeFaults(s)
		usual := scenario.Default()
		s.Load.Rate = usual.Load.Rate
		s.Load.Schedule = usual.Load.Schedule
		s.Load.MaxInflight = usual.Load.MaxInflight
		s.Load.LagTolerance = 0
		s.Description = ""
		for _, axis := range []string{"rate", "schedule", "max_inflight"} {
			delete(s.Axes, axis)
		}
		s.Capacity = &scenario.Capacity{Clients: f.clients}
	}
}

// removeFaults applies --no-faults.
func removeFaults(s *scenario.Scenario) {
	if len(s.Faults) == 0 && s.Stops == nil {
		return
	}
	usual := scenario.Default()
	s.Faults = nil
	s.Stops = nil
	s.DiskDelay = usual.DiskDelay
	s.Trial.Settle = usual.Trial.Settle
	s.Trial.Watch = usual.Trial.Watch
	s.Description = "" // the description mentions the faults, and would appear in the report
}

// conflictingAxes returns an error if two -L flags set the same key under different names, such as rtt and link.delay.
func (f *benchFlags) conflictingAxes() error {
	axes := scenariodoc.Axes()
	setBy := map[string]string{}
	for _, flag := range f.axes {
		name, _, _ := strings.Cut(flag, "=")
		key := cmp.Or(scenariodoc.Find(axes, name).Key, strings.TrimPrefix(name, "node."))
		if isLoss(flag) && len(f.system.names) > 0 {
			continue // it may be a variable of the system file
		}
		if earlier, ok := setBy[key]; ok && !strings.HasPrefix(earlier, name+"=") {
			return fmt.Errorf("-L %s conflicts with -L %s: both set %s", earlier, flag, key)
		}
		setBy[key] = flag
	}
	return nil
}

// flagAsAxis returns an error if -L names a flag whose setting has no axis, such as clients.
func (f *benchFlags) flagAsAxis(cmd *cobra.Command, s scenario.Scenario) error {
	for _, axis := range f.axes {
		name, _, _ := strings.Cut(axis, "=")
		flag := cmd.Flags().Lookup(strings.ReplaceAll(name, "_", "-"))
		if _, variable := scenario.Variable(s, name); flag != nil && !variable && scenario.AxisFor(name) == "" {
			return fmt.Errorf("-L %s: %s is not an axis; set it with --%s", axis, name, flag.Name)
		}
	}
	return nil
}

// overrideAxes applies the -L flags, each of which sets an axis: a setting and the values to compare. If a flag removes
// another axis (for example, -L stack removes the transport axis), overrideAxes adds a note for the user.
func (f *benchFlags) overrideAxes(s *scenario.Scenario) (faults []error) {
	varied, removedBy := map[string]string{}, map[string]string{} // axis key to flag text
	for _, profile := range []bool{true, false} {                 // link.profile first: it resets the other link settings
		for _, axis := range f.axes {
			key, values, _ := strings.Cut(axis, "=")
			if (key == "link.profile") != profile {
				continue
			}

			before := maps.Clone(s.Axes)
			if err := s.Axis(axis); err != nil {
				faults = append(faults, fmt.Errorf("-L %s: %w", axis, err))
			} else if strings.Contains(values, ",") {
				varied[key] = axis
			}

			for other := range before {
				if s.Axes[other] == nil && (other != key || varied[key] != "") {
					removedBy[other] = axis
				}
			}
		}
	}

	for _, key := range slices.Sorted(maps.Keys(removedBy)) {
		if s.Axes[key] == nil { // skip an axis that a later flag restored
			f.notes = append(f.notes, fmt.Sprintf("%s: -L %s replaces the axis %s", s.Name, removedBy[key], key))
		}
	}
	return faults
}

// errNoEffect is wrapped by the error about a flag that a scenario would ignore.
var errNoEffect = errors.New("must be left out")

// unused checks for flags that have no effect. It runs after all overrides, because one flag can enable another. Such a
// flag is an error if it would make the benchmark compare identical configurations, if it sets a strict key, or if the
// benchmark measures running servers. Otherwise it only produces a note.
func (f *benchFlags) unused(cmd *cobra.Command, s *scenario.Scenario, own map[string][]string) (faults []error) {
	strict := []string{"rate", "schedule", "timeout", "max_inflight", "trials"}
	check := func(flag, key string) {
		switch why := s.Unused(key); {
		case why == "", own[key] != nil && s.Axes[key] == nil: // a single value removes the scenario's axis
		case key == "trials" && f.noFaults: // package applies has the note
		case len(s.Axes[key]) > 1, !f.lenient && slices.Contains(strict, key),
			s.Placement == scenario.PlacementService && !f.lenient:
			faults = append(faults, fmt.Errorf("%s: %w: %s", flag, errNoEffect, why))
		default:
			f.notes = append(f.notes, fmt.Sprintf("%s: %s has no effect: %s", s.Name, flag, why))
		}
	}

	for _, key := range append(strict, "payload", "keys") {
		if flag := strings.ReplaceAll(key, "_", "-"); f.given(cmd)(flag) {
			check("--"+flag, key)
		}
	}

	if f.given(cmd)("conns") {
		check("--conns", "load.conns")
	}

	for _, axis := range f.axes {
		key, _, _ := strings.Cut(axis, "=")
		check("-L "+axis, key)
	}
	return faults
}

// overrideTimes applies --duration and --warmup to the phases of the scenario.
func (f *benchFlags) overrideTimes(cmd *cobra.Command, s *scenario.Scenario) (faults []error) {
	given := f.given(cmd)
	duration := func(flag, value string, into ...*scenario.Duration) {
		if !given(flag) {
			return
		}
		parsed, ok := quantity.Duration(value)
		if !ok {
			faults = append(faults, fmt.Errorf("--%s %q: must be a duration such as 10s", flag, value))
		}
		for _, d := range into {
			*d = scenario.Duration(parsed)
		}
	}

	if x := s.Exchange; x != nil {
		duration("duration", f.duration, &x.Duration)
		duration("warmup", f.warmup, &x.Warmup)
	} else if s.Closed != nil {
		duration("duration", f.duration, &s.Closed.Duration)
		duration("warmup", f.warmup, &s.Closed.Warmup)
	} else if o := s.Saturation; o != nil {
		duration("duration", f.duration, &o.Hold, &o.ShareHold)
		duration("warmup", f.warmup, &o.Warmup)
	} else if s.Safety != nil {
		duration("duration", f.duration, &s.Safety.Duration)
		duration("warmup", f.warmup, &s.Warmup)
	} else {
		duration("duration", f.duration, &s.Steady)
		duration("warmup", f.warmup, &s.Warmup)
	}

	return faults
}

// parsePairs parses the NAME=VALUE arguments of a repeatable flag.
func parsePairs(flag string, pairs []string) (map[string]string, error) {
	values := map[string]string{}
	for _, pair := range pairs {
		key, value, ok := strings.Cut(pair, "=")
		if !ok || key == "" {
			return nil, fmt.Errorf("%s %q: must be NAME=VALUE", flag, pair)
		}
		values[key] = value
	}
	return values, nil
}
