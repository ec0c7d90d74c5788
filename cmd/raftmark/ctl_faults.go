package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/control"
	"github.com/raftmark/raftmark/storage/faultfs"
)

// addFaultsFlag adds --enable-faults, which the "node" and "cluster up" commands share.
func addFaultsFlag(cmd *cobra.Command, enable *bool) {
	cmd.Flags().BoolVar(enable, "enable-faults", false, "allow disk and link fault injection with raftmark ctl faults")
}

func newFaultsCommand(f *ctlFlags) *cobra.Command {
	faults := f.faultsCommand("faults", "Inject, list and clear disk and link faults", (*control.Client).Faults)
	faults.Long = `List the fault injection rules of each node in --admin, and how often each rule has fired.
The nodes must have been started with --enable-faults.

  raftmark ctl faults add --op sync --path log/ --delay 20ms \
      --admin 127.0.0.1:7201
  raftmark ctl faults add --op write --path kv/ --error ENOSPC --after 10
  raftmark ctl faults add --op sync --stall
  raftmark ctl faults clear
  raftmark ctl faults links add --cut

Paths are relative to the data directory: log/ is the Raft log, kv/ the state machine, snapshot/ the snapshots.`

	faults.AddCommand(
		f.faultsCommand("list", "List the rules and their hit counts", (*control.Client).Faults),
		newFaultsAddCommand(f),
		f.faultsCommand("clear", "Remove all disk rules and resume stalled operations", (*control.Client).ClearFaults),
		newLinkFaultsCommand(f),
	)
	return faults
}

// faultsRequest is a request to which a node responds with its active fault injection rules.
type faultsRequest func(c *control.Client, ctx context.Context, admin string) (server.FaultsAnswer, error)

// faultsCommand returns a command that sends a request to each node and prints the resulting active rules.
func (f *ctlFlags) faultsCommand(use, short string, ask faultsRequest) *cobra.Command {
	cmd := &cobra.Command{
		Use:   use,
		Short: short,
		Args:  noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var answers []server.FaultsAnswer
			err := f.onEach(cmd, func(ctx context.Context, c *control.Client, admin string) error {
				answer, err := ask(c, ctx, admin)
				if err == nil {
					answers = append(answers, answer)
				}
				return err
			})
			if len(answers) == 0 {
				return err
			}
			return cmp.Or(printFaults(cmd.OutOrStdout(), answers), err)
		},
	}
	f.bind(cmd, askTimeout)
	return cmd
}

// ruleError rewrites the validation errors of a rule to name flags instead of fields.
func ruleError(err error) error {
	return fmt.Errorf("--%s", strings.ReplaceAll(err.Error(), "\n", "; --"))
}

// faultFlags are the flags of one rule.
type faultFlags struct {
	rule  faultfs.Rule
	op    string
	delay time.Duration
	stall bool
	short bool
}

func newFaultsAddCommand(f *ctlFlags) *cobra.Command {
	var r faultFlags
	var rule faultfs.Rule
	cmd := f.faultsCommand("add", "Add a disk rule that delays, stalls or fails file operations",
		func(c *control.Client, ctx context.Context, admin string) (server.FaultsAnswer, error) {
			return c.AddFaults(ctx, admin, rule)
		})
	cmd.PreRunE = func(*cobra.Command, []string) (err error) {
		if rule, err = r.parse(); err != nil {
			return exit.Usage(err)
		}
		return nil
	}

	flags := cmd.Flags()
	flags.StringVar(&r.op, "op", "", "operation to match: sync, write, read, create, remove or any (required)")
	loadcommand.SetChoices(flags, "op", "sync", "write", "read", "create", "remove", "any")
	flags.StringVar(&r.rule.Path, "path", "", "match paths that contain this text, such as log/, kv/ or snapshot/")
	flags.DurationVar(&r.delay, "delay", 0, "delay each operation by this duration")
	flags.BoolVar(&r.stall, "stall", false, "block each operation until the rules are cleared")
	flags.StringVar(&r.rule.Error, "error", "", "fail each operation with EIO or ENOSPC")
	loadcommand.SetChoices(flags, "error", faultfs.EIO, faultfs.ENOSPC)
	flags.BoolVar(&r.short, "short", false, "write half of the bytes, then fail with --error (default ENOSPC)")
	flags.Int64Var(&r.rule.After, "after", 0, "skip this many matching operations first")
	flags.Int64Var(&r.rule.Count, "count", 0, "affect only this many operations (default: all)")
	return cmd
}

// parse builds the rule from the flags.
func (r faultFlags) parse() (faultfs.Rule, error) {
	rule := r.rule
	rule.Op, rule.Delay = faultfs.Op(r.op), faultfs.Duration(r.delay)
	var chosen []faultfs.Action
	for _, c := range []struct {
		set    bool
		action faultfs.Action
	}{
		{r.delay != 0, faultfs.Delay}, {r.stall, faultfs.Stall}, {r.short, faultfs.Short},
		{rule.Error != "" && !r.short, faultfs.Error},
	} {
		if c.set {
			chosen = append(chosen, c.action)
		}
	}

	if len(chosen) != 1 {
		return rule, fmt.Errorf("%d actions, want one of --delay, --stall, --error and --short", len(chosen))
	}

	rule.Action = chosen[0]
	if err := rule.WithDefaults().Validate(); err != nil {
		return rule, ruleError(err)
	}
	return rule, nil
}

// printFaults prints each node's rules, and "no faults" for a node without disk rules.
func printFaults(w io.Writer, answers []server.FaultsAnswer) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NODE\tRULE\tOP\tPATH\tACTION\tAFTER\tCOUNT\tMATCHED\tHITS\tWAITING")
	for _, a := range answers {
		if len(a.Rules) == 0 {
			fmt.Fprintf(table, "%d\t-\tno faults\n", a.Node)
		}
		for i, r := range a.Rules {
			fmt.Fprintf(table, "%d\t%d\t%s\t%s\t%s\t%d\t%s\t%d\t%d\t%d\n", a.Node, i+1, r.Op, cmp.Or(r.Path, "all"),
				actionText(r.Rule), r.After, countText(r.Count), r.Matched, r.Hits, r.Waiting)
		}
	}

	if err := table.Flush(); err != nil {
		return err
	}
	return printLinkFaults(w, answers)
}

func countText(count int64) string {
	if count == 0 {
		return "all"
	}
	return fmt.Sprint(count)
}

// actionText describes a rule's action, such as "delay 20ms" or "error EIO".
func actionText(r faultfs.Rule) string {
	switch r.Action {
	case faultfs.Delay:
		return fmt.Sprintf("delay %v", r.Delays())
	case faultfs.Error, faultfs.Short:
		return fmt.Sprintf("%s %s", r.Action, r.Error)
	default:
		return string(r.Action)
	}
}
