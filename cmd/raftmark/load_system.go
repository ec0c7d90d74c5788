package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/system/eviction"
	"github.com/raftmark/raftmark/bench/system/failover"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/redact"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/leader"
)

// loadSystem holds the flags that make raftmark load use the client protocol defined in a system file, which describes
// a third-party system.
type loadSystem struct {
	name string
	vars map[string]string
	cmd  *cobra.Command
	file *systemfile.File
}

func (l *loadSystem) bind(cmd *cobra.Command) {
	l.cmd = cmd
	cmd.Flags().StringVar(&l.name, "system", "",
		"use the driver of a system file, or of "+strings.Join(systemfile.Builtin(), ", "))
	cmd.Flags().StringToStringVar(&l.vars, "set", nil, "with --system: `NAME=VALUE` sets a variable of the file")
	cmd.Flags().Lookup("set").DefValue = "" // otherwise the help shows "(default [])"
}

func (l *loadSystem) check(reach loadcommand.Reach, load loadgen.Options) (err error) {
	if l.name == "" {
		return errors.New("--set needs --system")
	}
	if l.file, err = systemfile.Load(l.name); err != nil {
		return err
	}

	var errs valid.Errors
	for _, flag := range []string{"user", "password-file", "cacert"} {
		errs.Check(!l.cmd.Flags().Changed(flag), "--%s with --system: set the credentials in the file", flag)
	}

	errs.Check(load.Workload.IncrShare == 0, "--system %s: system files do not support incr", l.name)
	errs.Check(load.Workload.CASShare == 0 || l.file.Supports(loadgen.CAS),
		"--system %s: the file has no cas request, which the workload needs", l.name)
	if len(reach.Addrs) > 0 {
		cluster, _, err := l.file.Attach(l.vars, reach.Addrs)
		if err == nil {
			err = cluster.Close()
		}
		errs = append(errs, err)
	}

	return errs.Err()
}

func (l *loadSystem) inspect(ctx context.Context, reach loadcommand.Reach) ([]space.Server, func() error, error) {
	cluster, _, err := l.file.Attach(l.vars, reach.Addrs)
	if err != nil {
		return nil, nil, err
	}
	return cluster.(space.Lister).SpaceServers(ctx), cluster.Close, nil
}

func (l *loadSystem) open(reach loadcommand.Reach) (loadcommand.Target, error) {
	cluster, nodes, err := l.file.Attach(l.vars, reach.Addrs)
	if err != nil {
		return nil, err
	}

	settings := systemSettings{System: l.file.Name, Driver: l.file.Driver(l.vars), Addrs: reach.Addrs}
	settings.SuspectAfter = leader.SuspectAfter
	vars := l.file.Vars()
	maps.Copy(vars, l.vars)
	for _, name := range slices.Sorted(maps.Keys(vars)) {
		settings.Vars = append(settings.Vars, name+"="+redact.New().Value(name, vars[name]))
	}

	verify := func(ctx context.Context) error {
		return product.Verify(ctx, product.Product{Position: l.file.Position}, cluster, nodes, false)
	}
	target := failover.New(nodes, product.Dialer(cluster, reach.Pool), reach.Clock)
	return systemTarget{target, cluster, settings, verify, l.file.HasLeaderQuery(), new(error)}, nil
}

// systemTarget implements loadcommand.Target for a system file.
type systemTarget struct {
	*failover.Target
	cluster  product.Cluster
	settings systemSettings
	verify   func(context.Context) error

	hasLeaderQuery bool
	queryErr       *error // why the first leader query failed, if it did
}

var _ interface {
	loadgen.Batcher
	loadgen.Preparer
	loadcommand.Fallible
	eviction.Lister
} = systemTarget{}

// WaitReady implements loadcommand.Target. Its error lists the system file's variables, because their defaults may not
// match servers that are already running.
func (t systemTarget) WaitReady(ctx context.Context) error {
	err := t.Target.WaitReady(ctx)
	if err == nil {
		err = t.verify(ctx)
	}
	if err == nil && t.hasLeaderQuery {
		*t.queryErr = t.PreferLeader(ctx, t.cluster.State)
	}
	if err == nil || t.Err() != nil || len(t.settings.Vars) == 0 {
		return err
	}
	return fmt.Errorf("%w (with %s; use --set if the servers differ)", err, strings.Join(t.settings.Vars, ", "))
}

// Reentrant implements loadgen.Batcher.
func (systemTarget) Reentrant(outer loadgen.Target) bool {
	_, unwrapped := outer.(systemTarget)
	return unwrapped
}

// InfoServers implements [eviction.Lister].
func (t systemTarget) InfoServers() []eviction.Server { return eviction.ServersOf(t.cluster) }

func (t systemTarget) Leader() string {
	if n, ok := t.Serving(); ok && !t.missesLeader() {
		return n.Address(0)
	}
	return ""
}

// missesLeader reports whether the system has a leader, but no target is known to be it.
func (t systemTarget) missesLeader() bool { return t.hasLeaderQuery && !t.KnowsLeader() }

func (t systemTarget) Settings() any {
	settings := t.settings
	if t.missesLeader() {
		settings.Warning = "no target reports that it leads, so the load may have gone to a follower"
	}
	if err := *t.queryErr; err != nil {
		settings.Warning += ": " + exit.OneLine(err).Error()
	}
	return settings
}

func (t systemTarget) Close() error { return errors.Join(t.Target.Close(), t.cluster.Close()) }

type systemSettings struct {
	System, Driver string
	Addrs          []string
	SuspectAfter   time.Duration
	Vars           []string `json:",omitempty"` // NAME=VALUE
	Warning        string   `json:",omitempty"`
}

func (s systemSettings) String() string {
	text := fmt.Sprintf("system %s, %s driver", s.System, s.Driver)
	if s.Warning != "" {
		text += "; " + s.Warning
	}
	return text
}
