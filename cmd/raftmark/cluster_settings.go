package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/localcluster"
	"github.com/raftmark/raftmark/server"
	linkfaults "github.com/raftmark/raftmark/transport/faults"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// savedSettings are the settings that raftmark cluster up found in the cluster's directory.
type savedSettings struct {
	config server.Config
	file   string // empty for a new cluster
}

// resolveSettings merges the saved settings, the flags and the --set values into o.
func resolveSettings(cmd *cobra.Command, set setFlag, o *cluster.Options) (savedSettings, error) {
	given := o.Config
	if err := set.apply(cmd, &given); err != nil {
		return savedSettings{}, err
	}
	saved, err := loadSettings(cmd, o)
	if err == nil {
		err = set.apply(cmd, &o.Config)
	}
	if err == nil {
		err = makeSecretPathsAbsolute(&o.Config)
	}
	if err != nil || saved.file == "" {
		return saved, err
	}
	dropInapplicable(&o.Config, given)
	return saved, localcluster.CheckLogStorage(o.Dir, saved.config.LogStorage, o.Config.LogStorage)
}

// dropInapplicable removes the saved settings that do not apply to the transport, read mode or fault injection setting
// of c. Settings given on the command line are kept, so that validation rejects them.
func dropInapplicable(c *server.Config, given server.Config) {
	if c.Reads != server.ReadsLease {
		c.Lease = given.Lease
	}

	kind := transportkind.Named(cmp.Or(c.Transport, server.TransportTCP))
	givenTuning := transportkind.Settings(&given.Tuning)
	for i, setting := range transportkind.Settings(&c.Tuning) {
		if !kind.Supports(setting) {
			setting.Value.Set(givenTuning[i].Value)
		}
	}

	level := linkfaults.ConnectionLevel
	if kind.Network == transportkind.OverUDP {
		level = linkfaults.DatagramLevel
	}

	if !c.EnableFaults {
		c.DiskFaults = given.DiskFaults
		c.LinkFaults = given.LinkFaults
	}
	if len(given.LinkFaults) == 0 {
		c.LinkFaults = slices.DeleteFunc(slices.Clone(c.LinkFaults), func(r linkfaults.Rule) bool {
			return linkfaults.Validate(level, []linkfaults.Rule{r}) != nil
		})
	}
}

// loadSettings copies the saved settings into o, to which the flags of cmd are bound. Saved settings override flag
// defaults, and explicit flags override saved settings.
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

	o.Config = withFlagDefaults(config)
	o.Name, o.Config.Cluster = cmp.Or(config.Cluster, o.Name), "" // the nodes take the cluster name from o.Name
	saved := savedSettings{settingsOf(*o), file}
	for f, value := range given {
		err = errors.Join(err, f.Value.Set(value))
	}
	return saved, err
}

// withFlagDefaults gives the settings that c omits the defaults of their flags, so that a flag with its default value
// does not count as a change.
func withFlagDefaults(c server.Config) server.Config {
	c.Transport = cmp.Or(c.Transport, server.TransportTCP)
	c.LogStorage = cmp.Or(c.LogStorage, server.StoragePebble)
	c.Reads = cmp.Or(c.Reads, server.ReadsIndex)
	c.Heartbeat = cmp.Or(c.Heartbeat, server.DefaultHeartbeat)
	c.ElectionMin = cmp.Or(c.ElectionMin, server.DefaultElectionMin)
	c.DiskStallMax = cmp.Or(c.DiskStallMax, server.DefaultDiskStallMax)
	return c
}

// withPageFaults enables fault injection if the live page is served. Unlike --enable-faults, that is not saved for
// later starts.
func withPageFaults(o cluster.Options, page bool) cluster.Options {
	o.Config.EnableFaults = o.Config.EnableFaults || page
	return o
}

// settingsOf returns the settings to save for a cluster that is started with o.
func settingsOf(o cluster.Options) server.Config {
	c := o.Config
	c.Cluster = o.Name
	return c
}

// beforeStart saves the settings to use next time if this start fails. The nodes' configuration files cannot serve that
// purpose, because even a failed start overwrites them.
func (s savedSettings) beforeStart(o cluster.Options) error {
	if s.file == "" {
		return localcluster.WriteSettings(o.Dir, settingsOf(o))
	}
	return localcluster.WriteSettings(o.Dir, s.config)
}

// explain adds a note to err that some settings came from the saved file.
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
