package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/internal/localcluster"
	"github.com/raftmark/raftmark/internal/settings"
	"github.com/raftmark/raftmark/server"
)

// savedSettings are the settings that cluster up found in the cluster's directory.
type savedSettings struct {
	config server.Config
	file   string // empty for a new cluster
}

// loadSettings puts the saved settings into o, to which the flags of cmd are bound. A saved setting replaces a flag's
// default, but not a flag that was given.
func loadSettings(cmd *cobra.Command, o *cluster.Options) (savedSettings, error) {
	config, file, err := localcluster.ReadSettings(o.Dir)
	if err != nil || file == "" {
		return savedSettings{}, err
	}
	given := map[*pflag.Flag]string{}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if _, list := f.Value.(pflag.SliceValue); !list { // --set is applied later
			given[f] = f.Value.String()
		}
	})
	settings.Pass(&o.Config, config)
	o.Name, o.Config.Cluster = cmp.Or(config.Cluster, o.Name), "" // the nodes get it from o.Name
	saved := savedSettings{settingsOf(*o), file}
	for f, value := range given {
		err = errors.Join(err, f.Value.Set(value))
	}
	return saved, err
}

// settingsOf returns the settings to save for a cluster that is started with o.
func settingsOf(o cluster.Options) server.Config {
	c := o.Config
	c.Cluster = o.Name
	return c
}

// beforeStart writes the settings that stay if the start fails. A start overwrites the nodes' configuration files even
// if it fails, so these cannot serve.
func (s savedSettings) beforeStart(o cluster.Options) error {
	if s.file == "" {
		return localcluster.WriteSettings(o.Dir, settingsOf(o))
	}
	return localcluster.WriteSettings(o.Dir, s.config)
}

// explain adds to an error that the command line was not the only source of settings.
func (s savedSettings) explain(err error) error {
	if s.file == "" {
		return err
	}
	return fmt.Errorf("%w (settings without a flag are from %s)", err, s.file)
}

// printChanges lists the saved settings that the command line replaced.
func (s savedSettings) printChanges(w io.Writer, o cluster.Options) error {
	if s.file == "" {
		return nil
	}
	lines, err := localcluster.SettingChanges(s.config, settingsOf(o))
	if len(lines) > 0 {
		fmt.Fprintln(w, "\nChanged settings, saved for later starts:")
	}
	for _, line := range lines {
		fmt.Fprintln(w, "  "+line)
	}
	return err
}
