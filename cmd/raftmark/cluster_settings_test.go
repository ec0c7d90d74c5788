package main

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/localcluster"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage/faultfs"
	linkfaults "github.com/raftmark/raftmark/transport/faults"
)

// A cluster restarts with its saved settings. A flag permanently replaces a saved setting, but only if the nodes start
// successfully with the new value.
func TestClusterRemembersItsSettings(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := t.TempDir()
	run := func(want int, substr, args string) string {
		t.Helper()
		return runAsProcess(t, dir, want, strings.Split(substr, "|"), strings.Fields(args)...)
	}
	readNodeConfig := func() server.Config {
		t.Helper()
		c, err := server.ReadConfig(filepath.Join(dir, clusterDirDefault, "node-1", "node.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		return c
	}

	need.Cluster(t) // before the cleanup, so that the cluster stops first
	t.Cleanup(func() { run(0, "", "cluster down") })
	run(0, "over tls", "cluster up --detach -n 1 --name blue --transport tls --log-storage segments --heartbeat 20ms "+
		"--enable-faults --disk-reserve off --set client.keys_max=77 --set raft.no_pre_vote=true --set wal_prime_bytes=-1 "+
		"--reads lease --lease 50ms")
	run(0, "OK", "ctl set greeting hello")
	run(0, "stopped", "cluster down")

	// Simulate a cluster created by an earlier release, which saved the settings only in the nodes' configuration files.
	// The failed starts below overwrite those files, but must not lose the settings.
	if err := os.Remove(filepath.Join(dir, clusterDirDefault, localcluster.SettingsFile)); err != nil {
		t.Fatal(err)
	}

	run(2, "has a durable raft log", "cluster up --detach --log-storage mem")
	run(2, "unless reads is lease", "cluster up --detach --reads index --lease 50ms")
	run(1, "convert-log", "cluster up --detach --log-storage pebble --heartbeat 30ms")
	if out := run(0, "over tls", "cluster up --detach"); strings.Contains(out, "Changed") {
		t.Errorf("no flag was given, but the output reports changed settings:\n%s", out)
	}
	if c := readNodeConfig(); c.Cluster != "blue" || c.LogStorage != server.StorageSegments ||
		c.Heartbeat != 20*time.Millisecond ||
		!c.EnableFaults || c.DiskReserve == 0 || c.Client.KeysMax != 77 || !c.Raft.NoPreVote {
		t.Errorf("got configuration %+v, want the settings that the cluster was first started with", c)
	}

	run(0, "stopped", "cluster down")

	run(0, "converted", "convert-log --to pebble "+filepath.Join(clusterDirDefault, "node-1", "data"))
	run(0, "transport: tcp (was tls)|raft.no_pre_vote: default (was true)|lease: default (was 50ms)",
		"cluster up --detach --transport tcp --reads index --log-storage pebble "+
			"--enable-faults=false --disk-reserve 1MiB --set raft.no_pre_vote=false")
	run(0, "stopped", "cluster down")
	run(0, "over tcp", "cluster up --detach")
	if c := readNodeConfig(); c.EnableFaults || c.Raft.NoPreVote || c.DiskReserve != 1<<20 || c.Client.KeysMax != 77 {
		t.Errorf("got configuration %+v, want new values for the changed settings and old values for all others", c)
	}
	run(0, "hello", "ctl get greeting")
}

// The saved settings are written back before a start, and must then hold no value of a flag: the start may fail.
func TestSavedSettingsExcludeTheFlags(t *testing.T) {
	o := cluster.Options{Dir: t.TempDir()}
	if err := os.MkdirAll(filepath.Join(o.Dir, "node-1", "data"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := localcluster.WriteSettings(o.Dir, server.Config{Transport: server.TransportTLS}); err != nil {
		t.Fatal(err)
	}
	cmd := &cobra.Command{}
	addFaultsFlag(cmd, &o.Config.EnableFaults)
	if err := cmd.ParseFlags([]string{"--enable-faults"}); err != nil {
		t.Fatal(err)
	}

	saved, err := loadSettings(cmd, &o)
	if err != nil || saved.config.EnableFaults || saved.config.Heartbeat != server.DefaultHeartbeat {
		t.Errorf("got saved settings %+v and error %v, want the default heartbeat and no fault injection", saved, err)
	}
	if !o.Config.EnableFaults || o.Config.Transport != server.TransportTLS {
		t.Errorf("got configuration %+v, want the saved transport and the flag's fault injection", o.Config)
	}
}

func TestInMemoryClusterRejectsDurableLogStorage(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := t.TempDir()
	need.Cluster(t) // before the cleanup, so that the cluster stops first
	t.Cleanup(func() { runAsProcess(t, dir, 0, nil, "cluster", "down") })
	for range 2 {
		runAsProcess(t, dir, 0, nil, "cluster", "up", "--detach", "-n", "1", "--log-storage", "mem")
		runAsProcess(t, dir, 0, nil, "cluster", "down")
		runAsProcess(t, dir, 2, []string{"created with mem"}, "cluster", "up", "--detach", "--log-storage", "pebble")
	}
}

// dropInapplicable removes the saved settings that the new transport or fault settings do not support.
func TestInapplicableSettingsAreDropped(t *testing.T) {
	type config = server.Config
	allLanesRule := linkfaults.Rule{Direction: linkfaults.Out, Action: linkfaults.Drop, Probability: 0.5}
	oneLaneRule := allLanesRule
	oneLaneRule.Lane = "append"
	rules := []linkfaults.Rule{oneLaneRule, allLanesRule}
	for _, c := range []struct{ input, want config }{
		{config{Transport: "tcp", AppendStreams: 4, HeartbeatDatagrams: true}, config{Transport: "tcp"}},
		{config{Transport: "tls", Congestion: "reno"}, config{Transport: "tls", Congestion: "reno"}},
		{config{Transport: "quic", Congestion: "reno", AppendStreams: 4}, config{Transport: "quic", AppendStreams: 4}},
		{config{DiskFaults: make([]faultfs.Rule, 1), LinkFaults: rules}, config{}},
		{
			config{Transport: "quic", EnableFaults: true, LinkFaults: rules},
			config{Transport: "quic", EnableFaults: true, LinkFaults: rules[1:]},
		},
	} {
		dropInapplicable(&c.input, config{})
		if !reflect.DeepEqual(c.input, c.want) {
			t.Errorf("got %+v, want %+v", c.input, c.want)
		}
	}
}
