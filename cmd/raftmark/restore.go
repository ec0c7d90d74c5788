package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/cmd/internal/statusline"
	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/server"
)

// restoreFlags are the flags of raftmark restore.
type restoreFlags struct {
	node    nodeFlags
	options server.RestoreOptions
	dir     string
	nodes   int
}

func newRestoreCommand() *cobra.Command {
	var f restoreFlags
	cmd := &cobra.Command{
		Use:   "restore SOURCE",
		Short: "Create a new cluster from a backup or a stopped node's data directory",
		Long: `Create the data directory of one node of a new cluster, or with --dir a whole local cluster. SOURCE is a file
from raftmark ctl backup, or a stopped node's data directory. It is never modified. The target must be missing or empty.
If SOURCE is -, the backup is read from standard input; --dir then keeps a temporary copy in $TMPDIR.

The new cluster has a new ID, so nodes of the old cluster cannot join it. Run the command once per node, with the same
source, --token and --peer list, and otherwise with the settings that raftmark node will get.

From a data directory the whole log is applied, including the entries that the node did not yet know to be committed:
they usually include acknowledged writes.

Exit codes: 0 restored; 1 the source is corrupt, in use or too new, or the restore failed; 2 usage.`,
		Example: `  raftmark restore monday.backup --dry-run
  raftmark restore monday.backup --dir raftmark-cluster
  raftmark restore monday.backup --token first-try --config node-1.yaml`,
		Args: wantArguments(1, 1, "restore needs one backup file or data directory, got %d"),
		RunE: func(cmd *cobra.Command, args []string) error {
			f.options.From = args[0]
			return f.run(cmd)
		},
	}
	flags := cmd.Flags()
	c := &f.node.config
	flags.StringVar(&f.options.Token, "token", "",
		"any text that is new for this restore and the same for all its nodes; required with more than one --peer")
	flags.BoolVar(&f.options.CommittedOnly, "committed-only", false,
		"drop the log entries that the stopped node did not know to be committed; may lose acknowledged writes")
	flags.BoolVar(&f.options.DryRun, "dry-run", false, "verify the source and show its index, but create nothing")
	flags.StringVar(&f.dir, "dir", "", "create all nodes of a local cluster in this directory, for raftmark cluster up")
	flags.IntVarP(&f.nodes, "nodes", "n", 3, "number of nodes, with --dir")
	flags.StringVar(&f.node.configFile, "config", "", "YAML file with the configuration of the new node")
	flags.Uint64Var(&f.node.node, "id", 1, "ID of the new node")
	flags.StringArrayVar(&f.node.peers, "peer", nil, "ID=PEER/CLIENT/ADMIN: a voter of the new cluster (repeatable)")
	flags.StringVar(&c.DataDir, "data-dir", "", "data directory to create (default raftmark-data/node-ID)")
	flags.StringVar(&c.Cluster, "cluster", server.DefaultCluster, "name of the new cluster")
	flags.StringVar(&c.LogStorage, "log-storage", server.StoragePebble, "Raft log storage: pebble or segments")
	loadcommand.SetChoices(flags, "log-storage", server.StoragePebble, server.StorageSegments)
	flags.StringVar(&c.Machine, "state-machine", server.MachinePebble, "state machine: pebble or mem")
	loadcommand.SetChoices(flags, "state-machine", server.MachinePebble, server.MachineMem)
	return cmd
}

func (f *restoreFlags) check(cmd *cobra.Command) error {
	changed := cmd.Flags().Changed
	for _, rule := range []struct {
		flag     string
		excludes []string
	}{
		{"dir", []string{"config", "id", "peer", "data-dir"}},
		{"config", []string{"id", "peer", "data-dir", "cluster", "log-storage", "state-machine"}},
	} {
		for _, other := range rule.excludes {
			if changed(rule.flag) && changed(other) {
				return fmt.Errorf("--%s cannot be combined with --%s", other, rule.flag)
			}
		}
	}

	switch {
	case changed("dir") && f.dir == "":
		return fmt.Errorf("--dir: empty, want a directory such as %s", clusterDirDefault)
	case changed("nodes") && f.dir == "":
		return fmt.Errorf("--nodes: %d, but only --dir creates several nodes at once", f.nodes)
	case f.options.From == "-" && statusline.IsTerminal(cmd.InOrStdin()):
		return errors.New("SOURCE: -, but standard input is a terminal")
	case f.nodes < 1:
		return fmt.Errorf("--nodes: %d, want 1 to %d", f.nodes, cluster.NodesMax)
	}

	return nil
}

func (f *restoreFlags) run(cmd *cobra.Command) error {
	if err := f.check(cmd); err != nil {
		return exit.Usage(err)
	}

	var c server.Config
	var err error
	if f.node.configFile != "" {
		c, err = server.ReadConfig(f.node.configFile)
	} else {
		c, err = f.node.load(cmd)
	}
	if err != nil {
		return exit.Usage(err)
	}

	show, endProgress := showBytes(cmd.ErrOrStderr(), "read")
	f.options.Progress = show
	r, err := f.restore(cmd, c)
	endProgress()
	if err != nil {
		return failedTransfer(cmd, err)
	}

	out := cmd.OutOrStdout()
	printSource(out, r)
	switch {
	case f.options.DryRun:
		fmt.Fprintf(out, "verified up to index %d; nothing was created\n", r.Last.Index)
	case f.dir != "":
		fmt.Fprintf(out, "restored up to index %d into %s: %d nodes of the new cluster %v\nstart them with: %s\n",
			r.Last.Index, f.dir, f.nodes, r.ClusterID, f.upCommand(c))
	default:
		fmt.Fprintf(out, "restored up to index %d into %s: node %d of the new cluster %v\n",
			r.Last.Index, c.DataDir, c.Node, r.ClusterID)
		if len(c.Peers) > 1 {
			fmt.Fprintf(out, "all %d nodes must show this cluster ID; ", len(c.Peers))
		}
		fmt.Fprintln(out, "start raftmark node with the same settings")
	}

	return nil
}

func (f *restoreFlags) restore(cmd *cobra.Command, c server.Config) (r server.Restored, err error) {
	o := f.options
	wholeCluster := f.dir != "" && !f.options.DryRun
	if o.From == "-" {
		var release func(error) error
		if o.From, release, err = inputAsFile(cmd.Context(), cmd.InOrStdin(), wholeCluster); err != nil {
			return r, fmt.Errorf("restore from standard input: %w", err)
		}
		defer func() { err = release(err) }()
	}

	if !wholeCluster {
		return server.Restore(cmd.Context(), c, o)
	}

	return cluster.Restore(cmd.Context(), cluster.Options{
		Dir:    f.dir,
		Nodes:  f.nodes,
		Name:   c.Cluster,
		Config: server.Config{LogStorage: c.LogStorage, Machine: c.Machine},
	}, o)
}

// inputAsFile makes the input stream available under a file path. If reread is set, the path is a temporary copy that
// can be read repeatedly. Otherwise it is a pipe. /dev/stdin is not used, because ctx cannot cancel a read from it, and
// it cannot be opened if standard input is a socket. The release function frees the pipe or copy, and replaces its path
// with "standard input" in the given error.
func inputAsFile(ctx context.Context, in io.Reader, reread bool) (path string, release func(error) error, err error) {
	file, w, err := os.Pipe()
	if err != nil {
		return "", nil, err
	}

	ctx, end := context.WithCancelCause(ctx)
	context.AfterFunc(ctx, func() { _ = w.Close() })
	go func() { _, err := io.Copy(w, in); end(err) }()
	path, remove := fmt.Sprint("/dev/fd/", file.Fd()), func() error { return nil }
	release = func(err error) error {
		end(nil)
		if err != nil && !errors.Is(context.Cause(ctx), context.Canceled) {
			err = errors.Join(err, context.Cause(ctx))
		}
		if err = errors.Join(err, file.Close(), remove()); err == nil {
			return nil
		}
		named := errors.New(strings.ReplaceAll(err.Error(), path, "standard input"))
		if server.IsConfig(err) {
			return server.ConfigError{Err: named}
		}
		return named
	}

	if !reread {
		return path, release, nil
	}

	spool, err := os.CreateTemp("", "raftmark-restore-")
	if err != nil {
		return "", nil, release(err)
	}
	remove = func() error { return os.Remove(spool.Name()) }
	_, err = io.Copy(spool, file)
	if err = cmp.Or(err, spool.Close()); err != nil {
		return "", nil, release(err)
	}

	path = spool.Name()
	return path, release, nil
}

// upCommand returns the command that starts the restored local cluster.
func (f *restoreFlags) upCommand(c server.Config) string {
	words := []string{"raftmark cluster up"}
	for _, flag := range []struct{ name, value, preset string }{
		{"--dir", f.dir, clusterDirDefault}, {"--name", c.Cluster, server.DefaultCluster},
		{"--log-storage", c.LogStorage, server.StoragePebble}, {"--state-machine", c.Machine, server.MachinePebble},
	} {
		if cmp.Or(flag.value, flag.preset) != flag.preset {
			words = append(words, flag.name, flag.value)
		}
	}
	return strings.Join(words, " ")
}

// printSource describes the source, and says whether the entries after its commit index were restored.
func printSource(w io.Writer, r server.Restored) {
	kind := "data directory"
	if !r.Taken.IsZero() {
		kind = "backup of " + r.Taken.Format(time.RFC3339)
	}

	fmt.Fprintf(w, "source: %s, %s, term %d, index %d, %s of state\n",
		kind, sourceText(r.FromCluster, r.FromClusterID, r.FromNode), r.Last.Term, r.Last.Index,
		format.Bytes(float64(r.Bytes)))
	if r.LogEnd > r.Committed {
		fate := "they are included, because they may have been acknowledged (see --committed-only)"
		if r.Last.Index < r.LogEnd {
			fate = "they are dropped, although they may have been acknowledged"
		}
		fmt.Fprintf(w, "the node did not know whether entries %d to %d were committed: %s\n", r.Committed+1, r.LogEnd, fate)
	}

	if r.LogTruncated {
		fmt.Fprintln(w, "warning: the node's disk may have lost the end of its log; another node may have more")
	}
}
