package bench

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/agent"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/program"
	"github.com/raftmark/raftmark/internal/redact"
)

// Options say what to run and where to keep it.
type Options struct {
	// Scenario is the experiment; it must be valid.
	Scenario Scenario
	// Dir is the result directory: new, or empty. Required.
	Dir string
	// Executable is the program that is started as a node, with "node" as its first argument: raftmark can be. Default:
	// this one, which then has to.
	Executable string
	// Command is noted in the manifest: how to repeat the experiment. Default: that of this process.
	Command []string
	// Labels are noted in the manifest.
	Labels map[string]string
	// Report takes an update once a second and at each note; one call at a time. Nil: nobody is told.
	Report func(Update)
	// Systems can be measured beside ours and the floor, with placement inproc.
	Systems []Candidate
	// Hosts are those that nodes stand on, with [PlacementRemote] only. Each is what ssh takes for a host, or
	// ssh://USER@HOST:PORT, or pod/NAME for kubectl, or "local"; =ADDRESS may follow, where the other hosts reach it, and
	// :/DIR or :~/DIR, which takes its data.
	Hosts []string
	// HostPrograms are builds of Executable for hosts of another OS or architecture, one per platform. Default: such a
	// host runs its own raftmark, which must have the same version.
	HostPrograms []string
	// LoadHost is the host of the clients, named as one of Hosts; the whole experiment runs there. Default: this machine.
	LoadHost string
	// Service is what is measured with [PlacementService], and only then.
	Service *Service
	// Servers are what is measured with [PlacementService] in the place of Service: those of a program's own.
	Servers Servers
	// SSH and Kubectl are commands in the place of ssh and kubectl, as in "ssh -F config".
	SSH, Kubectl string
	// CalibrateEach is the time for each of the calibrations. Default 800 ms.
	CalibrateEach time.Duration
	// Again is how many runs on clusters may be thrown away and made once more, when the machine kept the load generator
	// or the network lab from being on time. The summary names each. Default: none, and such a result is invalid.
	Again int

	// evenly gives the nodes the priority of this process: tests look at what they do, beside other tests, and need no
	// punctual generator.
	evenly bool

	// reach, when it is not nil, is how a load host reaches the hosts, and clientsOn what it is called.
	reach     *agent.Options
	clientsOn string
}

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
	o.CalibrateEach = cmp.Or(o.CalibrateEach, scenario.CalibrateEach)
	return o, nil
}

// ownCommand returns how this process was called, without the folder of its program: that is of this machine.
func ownCommand() []string { return slices.Concat([]string{filepath.Base(os.Args[0])}, os.Args[1:]) }

// redactor knows the secrets of the experiment.
func (o Options) redactor() redact.Redactor {
	return cmp.Or(o.Service, &Service{}).Redactor().WithCommands(o.Command...).WithCommands(o.SSH, o.Kubectl)
}

// redacted returns a copy without secrets in the text that is only recorded.
func (o Options) redacted(r redact.Redactor) Options {
	o.Command, o.Scenario.Description, o.Labels = r.Args(o.Command), r.Text(o.Scenario.Description), maps.Clone(o.Labels)
	for key, value := range o.Labels {
		o.Labels[key] = r.Text(value)
	}
	return o
}

// Validate returns all faults of options that have their defaults.
func (o Options) Validate() error {
	var faults []error
	if o.Dir == "" {
		faults = append(faults, &scenario.FieldError{Field: "Dir", Value: `""`, Bound: "the result directory"})
	}
	return errors.Join(append(faults, o.validateHosts(), o.validateService(), o.Scenario.Validate(o.others()...))...)
}

// others returns the names of the systems that were given.
func (o Options) others() []string {
	var names []string
	for _, c := range o.Systems {
		names = append(names, c.Name)
	}
	return names
}

// Outcome is what an experiment left behind.
type Outcome struct {
	Dir         string
	Summary     result.Summary
	Interrupted bool
	// DataDir holds the nodes' data folders, kept because something went wrong; "" when they were removed.
	DataDir string
	// HostData is where the hosts keep theirs then, each HOST:FOLDER.
	HostData []string
	// Down names the servers of a Service that did not answer at the end, as in "node 2 (10.0.0.2:6379)".
	Down []string
	// Noisy reports that the result is invalid only because of noise, such as a load generator that was late.
	Noisy bool
}
