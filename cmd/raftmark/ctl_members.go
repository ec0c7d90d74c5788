package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/control"
)

func newMembersCommand(f *ctlFlags) *cobra.Command {
	members := &cobra.Command{
		Use:   "members",
		Short: "Show or change the cluster membership",
		Long: `Show or change the cluster membership. --admin may name any node: the command finds the leader.

A new node needs an ID that was never used. It joins as a learner, and is promoted to voter when it has caught up.
All changes in one command are applied atomically, by joint consensus if more than one voter changes. Only one
membership change can be in progress at a time.`,
		Args: noArguments,
	}

	list := &cobra.Command{Use: "list", Short: "List the members", Args: noArguments}
	for _, c := range []*cobra.Command{members, list} {
		asJSON := c.Flags().Bool("json", false, "print the full membership as JSON")
		c.RunE = func(cmd *cobra.Command, _ []string) error {
			return f.do(cmd, func(ctx context.Context, c *control.Client) error {
				now, err := c.AwaitMembers(ctx)
				return printMembers(cmd.OutOrStdout(), &now, err, *asJSON)
			})
		}
	}

	f.bind(members, 5*time.Second)
	f.bind(list, 5*time.Second)
	members.AddCommand(list, newMembersAddCommand(f), newMembersReplaceCommand(f), newMembersPriorityCommand(f),
		newMembersAddressCommand(f))

	for _, op := range []struct{ name, short string }{
		{"promote", "Promote learners to voters once they have caught up"},
		{"demote", "Demote voters to learners"},
		{"remove", "Remove nodes permanently; their IDs cannot be reused"},
	} {
		members.AddCommand(newMembersOpCommand(f, op.name, op.short))
	}
	return members
}

// printMembers prints the membership as reported by the leader or, if there is none, by the node with the highest term.
// It returns err, joined with any write error.
func printMembers(w io.Writer, now *server.MembersAnswer, err error, asJSON bool) error {
	switch {
	case now.Node == raft.None:
		return err
	case asJSON:
		return errors.Join(writeJSON(w, now), err)
	default:
		return errors.Join(printMembership(w, now), err)
	}
}

// printChanged prints the members after a change. It waits for a leader, because the change may have removed the
// previous leader.
func printChanged(ctx context.Context, w io.Writer, c *control.Client) error {
	now, err := c.AwaitMembers(ctx)
	if err != nil {
		err = fmt.Errorf("the change was applied, but the members cannot be listed: %w", err)
	}
	return printMembers(w, &now, err, false)
}

// warnIfRefused checks a new node's admin port. Otherwise its credentials would fail only when it becomes the leader.
func (f *ctlFlags) warnIfRefused(ctx context.Context, cmd *cobra.Command, add server.MemberChange) {
	if add.Admin == "" {
		return
	}

	if a := askAll(ctx, []string{add.Admin}, f.ports.credentials, askTimeout)[0]; a.refusal() != "" {
		fmt.Fprintf(cmd.ErrOrStderr(), "warning: ctl will fail while node %d leads: %s: %v\n", add.ID, add.Admin, a.err)
	}
}

func printMembership(w io.Writer, now *server.MembersAnswer) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NODE\tROLE\tLEADS\tMATCH\tLAG\tHEARD\tPRIORITY\tPEER\tCLIENT\tADMIN")
	leads := now.Leader == now.Node
	for _, m := range now.Members {
		match := "-"
		lag := "-"
		heard := "-"
		if leads {
			match, lag, heard = fmt.Sprint(m.Match), fmt.Sprint(m.Lag), yesNo(m.Active)
		}
		if m.Lost {
			heard = "lost its disk"
		}
		fmt.Fprintf(table, "%d\t%s\t%s\t%s\t%s\t%s\t%d\t%s\t%s\t%s\n", m.ID, m.Role,
			yesNo(m.ID == now.Leader), match, lag, heard, m.Priority,
			cmp.Or(m.Peer.Peer, "-"), cmp.Or(m.Client, "-"), cmp.Or(m.Admin, "-"))
	}

	if err := table.Flush(); err != nil {
		return err
	}

	how := "committed"
	if !now.Committed {
		how = "not committed yet"
	}
	if now.Joint {
		how += ", joint"
	}

	fmt.Fprintf(w, "members %s, since index %d, %s; term %d; highest ID used %d; cluster %s %v\n",
		now.Configuration, now.Index, how, now.Term, now.LastID, now.Cluster, now.ClusterID)
	return nil
}

func yesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}

func newMembersOpCommand(f *ctlFlags, op, short string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   op + " ID...",
		Short: short,
		Args:  wantArguments(1, math.MaxInt, "got %d node IDs, want at least one"),
		RunE: func(cmd *cobra.Command, args []string) error {
			ids, err := parseIDs(args)
			if err != nil {
				return err
			}
			var changes []server.MemberChange
			for _, id := range ids {
				changes = append(changes, server.MemberChange{Op: op, ID: id})
			}
			return f.change(cmd, changes)
		},
	}
	f.bind(cmd, time.Minute)
	return cmd
}

// change applies the changes and prints the resulting membership.
func (f *ctlFlags) change(cmd *cobra.Command, changes []server.MemberChange) error {
	return f.do(cmd, func(ctx context.Context, c *control.Client) error {
		if err := c.Promote(ctx, progressOf(cmd), changes...); err != nil {
			return err
		}
		return printChanged(ctx, cmd.OutOrStdout(), c)
	})
}

// progressOf returns a function that prints the learners' progress at most once per second.
func progressOf(cmd *cobra.Command) func(server.MembersAnswer) {
	last := time.Now()
	return func(now server.MembersAnswer) {
		if time.Since(last) < time.Second {
			return
		}
		last = time.Now()
		for _, m := range now.Members {
			if m.Role == server.RoleLearner {
				fmt.Fprintf(cmd.ErrOrStderr(), "node %d: %d entries behind, %d snapshot bytes received\n",
					m.ID, m.Lag, m.SnapshotBytes)
			}
		}
	}
}

func newMembersAddCommand(f *ctlFlags) *cobra.Command {
	var peer server.Peer
	var learner bool
	cmd := &cobra.Command{
		Use:   "add ID",
		Short: "Add a node as a learner, and promote it when it has caught up",
		Long: `Add a node that was started with raftmark node --join. It receives the log, or a snapshot, as a learner.
When it has caught up, it is promoted to voter. If the command is interrupted, run it again to resume.`,
		Args: wantArguments(1, 1, "got %d node IDs, want one"),
		RunE: func(cmd *cobra.Command, args []string) error {
			ids, err := parseIDs(args)
			if err != nil {
				return err
			}
			if peer.Peer == "" {
				return exit.Usage(errors.New("--peer is required: the host:port at which other nodes reach the new node"))
			}

			add := server.MemberChange{Op: "add", ID: ids[0], Peer: peer}
			return f.do(cmd, func(ctx context.Context, c *control.Client) error {
				f.warnIfRefused(ctx, cmd, add)

				var err error
				if learner {
					err = c.AddLearner(ctx, add)
				} else {
					err = c.Add(ctx, add, progressOf(cmd))
				}
				if err != nil {
					return err
				}
				return printChanged(ctx, cmd.OutOrStdout(), c)
			})
		},
	}
	addressFlags(cmd, &peer)
	cmd.Flags().BoolVar(&learner, "learner", false, "keep the node as a non-voting learner")
	f.bind(cmd, 5*time.Minute)
	return cmd
}

// addressFlags adds the flags for a new node's addresses. Its admin address is --node-admin, because --admin selects
// the nodes to contact.
func addressFlags(cmd *cobra.Command, peer *server.Peer) {
	flags := cmd.Flags()
	flags.StringVar(&peer.Peer, "peer", "", "peer address of the new node, host:port (required)")
	flags.StringVar(&peer.Client, "client", "", "client (Redis) address of the new node, host:port")
	flags.StringVar(&peer.Admin, "node-admin", "", "admin address of the new node, host:port")
	flags.Uint8Var(&peer.Priority, "priority", 0, "election priority, 0 to 255; lower priorities wait longer to campaign")
}

func newMembersReplaceCommand(f *ctlFlags) *cobra.Command {
	var peer server.Peer
	cmd := &cobra.Command{
		Use:   "replace OLD NEW [OLD NEW]...",
		Short: "Replace voters in one atomic membership change",
		Long: `Promote each NEW node and remove each OLD node in one joint consensus change. Each NEW must be a learner, and
the command waits until it has caught up. With a single pair and --peer, the command adds NEW first. If NEW
reuses an address of OLD, then OLD must be down, and is removed when NEW is added.
If the command is interrupted, run it again to resume.`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) < 2 || len(args)%2 != 0 {
				return exit.Usage(fmt.Errorf("got %d node IDs, want pairs of OLD NEW", len(args)))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			ids, err := parseIDs(args)
			if err != nil {
				return err
			}
			if peer.Peer != "" && len(ids) != 2 {
				return exit.Usage(fmt.Errorf("--peer with %d nodes, want one OLD and one NEW", len(ids)))
			}

			var changes []server.MemberChange
			for i := 0; i < len(ids); i += 2 {
				changes = append(changes,
					server.MemberChange{Op: "promote", ID: ids[i+1]}, server.MemberChange{Op: "remove", ID: ids[i]})
			}

			return f.do(cmd, func(ctx context.Context, c *control.Client) error {
				if err := passPriorities(ctx, c, ids, &peer.Priority, cmd.Flags().Changed("priority")); err != nil {
					return err
				}

				if peer.Peer != "" {
					add := server.MemberChange{Op: "add", ID: ids[1], Peer: peer}
					f.warnIfRefused(ctx, cmd, add)
					if removed, err := vacate(ctx, c, ids[0], add); err != nil {
						return err
					} else if removed {
						changes = changes[:1]
						fmt.Fprintf(cmd.ErrOrStderr(), "node %d is no longer a member; adding node %d\n", ids[0], ids[1])
					}
					if err := c.AddLearner(ctx, add); err != nil {
						return err
					}
				}

				if err := c.Promote(ctx, progressOf(cmd), changes...); err != nil {
					return err
				}
				return printChanged(ctx, cmd.OutOrStdout(), c)
			})
		},
	}
	addressFlags(cmd, &peer)
	f.bind(cmd, 5*time.Minute)
	return cmd
}

// passPriorities gives each new node the priority of the node that it replaces, unless it has its own or the priority
// is given. It changes the learners, and sets priority for a node that is not a member yet.
func passPriorities(ctx context.Context, c *control.Client, pairs []raft.NodeID, priority *uint8, given bool) error {
	now, err := c.AwaitMembers(ctx)
	if err != nil {
		return err
	}
	members := map[raft.NodeID]server.Member{}
	for _, m := range now.Members {
		members[m.ID] = m
	}

	for pair := range slices.Chunk(pairs, 2) {
		old, next := members[pair[0]], members[pair[1]]
		if !given {
			*priority = cmp.Or(next.Priority, old.Priority)
		}
		if next.Role != server.RoleLearner || next.Priority == *priority {
			continue
		}
		if _, err := c.Change(ctx, server.MemberChange{Op: "priority", ID: next.ID, Priority: *priority}); err != nil {
			return err
		}
	}
	return nil
}

// vacate frees the addresses of the old member for its replacement. If the old member is down and the new learner
// reuses one of its addresses, vacate removes the member and adds the learner in a single change. A member that is down
// contributes to no quorum, so removing it does not reduce availability. vacate reports whether the old member has been
// removed, by this call or by an earlier run of the command.
func vacate(ctx context.Context, c *control.Client, old raft.NodeID, add server.MemberChange) (bool, error) {
	for _, pause := range []time.Duration{0, time.Second} { // check twice: a new leader may see live members as down
		_ = await.Pause(ctx, pause) // AwaitMembers reports a canceled context
		now, err := c.AwaitMembers(ctx)
		i := slices.IndexFunc(now.Members, func(m server.Member) bool { return m.ID == old })
		if err != nil || i < 0 {
			return old <= now.LastID, err
		}
		m := now.Members[i]
		if m.Active || !slices.ContainsFunc([]string{add.Peer.Peer, add.Client, add.Admin}, func(a string) bool {
			return a != "" && (a == m.Peer.Peer || a == m.Client || a == m.Admin)
		}) {
			return false, nil
		}
	}

	// AddLearner rejects a node of another cluster. Otherwise the leader refuses it, because old has the address.
	if err := c.AddLearner(ctx, add); !errors.As(err, new(server.AdminError)) {
		return false, err
	}

	_, err := c.Change(ctx, server.MemberChange{Op: "remove", ID: old}, add)
	return true, err
}

func newMembersAddressCommand(f *ctlFlags) *cobra.Command {
	var peer server.Peer
	cmd := &cobra.Command{
		Use:   "address ID",
		Short: "Change the client or admin address with which a node was added",
		Args:  wantArguments(1, 1, "got %d node IDs, want one"),
		RunE: func(cmd *cobra.Command, args []string) error {
			ids, err := parseIDs(args)
			if err != nil {
				return err
			}
			return f.change(cmd, []server.MemberChange{{Op: "address", ID: ids[0], Peer: peer}})
		},
	}
	cmd.Flags().StringVar(&peer.Client, "client", "", "address to which clients are redirected, host:port")
	cmd.Flags().StringVar(&peer.Admin, "node-admin", "", "admin address of the node, host:port")
	cmd.MarkFlagsOneRequired("client", "node-admin")
	f.bind(cmd, time.Minute)
	return cmd
}

func newMembersPriorityCommand(f *ctlFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "priority ID PRIORITY",
		Short: "Set a node's election priority, 0 to 255",
		Args:  wantArguments(2, 2, "%d arguments, want ID and PRIORITY"),
		RunE: func(cmd *cobra.Command, args []string) error {
			ids, err := parseIDs(args[:1])
			if err != nil {
				return err
			}
			priority, err := strconv.ParseUint(args[1], 10, 8)
			if err != nil {
				return exit.Usage(fmt.Errorf("priority: %q, want 0 to 255", args[1]))
			}
			return f.change(cmd, []server.MemberChange{
				{Op: "priority", ID: ids[0], Priority: uint8(priority)},
			})
		},
	}
	f.bind(cmd, time.Minute)
	return cmd
}

// parseIDs parses node IDs from separate or comma-separated arguments.
func parseIDs(args []string) ([]raft.NodeID, error) {
	var ids []raft.NodeID
	for text := range strings.SplitSeq(strings.Join(args, ","), ",") {
		id, err := strconv.ParseUint(text, 10, 64)
		if err != nil || id == 0 {
			return nil, exit.Usage(fmt.Errorf("node ID: %q, want a number of at least 1", text))
		}
		ids = append(ids, raft.NodeID(id))
	}
	return ids, nil
}
