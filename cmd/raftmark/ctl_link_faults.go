package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/control"
	"github.com/raftmark/raftmark/transport/faults"
)

func newLinkFaultsCommand(f *ctlFlags) *cobra.Command {
	links := f.faultsCommand("links", "Inject and clear faults on the links between nodes", (*control.Client).Faults)
	links.Long = `Inject and clear faults on the links between nodes. Client and admin connections are not affected.

With tcp and tls, rules apply to connections: a cut holds data back, and a lost packet delays the data behind it.
With quic, rules apply to datagrams, which are dropped.

  raftmark ctl faults links add --cut --admin 127.0.0.1:7201
  raftmark ctl faults links add --direction out --node 2 \
      --delay 5ms --jitter 1ms --drop 0.01
  raftmark ctl faults links add --cut --flap 50ms-500ms --name flapping
  raftmark ctl faults links clear --name flapping`

	name := ""
	clearing := f.faultsCommand("clear", "Remove link rules and release the data that they hold back",
		func(c *control.Client, ctx context.Context, admin string) (server.FaultsAnswer, error) {
			return c.ClearLinkFaults(ctx, admin, name)
		})
	clearing.Flags().StringVar(&name, "name", "", "remove only the rules with this name")
	links.AddCommand(newLinkFaultsAddCommand(f), clearing)
	return links
}

// linkFlags are the flags of raftmark ctl faults links add, which can add several rules at once.
type linkFlags struct {
	rule       faults.Rule
	peer       uint64
	direction  string
	cut        bool
	flap       string
	delay      time.Duration
	jitter     time.Duration
	drop       float64
	retransmit time.Duration
	bandwidth  string
}

func newLinkFaultsAddCommand(f *ctlFlags) *cobra.Command {
	var r linkFlags
	var rules []faults.Rule
	cmd := f.faultsCommand("add", "Add link rules: partition, delay, packet loss or a bandwidth limit",
		func(c *control.Client, ctx context.Context, admin string) (server.FaultsAnswer, error) {
			return c.AddLinkFaults(ctx, admin, rules...)
		})
	cmd.PreRunE = func(*cobra.Command, []string) (err error) {
		if rules, err = r.parse(); err != nil {
			return exit.Usage(err)
		}
		return nil
	}

	flags := cmd.Flags()
	flags.StringVar(&r.rule.Name, "name", "", "name of the rules, for clear --name")
	flags.Uint64Var(&r.peer, "node", 0, "ID of the peer at the other end (default: all peers)")
	flags.StringVar(&r.direction, "direction", string(faults.Both), "out, in or both, as seen from the node")
	loadcommand.SetChoices(flags, "direction", "out", "in", "both")
	flags.StringVar(&r.rule.Lane, "lane", "", "control, append or snapshot; not with quic (default: all)")
	loadcommand.SetChoices(flags, "lane", "control", "append", "snapshot")
	flags.BoolVar(&r.cut, "cut", false, "block all traffic (a network partition)")
	flags.StringVar(&r.flap, "flap", "", "with --cut: alternate cut and healed periods in this range, such as 50ms-500ms")
	flags.DurationVar(&r.delay, "delay", 0, "one-way delay to add")
	flags.DurationVar(&r.jitter, "jitter", 0, "with --delay: maximum random deviation from the delay")
	flags.Var((*quantity.ShareFlag)(&r.drop), "drop", "packet loss probability, such as 0.01 or 1%")
	flags.DurationVar(&r.retransmit, "retransmit", 0,
		"with --drop over tcp or tls: retransmission timeout of a lost packet that no other packet follows (default 200ms)")
	flags.StringVar(&r.bandwidth, "bandwidth", "", "bandwidth limit, such as 100MB/s or 1Gbit/s")
	flags.Uint64Var(&r.rule.Seed, "seed", 0, "random seed (default: chosen by the node)")
	return cmd
}

// parse builds one rule per action from the flags.
func (r linkFlags) parse() ([]faults.Rule, error) {
	base := r.rule
	base.Peer, base.Direction = raft.NodeID(r.peer), faults.Direction(r.direction)
	var rules []faults.Rule
	add := func(action faults.Action, set func(rule *faults.Rule)) {
		rule := base
		rule.Action = action
		set(&rule)
		rules = append(rules, rule)
	}

	var errs []error
	if r.cut || r.flap != "" {
		least, most, err := parseFlapRange(r.flap)
		errs = append(errs, err)
		add(faults.Cut, func(rule *faults.Rule) {
			rule.FlapMin = least
			rule.FlapMax = most
		})
	}

	if r.delay != 0 || r.jitter != 0 {
		add(faults.Delay, func(rule *faults.Rule) {
			rule.Delay, rule.Jitter = faults.Duration(r.delay), faults.Duration(r.jitter)
		})
	}
	if r.drop != 0 || r.retransmit != 0 {
		add(faults.Drop, func(rule *faults.Rule) {
			rule.Probability, rule.Retransmit = r.drop, faults.Duration(r.retransmit)
		})
	}
	if r.bandwidth != "" {
		var bytes scenario.Bandwidth
		errs = append(errs, bytes.UnmarshalText([]byte(r.bandwidth)))
		add(faults.Bandwidth, func(rule *faults.Rule) { rule.Bandwidth = int64(bytes) })
	}

	if len(rules) == 0 {
		errs = append(errs, errors.New("no action, want --cut, --delay, --drop or --bandwidth"))
	}

	errs = append(errs, r.validate(rules))
	return rules, errors.Join(errs...)
}

// validate performs the checks that do not depend on the transport. The node checks the rules again for its transport.
func (r linkFlags) validate(rules []faults.Rule) error {
	level := faults.ConnectionLevel
	if r.drop == 1 && r.retransmit == 0 {
		level = faults.DatagramLevel
	}
	for _, rule := range rules {
		if err := rule.WithDefaults(level).Validate(level); err != nil {
			return ruleError(err)
		}
	}
	return nil
}

// parseFlapRange parses a range such as 50ms-500ms. An empty text gives zeros.
func parseFlapRange(text string) (least, most faults.Duration, err error) {
	if text == "" {
		return 0, 0, nil
	}
	from, to, ok := strings.Cut(text, "-")
	if ok {
		err = errors.Join(least.UnmarshalText([]byte(from)), most.UnmarshalText([]byte(to)))
	}
	if !ok || err != nil {
		return 0, 0, fmt.Errorf("--flap: %q, want two durations as in 50ms-500ms", text)
	}
	return least, most, nil
}

// printLinkFaults prints the nodes' link rules, if there are any.
func printLinkFaults(w io.Writer, answers []server.FaultsAnswer) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	titled := false
	for _, a := range answers {
		for i, r := range a.Links {
			if !titled {
				fmt.Fprintln(table, "\nNODE\tLINK RULE\tNAME\tPEER\tDIRECTION\tLANE\tACTION\tLEVEL\tHITS")
				titled = true
			}
			name := cmp.Or(r.Name, "-")
			peer := "all"
			if r.Peer != raft.None {
				peer = fmt.Sprint(r.Peer)
			}
			fmt.Fprintf(table, "%d\t%d\t%s\t%s\t%s\t%s\t%s\t%s\t%d\n", a.Node, i+1, name, peer, r.Direction,
				cmp.Or(r.Lane, "all"), linkActionText(r), r.Level, r.Hits)
		}
	}

	return table.Flush()
}

// linkActionText describes a rule's action, such as "delay 5ms ± 1ms" or "cut".
func linkActionText(r faults.RuleState) string {
	switch r.Action {
	case faults.Cut:
		switch {
		case r.Healed:
			return fmt.Sprintf("cut, flapping %v-%v, healed now", time.Duration(r.FlapMin), time.Duration(r.FlapMax))
		case r.FlapMax > 0:
			return fmt.Sprintf("cut, flapping %v-%v", time.Duration(r.FlapMin), time.Duration(r.FlapMax))
		}
	case faults.Delay:
		return fmt.Sprintf("delay %v ± %v", time.Duration(r.Delay), time.Duration(r.Jitter))
	case faults.Drop:
		if r.Level == faults.ConnectionLevel {
			return fmt.Sprintf("drop %v, stalls %v", r.Probability, time.Duration(r.Retransmit))
		}
		return fmt.Sprintf("drop %v", r.Probability)
	case faults.Bandwidth:
		return fmt.Sprintf("bandwidth %d B/s", r.Bandwidth)
	}

	return string(r.Action)
}
