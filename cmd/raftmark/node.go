package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/logqueue"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// nodeStopGrace is how long a stopping node may take to answer the requests in flight.
const nodeStopGrace = 3 * time.Second

// nodeLastGrace is the hard time limit of a shutdown, even if the disk hangs. It is needed because the parent process,
// which would otherwise kill the node, may have exited.
const nodeLastGrace = 3 * nodeStopGrace

// errParentGone is the reason why a node with --exit-with-parent stops.
var errParentGone = errors.New("the parent process is gone")

// peerExample holds the default addresses of a single-node cluster.
const peerExample = "127.0.0.1:7101/127.0.0.1:7001/127.0.0.1:7201"

// nodeFlags are the flags of raftmark node.
type nodeFlags struct {
	configFile     string
	config         server.Config
	peers          []string
	set            setFlag
	node           uint64
	exitWithParent bool
	verbose        bool
}

func newNodeCommand() *cobra.Command {
	var f nodeFlags
	cmd := &cobra.Command{
		Use:   "node",
		Short: "Run one node of a cluster",
		Long: `Run one node of a cluster until it is interrupted.

Configure the node with flags or with a YAML file (--config); docs/reference/node-settings.md lists all settings.
The default is a single-node cluster with client port 7001, admin port 7201 and data in raftmark-data/node-1.

With --join, the node is not an initial member. It needs only its own addresses, and waits until raftmark ctl members
add adds it to a running cluster.

If the node refuses to start, look up the message in docs/reference/startup.md.`,
		Example: `  # Run a single-node cluster
  raftmark node

  # Run the first of three nodes; each node gets the same --peer flags
  raftmark node --id 1 --peer 1=127.0.0.1:7101/127.0.0.1:7001/127.0.0.1:7201 \
      --peer 2=127.0.0.1:7102/127.0.0.1:7002/127.0.0.1:7202 \
      --peer 3=127.0.0.1:7103/127.0.0.1:7003/127.0.0.1:7203

  # Start a node that waits to be added to a running cluster
  raftmark node --id 4 --join \
      --peer 4=127.0.0.1:7104/127.0.0.1:7004/127.0.0.1:7204

  # Read the settings from a file
  raftmark node --config node.yaml`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error { return f.run(cmd) },
	}
	flags := cmd.Flags()
	flags.SetNormalizeFunc(acceptStoredDataFlag)
	c := &f.config
	flags.StringVar(&f.configFile, "config", "", "YAML configuration file; override its settings with --set")
	flags.Uint64Var(&f.node, "id", 1, "ID of this node")
	flags.StringArrayVar(&f.peers, "peer", nil, "ID=PEER/CLIENT/ADMIN: addresses of a node (repeatable)")
	flags.BoolVar(&c.Join, "join", false, "wait to be added to a running cluster; needs an ID that was never used")
	flags.StringVar(&c.Cluster, "cluster", server.DefaultCluster, "name of the cluster")
	flags.StringVar(&c.DataDir, "data-dir", "", "data directory (default raftmark-data/node-ID)")
	flags.BoolVar(&c.AdoptCopiedDir, "adopt-copied-dir", false,
		"accept a copied or moved data directory; safe only if the original is never used again")
	addTransportFlag(cmd, &c.Transport)
	addInsecureFlag(cmd, &c.Insecure)
	addPortSecurityFlags(cmd, c)
	addCertificateFlags(flags, c)
	addStorageFlags(cmd, &c.LogStorage, &c.Machine)
	addTimeFlags(cmd, &c.Heartbeat, &c.ElectionMin, &c.ElectionMax)
	addStallFlag(cmd, &c.DiskStallMax)
	addSpaceFlags(cmd, &c.DiskReserve, &c.LogBytesMax)
	addReadFlags(cmd, &c.Reads, &c.Lease)
	flags.TextVar(&c.Client.UnreadBytesMax, "unread-bytes-max", server.ByteLimit(0),
		"maximum `size` of unread replies per client connection, such as 1GiB (default 64MiB)")
	addFaultsFlag(cmd, &c.EnableFaults)
	f.set.bind(cmd)
	flags.BoolVar(&f.exitWithParent, "exit-with-parent", false, "exit when standard input is closed")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "also log connections and messages")
	return cmd
}

// addStorageFlags adds the flags that select the log storage and the state machine.
func addStorageFlags(cmd *cobra.Command, log, machine *string) {
	flags := cmd.Flags()
	flags.StringVar(log, "log-storage", server.StoragePebble, "Raft log storage: pebble, segments, or mem (not durable)")
	loadcommand.SetChoices(flags, "log-storage", server.StoragePebble, server.StorageSegments, server.StorageMem)
	flags.StringVar(machine, "state-machine", "",
		"state machine: pebble, mem or null (default pebble, or mem with --log-storage mem)")
	loadcommand.SetChoices(flags, "state-machine", server.MachinePebble, server.MachineMem, server.MachineNull)
}

// addTransportFlag adds --transport.
func addTransportFlag(cmd *cobra.Command, transport *string) {
	names := transportkind.Networked()
	for i, name := range names {
		if remark := transportkind.Named(name).Remark; remark != "" {
			names[i] += " (" + remark + ")"
		}
	}
	cmd.Flags().StringVar(transport, "transport", server.TransportTCP, "transport between nodes: "+names.Or())
	loadcommand.SetChoices(cmd.Flags(), "transport", transportkind.Networked()...)
}

// addInsecureFlag adds --insecure, which allows plaintext ports on non-loopback addresses.
func addInsecureFlag(cmd *cobra.Command, insecure *bool) {
	cmd.Flags().BoolVar(insecure, "insecure", false,
		"allow plaintext or unauthenticated ports on non-loopback addresses: --transport tcp, client and admin")
}

// addTimeFlags adds the flags for the heartbeat interval and the election timeout.
func addTimeFlags(cmd *cobra.Command, heartbeat, electionMin, electionMax *time.Duration) {
	flags := cmd.Flags()
	flags.DurationVar(heartbeat, "heartbeat", server.DefaultHeartbeat, "heartbeat interval")
	flags.DurationVar(electionMin, "election-min", server.DefaultElectionMin, "minimum election timeout")
	flags.DurationVar(electionMax, "election-max", 0, "maximum election timeout (default twice --election-min)")
}

// addStallFlag adds --disk-stall-max.
func addStallFlag(cmd *cobra.Command, limit *server.StallLimit) {
	cmd.Flags().TextVar(limit, "disk-stall-max", server.DefaultDiskStallMax,
		"maximum `duration` of a disk operation before leadership moves to a healthier node, or off")
}

// addSpaceFlags adds the disk space flags.
func addSpaceFlags(cmd *cobra.Command, reserve, logMax *server.ByteLimit) {
	cmd.Flags().TextVar(reserve, "disk-reserve", server.ByteLimit(0),
		"`size` of the free disk space below which writes are rejected, such as 1GiB, or off (default 256MiB)")
	cmd.Flags().TextVar(logMax, "log-bytes-max", server.ByteLimit(0),
		"maximum `size` of the Raft log, such as 4GiB, or off (default 1GiB)")
}

// addReadFlags adds the read mode flags.
func addReadFlags(cmd *cobra.Command, reads *string, lease *time.Duration) {
	cmd.Flags().StringVar(reads, "reads", server.ReadsIndex,
		"how reads are served: index (ReadIndex), log, or lease (relies on bounded clock drift)")
	loadcommand.SetChoices(cmd.Flags(), "reads", server.ReadsIndex, server.ReadsLog, server.ReadsLease)
	cmd.Flags().DurationVar(lease, "lease", 0, "lease duration, with --reads lease (default 80% of --election-min)")
}

func (f *nodeFlags) run(cmd *cobra.Command) error {
	c, err := f.load(cmd)
	if err == nil {
		err = f.set.apply(cmd, &c)
	}
	if err != nil {
		return exit.Usage(err)
	}

	interrupt.OutlivePipes()
	level := slog.LevelInfo
	if f.verbose {
		level = slog.LevelDebug
	}

	direct := slog.New(slog.NewTextHandler(cmd.ErrOrStderr(), &slog.HandlerOptions{Level: level}))
	c.Logger = logqueue.Wrap(direct)
	c.OwnsProcess = true
	c.PeersAreLocal = netlab.Inside()
	fitMemoryLimit(c, "/")

	ctx := cmd.Context()
	if f.exitWithParent {
		var cancel context.CancelCauseFunc
		ctx, cancel = context.WithCancelCause(ctx)
		go watchParent(cmd.InOrStdin(), cancel)
	}

	err = runNode(ctx, c)
	if !logqueue.Flush(c.Logger) && err != nil { // log output is blocked: report the error ahead of the queue
		last := logqueue.Wrap(direct)
		last.Error("node is exiting", "err", err)
		logqueue.Flush(last)
		return exit.Error{Code: exit.Of(err)}
	}
	return err
}

// watchParent calls cancel when the pipe from the parent closes. The pipe closes even if the parent is killed.
func watchParent(pipe io.Reader, cancel context.CancelCauseFunc) {
	_, _ = io.Copy(io.Discard, pipe)
	cancel(errParentGone)
}

// runNode runs a node until ctx is done or the node fails.
func runNode(ctx context.Context, c server.Config) error {
	n, err := server.Start(c)
	if server.IsConfig(err) {
		return exit.Usage(err)
	}
	if err != nil {
		return storageError(fmt.Errorf("start node %d: %w", c.Node, err))
	}

	select {
	case <-n.Done():
		return storageError(fmt.Errorf("node %d stopped: %w", c.Node, n.Wait()))
	case <-ctx.Done():
	}

	c.Logger.Info("stopping", "node", uint64(c.Node), "reason", context.Cause(ctx).Error())
	grace, cancel := context.WithTimeout(context.Background(), nodeStopGrace)
	defer cancel()

	ended := make(chan error, 1)
	go func() { ended <- n.Stop(grace) }()
	select {
	case err := <-ended:
		return storageError(err)
	case <-time.After(nodeLastGrace):
		return fmt.Errorf("node %d did not stop within %v: %w", c.Node, nodeLastGrace, context.Cause(ctx))
	}
}

// storageError gives a storage failure its own exit code, because the disk must be checked before a restart.
func storageError(err error) error {
	if server.IsStorage(err) {
		return exit.Error{Code: exit.Storage, Err: err}
	}
	return err
}

// allowedWithConfig lists the flags that may be combined with --config. The others duplicate settings of the file.
var allowedWithConfig = []string{"config", "set", "exit-with-parent", "verbose"}

// load returns the configuration from --config, or else from the flags.
func (f *nodeFlags) load(cmd *cobra.Command) (server.Config, error) {
	if f.configFile != "" {
		var both error
		cmd.Flags().Visit(func(flag *pflag.Flag) {
			if both == nil && !slices.Contains(allowedWithConfig, flag.Name) {
				both = fmt.Errorf("--%s cannot be combined with --config: use --set", flag.Name)
			}
		})
		if both != nil {
			return server.Config{}, both
		}
		return server.ReadConfig(f.configFile)
	}

	c := f.config
	c.Node = raft.NodeID(f.node)
	if c.DataDir == "" {
		c.DataDir = filepath.Join("raftmark-data", fmt.Sprintf("node-%d", f.node))
	}
	if len(f.peers) == 0 {
		f.peers = []string{fmt.Sprintf("%d=%s", f.node, peerExample)}
	}

	c.Peers = make(map[raft.NodeID]server.Peer, len(f.peers))
	for _, text := range f.peers {
		id, peer, err := parsePeer(text)
		if err != nil {
			return c, err
		}
		if _, twice := c.Peers[id]; twice {
			return c, fmt.Errorf("--peer: node %d is listed twice", id)
		}
		c.Peers[id] = peer
	}

	own := c.Peers[c.Node]
	c.ClientListen = own.Client
	c.AdminListen = own.Admin
	return c, nil
}

// parsePeer parses ID=PEER/CLIENT/ADMIN. The last two addresses are optional.
func parsePeer(text string) (raft.NodeID, server.Peer, error) {
	number, addresses, ok := strings.Cut(text, "=")
	id, err := strconv.ParseUint(number, 10, 64)
	parts := strings.Split(addresses, "/")
	if !ok || err != nil || len(parts) > 3 {
		return 0, server.Peer{}, fmt.Errorf("--peer: %q, want ID=PEER/CLIENT/ADMIN as in 1=%s", text, peerExample)
	}
	parts = append(parts, "", "")
	return raft.NodeID(id), server.Peer{Peer: parts[0], Client: parts[1], Admin: parts[2]}, nil
}

// acceptStoredDataFlag reads --data as --data-dir. Results have stored system files that start nodes with --data, and
// their checksums forbid a change.
func acceptStoredDataFlag(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	if name == "data" {
		return "data-dir"
	}
	return pflag.NormalizedName(name)
}
