package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/localcluster"
	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/adminhttp"
	"github.com/raftmark/raftmark/server/control"
)

const (
	askTimeout   = 2 * time.Second
	adminDefault = "127.0.0.1:7201"
	// startupDefault limits the wait for nodes that do not answer, unless --timeout is given. Otherwise, a wrong address
	// would take a command's whole default timeout, which can be an hour.
	startupDefault = 10 * time.Second
)

func newCtlCommand() *cobra.Command {
	ctl := &cobra.Command{
		Use:   "ctl",
		Short: "Inspect and administer a running cluster",
		Args:  noArguments,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}

	var f ctlFlags
	ctl.PersistentFlags().StringSliceVar(&f.admins, "admin", []string{adminDefault},
		"admin addresses (host:port) of one or more nodes; without it, a cluster running in "+clusterDirDefault+" is used")
	f.login.bind(ctl.PersistentFlags())

	var asJSON bool
	status := &cobra.Command{
		Use:   "status",
		Short: "Show the role, readiness and progress of each node",
		Args:  noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			admins, err := f.addresses(cmd)
			if err != nil {
				return err
			}
			if err := f.checkTimeout(); err != nil {
				return err
			}

			answers := askAll(cmd.Context(), admins, f.ports.credentials, f.timeout)
			if asJSON {
				return printJSON(cmd.OutOrStdout(), answers)
			}
			err = printStatus(cmd.OutOrStdout(), answers)
			if slices.ContainsFunc(answers, func(a answer) bool { return a.err == nil || a.refusal() != "" }) {
				return err
			}
			return suggestAdmin(cmd, err)
		},
	}
	status.Flags().BoolVar(&asJSON, "json", false, "print the full status as JSON")
	status.Flags().DurationVar(&f.timeout, "timeout", askTimeout, "maximum time to wait for a node's status")
	ctl.AddCommand(status, newMembersCommand(&f), newTransferCommand(&f), newSnapshotCommand(&f), newFaultsCommand(&f))
	ctl.AddCommand(newBackupCommand(&f), newReclaimCommand(&f))
	ctl.AddCommand(newKeyCommands(&f)...)
	ctl.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error { return prepareCtl(cmd) }
	return ctl
}

// ctlFlags are the flags that all ctl commands share.
type ctlFlags struct {
	admins       []string
	timeout      time.Duration
	login        adminLogin
	passwordFile string

	ports adminPorts // set by ctlFlags.addresses
}

func (f *ctlFlags) bind(cmd *cobra.Command, timeout time.Duration) {
	cmd.Flags().DurationVar(&f.timeout, "timeout", timeout, "maximum time to wait, including retries")
}

func (f *ctlFlags) checkTimeout() error {
	if f.timeout <= 0 {
		return exit.Usage(fmt.Errorf("--timeout: %v, want more than 0", f.timeout))
	}
	return nil
}

// client returns a client for the nodes listed in --admin or, without that flag, for the running local cluster.
func (f *ctlFlags) client(cmd *cobra.Command) (*control.Client, context.Context, context.CancelFunc, error) {
	admins, err := f.addresses(cmd)
	if err != nil {
		return nil, nil, nil, err
	}
	if err := f.checkTimeout(); err != nil {
		return nil, nil, nil, err
	}
	ctx, cancel := context.WithTimeout(f.context(cmd), f.timeout)
	login := f.ports.credentials
	return control.New(admins...).Secure(login.TLS, login.Secret).AllowPlaintext(login.AllowPlaintext), ctx, cancel, nil
}

// context returns the command's context, in which requests wait for nodes that are still starting.
func (f *ctlFlags) context(cmd *cobra.Command) context.Context {
	if cmd.Flags().Changed("timeout") {
		return adminhttp.WithStartup(cmd.Context(), f.timeout)
	}
	return adminhttp.WithStartup(cmd.Context(), startupDefault)
}

// addresses returns the admin addresses to contact. It reads their credentials once, because a file may be a pipe.
func (f *ctlFlags) addresses(cmd *cobra.Command) (_ []string, err error) {
	if f.ports.addresses == nil {
		f.ports, err = f.resolvePorts(cmd)
	}
	return f.ports.addresses, err
}

func (f *ctlFlags) resolvePorts(cmd *cobra.Command) (adminPorts, error) {
	if !cmd.Flags().Changed("admin") {
		if s, running, err := localcluster.Running(clusterDirDefault); err == nil && running && len(s.Nodes) > 0 {
			return f.login.resolveLocal(s)
		}
	}
	return f.login.resolve(f.admins)
}

// do runs request with a new client. If the request times out or is interrupted, the error says so.
func (f *ctlFlags) do(cmd *cobra.Command, request func(context.Context, *control.Client) error) error {
	c, ctx, cancel, err := f.client(cmd)
	if err != nil {
		return err
	}
	defer cancel()

	err = request(ctx, c)
	switch {
	case err == nil:
		return nil
	case cmd.Context().Err() != nil:
		return exit.Error{Code: exit.Interrupted, Err: fmt.Errorf("interrupted: %w", err)}
	case errors.Is(err, control.ErrRefused):
		return err
	case errors.Is(err, control.ErrNoAnswer):
		return suggestAdmin(cmd, err)
	case ctx.Err() != nil:
		return fmt.Errorf("timed out after --timeout %v: %w", f.timeout, err)
	default:
		return err
	}
}

// onEach sends a request to each node listed in --admin, one at a time. It continues after an error and returns all
// errors. It retries the nodes that did not accept a connection, but never a request that a node may have received.
func (f *ctlFlags) onEach(cmd *cobra.Command, request func(context.Context, *control.Client, string) error) error {
	admins, err := f.addresses(cmd)
	if err != nil {
		return err
	}

	return f.do(cmd, func(ctx context.Context, c *control.Client) error {
		errs := make([]error, len(admins))
		retry := func(err error) bool { return adminhttp.NotSent(err) && adminhttp.Starting(ctx, err) }
		again := func() bool { return slices.ContainsFunc(errs, retry) && await.Pause(ctx, await.Every) == nil }
		for first := true; first || again(); first = false {
			for i, admin := range admins {
				if !first && !retry(errs[i]) {
					continue
				}
				errs[i] = request(ctx, c, admin)
				if errs[i] != nil {
					errs[i] = fmt.Errorf("%s: %w", admin, errs[i])
				}
			}
		}
		return exit.OneLine(errors.Join(errs...))
	})
}

// suggestAdmin adds a hint to an error about unreachable nodes, unless --admin was given.
func suggestAdmin(cmd *cobra.Command, err error) error {
	if err == nil || cmd.Flags().Changed("admin") {
		return err
	}
	return fmt.Errorf("%w; start a cluster with raftmark cluster up, or name an admin port with --admin", err)
}

// prepareCtl runs before every ctl command. All ctl commands bind --timeout to one variable, which holds the default of
// the last command registered. prepareCtl therefore resets it to this command's default. It also validates addresses
// before any node is contacted.
func prepareCtl(cmd *cobra.Command) error {
	flags := cmd.Flags()
	if timeout := flags.Lookup("timeout"); timeout != nil && !timeout.Changed {
		if err := timeout.Value.Set(timeout.DefValue); err != nil {
			return err
		}
	}

	for _, name := range []string{"peer", "client", "node-admin"} {
		if !flags.Changed(name) {
			continue
		}
		if err := checkAddress(flags.Lookup(name).Value.String()); err != nil {
			return exit.Usage(fmt.Errorf("--%s: %w", name, err))
		}
	}
	return nil
}

// checkAddress requires host:port, as the server does.
func checkAddress(address string) error {
	host, port, err := net.SplitHostPort(address)
	if err != nil || host == "" {
		return fmt.Errorf("%q, want host:port", address)
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return fmt.Errorf("%q, want a port from 0 to 65535", address)
	}
	return nil
}

func newTransferCommand(f *ctlFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "transfer [ID]",
		Short: "Transfer leadership to a node (default: the caught-up voter with the highest priority)",
		Args:  wantArguments(0, 1, "got %d node IDs, want one"),
		RunE: func(cmd *cobra.Command, args []string) error {
			to := raft.None
			if len(args) == 1 {
				ids, err := parseIDs(args)
				if err != nil {
					return err
				}
				to = ids[0]
			}

			return f.do(cmd, func(ctx context.Context, c *control.Client) error {
				leader, err := c.Transfer(ctx, to)
				if err == nil {
					fmt.Fprintf(cmd.OutOrStdout(), "node %d is the leader\n", leader)
				}
				return err
			})
		},
	}
	f.bind(cmd, 10*time.Second)
	return cmd
}

func newSnapshotCommand(f *ctlFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "snapshot",
		Short: "Compact the Raft log of each node now",
		Long: `Compact the Raft log of each node in --admin. The state machine persists its state, and the node discards the
log up to that index. It keeps the latest entries for followers that are slightly behind.`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return f.onEach(cmd, func(ctx context.Context, c *control.Client, admin string) error {
				s, err := c.Compact(ctx, admin)
				if err == nil {
					fmt.Fprintf(cmd.OutOrStdout(), "node %d: log compacted up to index %d, last index %d\n",
						s.Node, s.FirstIndex, s.LastIndex)
				}
				return err
			})
		},
	}
	f.bind(cmd, time.Minute)
	return cmd
}

func newReclaimCommand(f *ctlFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "reclaim",
		Short: "Free the disk space of deleted and overwritten data now",
		Long: `Compact the log and the state machine of each node in --admin, one node at a time. The nodes keep serving.
The command returns once the space is free. A node also compacts by itself after many deletes or overwrites.`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return f.onEach(cmd, func(ctx context.Context, c *control.Client, admin string) error {
				a, err := c.Reclaim(ctx, admin)
				if err == nil {
					fmt.Fprintf(cmd.OutOrStdout(), "node %d: %d MiB free on its disk, %d MiB before\n",
						a.Node, a.FreeBytes>>20, a.FreeBytesBefore>>20)
				}
				return err
			})
		},
	}
	f.bind(cmd, time.Hour)
	return cmd
}

// answer is the status response of one admin port.
type answer struct {
	address string
	known   localcluster.Node // the node's entry in the state file, for a local cluster
	status  server.Status
	err     error
}

// refusal is [adminhttp.Refusal] for the request's error.
func (a answer) refusal() string { return adminhttp.Refusal(a.err) }

// askAll fetches the status from all admin ports concurrently.
func askAll(ctx context.Context, addresses []string, credentials access.Credentials, timeout time.Duration) []answer {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	base := &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true}
	client := &http.Client{Transport: adminhttp.NewTransport(base, credentials)}

	answers := make([]answer, len(addresses))
	var wg sync.WaitGroup
	for i, address := range addresses {
		wg.Go(func() {
			answers[i].address = address
			answers[i].err = adminhttp.Call(ctx, client, http.MethodGet, address, "/status", nil, &answers[i].status)
		})
	}
	wg.Wait()
	return answers
}

// printStatus prints a table, and returns an error that names the nodes that sent no status.
func printStatus(w io.Writer, answers []answer) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NODE\tROLE\tREADY\tTERM\tLEADER\tCOMMIT\tAPPLIED\tDISK\tCLIENT\tADMIN\tPID")
	var errs []error
	var notes, clusters []string
	for _, a := range answers {
		if a.err != nil {
			node := "-"
			if a.known.ID != raft.None {
				node = fmt.Sprint(a.known.ID)
			}
			role := "unreachable"
			ready := "no"
			if refusal := a.refusal(); refusal != "" {
				role = refusal
				ready = "-"
			}
			fmt.Fprintf(table, "%s\t%s\t%s\t-\t-\t-\t-\t-\t%s\t%s\t-\n",
				node, role, ready, cmp.Or(a.known.Client, "-"), a.address)
			errs = append(errs, fmt.Errorf("%s: %w", a.address, a.err))
			continue
		}

		s := a.status
		fmt.Fprintf(table, "%d\t%s\t%s\t%d\t%d\t%d\t%d\t%s\t%s\t%s\t%d\n", s.Node, s.Raft.Role, yesNo(s.Ready), s.Raft.Term,
			s.Raft.Leader, s.Raft.CommitIndex, s.Raft.LastApplied, diskText(&s.Disk), s.Listen.Client, s.Listen.Admin, s.PID)
		notes = append(notes, notesOf(&s)...)
		if name := strings.TrimSpace(fmt.Sprint(s.Cluster, " ", s.ClusterID)); !slices.Contains(clusters, name) {
			clusters = append(clusters, name)
		}
	}

	if err := table.Flush(); err != nil {
		return err
	}
	if len(clusters) > 0 {
		fmt.Fprintln(w, "cluster", strings.Join(clusters, " and "))
	}

	for _, note := range append(versionsOf(answers), notes...) {
		fmt.Fprintln(w, note)
	}
	return exit.OneLine(errors.Join(errs...))
}

// versionsOf returns the common version of the nodes, or one line per node if their versions differ.
func versionsOf(answers []answer) []string {
	var each, versions []string
	for _, a := range answers {
		if a.err == nil {
			version := "raftmark " + a.status.Version
			each = append(each, fmt.Sprintf("node %d runs %s", a.status.Node, version))
			versions = append(versions, version)
		}
	}
	versions = slices.Compact(versions)
	if len(versions) > 1 {
		return each
	}
	return versions
}

// notesOf returns warnings about a node's status.
func notesOf(s *server.Status) []string {
	var notes []string
	if !s.Ready {
		notes = append(notes, fmt.Sprintf("node %d is not ready: %s", s.Node, s.NotReady))
	}
	if s.Disk.NoRoom != "" {
		notes = append(notes, fmt.Sprintf("node %d rejects writes: %s", s.Node, s.Disk.NoRoom))
	}

	for _, r := range s.Refused {
		notes = append(notes, fmt.Sprintf("node %d refuses node %d: %s", s.Node, r.Node, r.Err))
	}
	if m := s.Raft.Members; s.IsLeader() && (m.Joint || !m.Committed) {
		notes = append(notes, fmt.Sprintf("the membership is changing: %s", m.Configuration))
	}

	for _, d := range s.LeaseDisputes {
		notes = append(notes, fmt.Sprintf("node %d is not using its lease of %v: node %d honors at most %v; "+
			"give all nodes the same reads and election_min", s.Node, d.Lease, d.Node, d.LeaseMax))
	}

	if s.Reads == server.ReadsLease {
		notes = append(notes,
			fmt.Sprintf("node %d serves reads under a lease of %v, which relies on bounded clock drift", s.Node, s.Config.Lease))
	}
	return notes
}

// diskText formats a node's free disk space, and whether it is low.
func diskText(d *server.DiskStatus) string {
	if d.Err != "" {
		return "unknown"
	}
	state := "free"
	if d.Low {
		state = "low"
	} else if d.NoRoom != "" {
		state = "free, log full"
	}
	if d.FreeBytes < 10<<30 {
		return fmt.Sprintf("%d MiB %s", d.FreeBytes>>20, state)
	}
	return fmt.Sprintf("%d GiB %s", d.FreeBytes>>30, state)
}

func printJSON(w io.Writer, answers []answer) error {
	statuses, errs := []server.Status{}, []error(nil)
	for _, a := range answers {
		if a.err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", a.address, a.err))
			continue
		}
		statuses = append(statuses, a.status)
	}
	if err := writeJSON(w, statuses); err != nil {
		return err
	}
	return exit.OneLine(errors.Join(errs...))
}

func writeJSON(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(v)
}
