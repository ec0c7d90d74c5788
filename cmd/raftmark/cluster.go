package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/localcluster"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
)

const (
	clusterDirDefault = "raftmark-cluster"
	// clusterPoll is the interval at which the nodes are polled.
	clusterPoll = 200 * time.Millisecond
	// clusterRestartDelay is the delay before an exited node is restarted. It gives the user time to observe the failover.
	clusterRestartDelay = 3 * time.Second
	// clusterReadyTimeout is how long a start may take. It is long because a busy host or a slow disk delays the nodes.
	clusterReadyTimeout = 2 * time.Minute
	// clusterDownTimeout is how long raftmark cluster down waits for the cluster to stop.
	clusterDownTimeout = 30 * time.Second
)

func newClusterCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "cluster",
		Short: "Run a local cluster for development and experiments",
		Args:  noArguments,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}

	var dir string
	cmd.PersistentFlags().StringVar(&dir, "dir", clusterDirDefault, "directory of the cluster")
	cmd.AddCommand(newClusterUpCommand(&dir), newClusterAddCommand(&dir), newClusterRemoveCommand(&dir), &cobra.Command{
		Use:   "status",
		Short: "Show the nodes of the local cluster",
		Args:  noArguments,
		RunE:  func(cmd *cobra.Command, _ []string) error { return clusterStatus(cmd, dir) },
	}, &cobra.Command{
		Use:   "down",
		Short: "Stop the local cluster, keeping its data",
		Args:  noArguments,
		RunE:  func(cmd *cobra.Command, _ []string) error { return clusterDown(cmd, dir) },
	})

	return cmd
}

func newClusterUpCommand(dir *string) *cobra.Command {
	var o cluster.Options
	var set setFlag
	var detach, page bool
	cmd := &cobra.Command{
		Use:   "up",
		Short: "Start a local cluster with one process per node",
		Long: `Start a local cluster with one process per node, and supervise it until it is interrupted. A node that exits or
is killed is restarted after a few seconds.

The data stays in --dir. The next start resumes every member that has data there, including nodes that were added
later. A member whose data was deleted is reported and not started. --nodes must match the initial size of the
cluster: use cluster add and cluster remove to resize it.

The settings are saved in the directory's settings.yaml, and apply to later starts. A flag or --set that differs from a
saved setting replaces it once the cluster is up. If the nodes refuse the change, as they do another name or a log
storage that convert-log has not prepared, the saved settings stay. A change between --log-storage mem and a durable log
is refused. A saved setting is dropped if it does not apply to the new transport or mode.`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			o.Dir = *dir
			o.ReadyTimeout = clusterReadyTimeout
			if !cmd.Flags().Changed("nodes") {
				o.Nodes = 0 // selects 3, or the size of the existing cluster
			} else if o.Nodes < 1 {
				return exit.Usage(fmt.Errorf("nodes: %d, want 1 to %d", o.Nodes, cluster.NodesMax))
			}
			if page && detach {
				return exit.Usage(errors.New("--live: cannot be used with --detach"))
			}

			saved, err := resolveSettings(cmd, set, &o)
			if err != nil {
				return exit.Usage(err)
			}
			if err := withPageFaults(o, page).WithDefaults().Validate(); err != nil {
				return exit.Usage(saved.explain(err))
			}
			if err := localcluster.Prepare(o.Dir); errors.Is(err, outdir.ErrForeign) {
				return exit.Usage(err)
			} else if err != nil {
				return err
			}

			if !detach {
				return clusterUp(cmd, o, saved, page)
			}
			if err := clusterDetach(cmd, o.Dir); err != nil {
				return err
			}
			return saved.printChanges(cmd.OutOrStdout(), o)
		},
	}
	flags := cmd.Flags()
	c := &o.Config
	flags.IntVarP(&o.Nodes, "nodes", "n", 3, "number of nodes")
	flags.StringVar(&o.Name, "name", server.DefaultCluster, "name of the cluster")
	addTransportFlag(cmd, &c.Transport)
	addStorageFlags(cmd, &c.LogStorage, &c.Machine)
	flags.BoolVar(&detach, "detach", false, "run in the background; return when the cluster is up")
	flags.BoolVar(&page, "live", false, "serve a page that shows the cluster under load, with controls to inject faults")
	addTimeFlags(cmd, &c.Heartbeat, &c.ElectionMin, &c.ElectionMax)
	addStallFlag(cmd, &c.DiskStallMax)
	addSpaceFlags(cmd, &c.DiskReserve, &c.LogBytesMax)
	addReadFlags(cmd, &c.Reads, &c.Lease)
	addFaultsFlag(cmd, &c.EnableFaults)
	addPortSecurityFlags(cmd, c)
	set.bind(cmd)
	return cmd
}

// clusterUp runs the cluster until the command's context is done. If page is set, it also serves the live dashboard.
func clusterUp(cmd *cobra.Command, o cluster.Options, saved savedSettings, page bool) error {
	interrupt.OutlivePipes()
	release, ok, err := localcluster.Lock(o.Dir)
	if err != nil {
		return err
	}
	if !ok {
		return fmt.Errorf("a cluster is already running in %s; see raftmark cluster status", o.Dir)
	}
	defer release()

	// The lock would make the state file of a crashed supervisor look current, and cluster down would signal its PID.
	stateFile := filepath.Join(o.Dir, localcluster.StateFile)
	if err := os.Remove(stateFile); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}

	if err := saved.beforeStart(o); err != nil {
		return err
	}

	c, err := cluster.Start(cmd.Context(), withPageFaults(o, page))
	if server.IsConfig(err) {
		return exit.Usage(saved.explain(err))
	}

	if cmd.Context().Err() != nil {
		return exit.Error{Code: exit.Interrupted, Err: errors.New("interrupted")}
	}
	if err != nil {
		return saved.explain(err)
	}
	if err := localcluster.WriteSettings(o.Dir, settingsOf(o)); err != nil {
		return errors.Join(err, c.Close())
	}

	state := localcluster.StateOf(c, leaderAmong(cmd.Context(), c), o.Config.Transport)
	if state.Missing, err = c.Missing(cmd.Context()); err != nil {
		return errors.Join(err, c.Close())
	}

	stop, err := localcluster.Keep(c, o.Dir, state)
	if err != nil {
		return errors.Join(err, c.Close())
	}
	defer func() { _ = os.Remove(stateFile) }()

	printClusterHelp(cmd.OutOrStdout(), state, o.Dir)
	if err := saved.printChanges(cmd.OutOrStdout(), o); err != nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "raftmark: list the changed settings: %v\n", err)
	}

	stopPage := func() error { return nil }
	if page {
		if stopPage, err = startClusterPage(cmd.OutOrStdout(), c, o.Dir); err != nil {
			stop()
			return errors.Join(err, c.Close())
		}
	}

	fmt.Fprintln(cmd.OutOrStdout(), "\nCtrl-C stops it.")
	superviseNodes(cmd.Context(), cmd.ErrOrStderr(), c)
	err = stopPage()
	stop()
	return errors.Join(err, c.Close())
}

// superviseNodes restarts nodes that have exited, until ctx is done.
func superviseNodes(ctx context.Context, w io.Writer, c *cluster.Cluster) {
	due, lost := map[*cluster.Node]time.Time{}, map[*cluster.Node]bool{}
	tick := time.NewTicker(clusterPoll)
	defer tick.Stop()

	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}

		for _, n := range c.Nodes() {
			at, waits := due[n]
			switch {
			case n.Running() || n.Failure() == nil: // running, or not started yet
			case lostItsLog(n):
				if !lost[n] {
					fmt.Fprintf(w, "raftmark: node %d is not restarted while %s is missing: put it back, or replace the node\n",
						n.ID(), storage.LogDir(n.DataDir()))
				}
				lost[n] = true
			case !waits:
				fmt.Fprintf(w, "raftmark: node %d exited: %v; restarting it in %v\n", n.ID(), n.Failure(), clusterRestartDelay)
				due[n] = time.Now().Add(clusterRestartDelay)
			case time.Now().After(at):
				delete(due, n)
				delete(lost, n)
				if err := n.Restart(ctx); err != nil && ctx.Err() == nil {
					fmt.Fprintf(w, "raftmark: %v\n", err)
				}
			}
		}
	}
}

// lostItsLog reports whether the node's durable log is gone. If all nodes restarted without theirs, they would form an
// empty cluster.
func lostItsLog(n *cluster.Node) bool {
	_, err := os.Stat(storage.LogDir(n.DataDir()))
	return errors.Is(err, os.ErrNotExist) && n.Config().LogStorage != server.StorageMem
}

// printClusterHelp prints the nodes' addresses and example commands.
func printClusterHelp(w io.Writer, s localcluster.State, dir string) {
	scheme := s.Security.AdminScheme()
	fmt.Fprintf(w, "%d nodes over %s, data in %s\n\n", len(s.Nodes), s.Transport, dir)
	for _, n := range s.Nodes {
		fmt.Fprintf(w, "  node %d  redis %s  admin %s://%s\n", n.ID, n.Client, scheme, n.Admin)
	}

	for _, id := range s.Missing {
		fmt.Fprintf(w, "  node %d  not started, because its data is missing: remove it and add a new node\n", id)
	}
	first := s.Nodes[0]
	suffix := ""
	admin := ""
	if dir != clusterDirDefault {
		suffix = " --dir " + dir
		admin = " --admin " + first.Admin
	}

	fmt.Fprintf(w, `
Talk to it:
  raftmark ctl set greeting hello%s
  raftmark ctl get greeting%s
  redis-cli -c -p %s set greeting hello
  redis-benchmark -p %s -t set,get -P 16 -c 32 -n 100000 -q     (node %d, the leader)
  curl %s://%s/status        (and /metrics, /readyz, /debug/pprof)
  raftmark cluster status%s
  raftmark cluster add%s
  raftmark ctl members --admin %s
  raftmark cluster down%s
`, admin, admin, portOf(first), portOf(s.Node(s.Leader)), s.Leader, scheme, first.Admin,
		suffix, suffix, first.Admin, suffix)
	printCredentialHelp(w, s.Security)
}

func portOf(n localcluster.Node) string {
	_, port, _ := net.SplitHostPort(n.Client) // a listen address is always valid
	return port
}

// clusterDetach starts a process that runs the cluster, and returns when the cluster is up.
func clusterDetach(cmd *cobra.Command, dir string) error {
	if _, running, err := localcluster.Running(dir); err != nil || running {
		if running {
			err = fmt.Errorf("a cluster is already running in %s; see raftmark cluster status", dir)
		}
		return err
	}

	self, err := program.Path()
	if err != nil {
		return err
	}

	output, err := os.Create(filepath.Join(dir, localcluster.LogFile))
	if err != nil {
		return err
	}
	defer func() { _ = output.Close() }()

	child := program.Pin(exec.Command(self, attached(os.Args[1:])...))
	child.Stdout = output
	child.Stderr = output
	child.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := child.Start(); err != nil {
		return fmt.Errorf("start in the background: %w", err)
	}

	ended := make(chan error, 1)
	go func() { ended <- child.Wait() }()
	return awaitDetached(cmd, dir, child, ended)
}

// attached returns args with detaching turned off. It adds --detach=false instead of removing the flag, because the
// flag has many spellings and the last one wins.
func attached(args []string) []string {
	flags := slices.Index(args, "--")
	if flags < 0 {
		flags = len(args)
	}
	return slices.Insert(slices.Clone(args), flags, "--detach=false")
}

// awaitDetached waits until the child writes its state file or exits. An interrupt terminates the child.
func awaitDetached(cmd *cobra.Command, dir string, child *exec.Cmd, ended <-chan error) error {
	tick := time.NewTicker(clusterPoll)
	defer tick.Stop()

	for {
		select {
		case <-ended:
			text, _ := os.ReadFile(filepath.Join(dir, localcluster.LogFile)) // on error, only the exit code is reported
			fmt.Fprint(cmd.ErrOrStderr(), string(text))
			return exit.Error{Code: exit.Code(max(1, child.ProcessState.ExitCode()))}
		case <-cmd.Context().Done():
			_ = child.Process.Signal(syscall.SIGTERM) // fails only if the child has exited
			<-ended
			return exit.Error{Code: exit.Interrupted, Err: errors.New("interrupted")}
		case <-tick.C:
		}

		if s, ok, err := localcluster.Read(dir); err == nil && ok && s.PID == child.Process.Pid {
			printClusterHelp(cmd.OutOrStdout(), s, dir)
			return nil
		}
	}
}

func clusterStatus(cmd *cobra.Command, dir string) error {
	s, running, err := localcluster.Running(dir)
	if err != nil {
		return err
	}
	if !running {
		return fmt.Errorf("no cluster is running in %s", dir)
	}

	ports, err := new(adminLogin).resolveLocal(s)
	if err != nil {
		return err
	}

	answers := askAll(cmd.Context(), ports.addresses, ports.credentials, askTimeout)
	for i := range answers {
		answers[i].known = s.Nodes[i]
	}
	return printStatus(cmd.OutOrStdout(), answers)
}

// clusterDown stops the cluster's supervisor process, which stops the nodes.
func clusterDown(cmd *cobra.Command, dir string) error {
	s, running, err := localcluster.Running(dir)
	if err != nil {
		return err
	}

	if !running {
		fmt.Fprintf(cmd.OutOrStdout(), "no cluster is running in %s\n", dir)
		return nil
	}
	if err := syscall.Kill(s.PID, syscall.SIGTERM); err != nil {
		return fmt.Errorf("stop process %d: %w", s.PID, err)
	}

	ctx, cancel := context.WithTimeout(cmd.Context(), clusterDownTimeout)
	defer cancel()

	for {
		if _, running, err := localcluster.Running(dir); err != nil || !running {
			if err == nil {
				fmt.Fprintf(cmd.OutOrStdout(), "stopped; the data remains in %s\n", dir)
			}
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("process %d did not exit: %w", s.PID, context.Cause(ctx))
		case <-time.After(clusterPoll):
		}
	}
}

// leaderAmong returns the leader, or the first node if there is none.
func leaderAmong(ctx context.Context, c *cluster.Cluster) raft.NodeID {
	if n, err := c.Leader(ctx); err == nil {
		return n.ID()
	}
	return c.Nodes()[0].ID()
}
