package bench

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/internal/agent"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/inproc"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/scenario/applies"
	"github.com/raftmark/raftmark/internal/redact"
)

// Options configure [Run].
type Options struct {
	// Scenario is the experiment. It must be valid. Run stores its thresholds, and tolerates the errors that they
	// allow. Their outcome is the gate of the summary.
	Scenario Scenario
	// Dir is the result directory, which must be new or empty unless Resume is set. Required.
	Dir string
	// Executable is the program that runs a node when called with the argument "node", as raftmark does. Default: this
	// program, which must then support that argument.
	Executable string
	// Command is the command line that reproduces the experiment, for the manifest. Default: this process's command line.
	Command []string
	// Labels are recorded in the manifest.
	Labels map[string]string
	// Workload names the scenario's operations in the summary and the CI files, such as after the file that defined them.
	// Default: the preset that they equal, if any.
	Workload string
	// Report, if not nil, receives a progress update once per second and for each message. Calls are never concurrent.
	Report func(Update)
	// Dashboard, if not nil, displays the operations, nodes and faults of each run. The arms then get whole runs.
	Dashboard experiment.Dashboard
	// Systems are additional systems to measure with [scenario.PlacementInproc].
	Systems []Candidate
	// SystemFiles are the paths of system files, or the names of built-in ones. With [scenario.PlacementTestbed], each arm
	// uses the file whose name matches its Scenario.System. With Service, a single file describes the running servers.
	// This program must implement raftmark's hidden subcommands "keep", "disk" and "wire".
	SystemFiles []string
	// Hosts run the nodes with [scenario.PlacementRemote] or [scenario.PlacementTestbed]. Each is an SSH destination,
	// ssh://USER@HOST:PORT, pod/NAME or "local". The optional suffix =ADDRESS sets the address at which other hosts reach
	// the host. The optional suffix :/DIR or :~/DIR sets its data directory.
	Hosts []string
	// HostPrograms are builds of Executable for hosts with a different OS or architecture, one per platform. By default,
	// such a host runs its installed raftmark, which must have the same version.
	HostPrograms []string
	// LoadHost is the host that runs the load generator and coordinates the experiment, in the same format as Hosts.
	// Default: this host.
	LoadHost string
	// Insecure lets the user's secrets reach Hosts in plaintext, and unprotected ports listen on their public addresses.
	// The ports of a system file count as unprotected, and so do raftmark's own without an encrypted transport and
	// Scenario.ClientTLS. Default: false.
	Insecure bool
	// Service is the cluster to measure with [scenario.PlacementService].
	Service *Service
	// SSH and Kubectl replace the ssh and kubectl commands, as in "ssh -F config".
	SSH, Kubectl string
	// CalibrateEach is the duration of each calibration step. Default 800 ms, or down to 200 ms with a short budget.
	CalibrateEach time.Duration
	// Calibration is that of a recent experiment with local nodes, on the same host and disk. If it is set, only the
	// transports that it lacks are calibrated.
	Calibration *result.Calibration
	// Again is the maximum number of runs to discard and repeat because of host interference: other busy processes, a host
	// pause, a clock step, or a lagging network emulator. The summary lists each discarded run with its measurements.
	// Paired rounds are repeated only if the interference broke them, and a round in slices counts once. Default 0. A
	// scenario with a budget repeats runs within that budget instead.
	Again int
	// Profile stores a CPU profile of each node process for each steady phase, as cpu-*.pprof in the result.
	Profile bool
	// Resume adds rounds to the result in Dir, and replaces its files at the end. Scenario must be the one that
	// [Resumable] returns, with its Budget raised by the time to add.
	Resume bool

	// earlier is set while a resumed experiment runs in its working directory.
	earlier *earlier

	// provisionalEvery replaces provisionalInterval in tests.
	provisionalEvery time.Duration

	// reach and clientsOn are set only on a load host. reach holds the options for connecting to the nodes' hosts, and
	// clientsOn is the name of the load host.
	reach     *agent.Options
	clientsOn string
}

// Update reports the progress of an experiment, once per second.
type Update = experiment.Update

// Types that a program uses to add its own system under test; see Options.Systems.
type (
	System        = inproc.System
	SystemOptions = inproc.SystemOptions
	Candidate     = inproc.Candidate
)

// WithDefaults returns a copy with every zero field at its default.
func (o Options) WithDefaults() (Options, error) {
	if o.Executable == "" {
		own, err := program.Own()
		if err != nil {
			return o, fmt.Errorf("Executable: %w", err)
		}
		o.Executable = own
	}

	if o.Command == nil {
		o.Command = ownCommand()
	}

	o = o.placed()
	each := scenario.CalibrateEach
	if o.Scenario.Budget > 0 { // the calibration is paid from the budget
		each = min(each, max(time.Duration(o.Scenario.Budget)/400, each/4))
	}
	o.CalibrateEach = cmp.Or(o.CalibrateEach, each)
	return o, nil
}

// placed returns a copy whose scenario knows whether the nodes of its system files run on remote hosts.
func (o Options) placed() Options {
	if len(o.Hosts) > 0 && o.Scenario.Placement == scenario.PlacementTestbed {
		o.Scenario = scenario.OnHosts(o.Scenario)
	}
	return o
}

// ownCommand returns this process's command line, without the host-specific directory of the executable.
func ownCommand() []string { return slices.Concat([]string{filepath.Base(os.Args[0])}, os.Args[1:]) }

// redactor returns a redactor for the secrets of the experiment.
func (o Options) redactor() redact.Redactor {
	return cmp.Or(o.Service, &Service{}).Redactor().WithCommands(o.Command...).WithCommands(o.SSH, o.Kubectl)
}

// redacted returns a copy of o with secrets removed from the command line, the description and the labels.
func (o Options) redacted(r redact.Redactor) Options {
	o.Command = r.Args(o.Command)
	o.Scenario.Description = r.Text(o.Scenario.Description)
	o.Labels = r.Pairs(o.Labels)
	return o
}

// Validate returns all validation errors. Call WithDefaults first.
func (o Options) Validate() error {
	o = o.placed()

	var faults []error
	if o.Dir == "" {
		faults = append(faults, &scenario.FieldError{Field: "Dir", Value: `""`, Bound: "the result directory"})
	}

	flags := applies.Present(map[string]bool{
		"--pprof":        o.Profile,
		"--hosts":        len(o.Hosts) > 0,
		"--load-host":    o.LoadHost != "",
		"--host-program": len(o.HostPrograms) > 0,
	})
	_, err := gate.ParseThresholds(o.Scenario.Thresholds)
	faults = append(faults, err, applies.Check(flags, scenario.Features(o.Scenario)...))

	err = errors.Join(append(faults, o.validateHosts(), o.validateService(), o.Scenario.Validate(o.systemNames()...))...)
	var systems descriptions
	if err == nil {
		systems, err = o.loadSystems()
	}
	if err == nil {
		err = o.validateSafety(systems)
	}
	if err == nil {
		_, err = programsOf(o.Scenario)
	}
	return err
}

// systemNames returns the names of the systems in o.Systems.
func (o Options) systemNames() []string {
	var names []string
	for _, c := range o.Systems {
		names = append(names, c.Name)
	}
	return names
}

// Outcome is the result of an experiment.
type Outcome struct {
	Dir         string
	Summary     result.Summary
	Interrupted bool
	// DataDir holds the nodes' data directories if they were kept after a failure. Otherwise it is empty.
	DataDir string
	// HostData lists the data directories kept on remote hosts, each as HOST:DIR.
	HostData []string
	// Down lists the servers of a Service that were unreachable at the end, as in "node 2 (10.0.0.2:6379)".
	Down []string
	// Noisy is true if the result is invalid only because of noise, such as send lag in the load generator.
	Noisy bool
}
