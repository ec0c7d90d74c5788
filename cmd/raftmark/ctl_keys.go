package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp"
	"github.com/raftmark/raftmark/server/control"
)

// newKeyCommands returns the get and set commands, which let users try a cluster without a Redis client.
func newKeyCommands(f *ctlFlags) []*cobra.Command {
	get := &cobra.Command{
		Use:   "get KEY",
		Short: "Read a key (linearizable)",
		Args:  wantArguments(1, 1, "raftmark ctl get: %d arguments, want a key"),
		RunE: func(cmd *cobra.Command, args []string) error {
			op := loadgen.Op{Kind: loadgen.Get, Key: []byte(args[0])}
			if err := f.operate(cmd, &op); err != nil {
				return err
			}
			if op.Value == nil {
				return fmt.Errorf("%q does not exist", args[0])
			}
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "%s\n", op.Value)
			return err
		},
	}

	set := &cobra.Command{
		Use:   "set KEY VALUE",
		Short: "Write a key and wait until a quorum has persisted it",
		Args:  wantArguments(2, 2, "raftmark ctl set: %d arguments, want a key and a value"),
		RunE: func(cmd *cobra.Command, args []string) error {
			op := loadgen.Op{Kind: loadgen.Set, Key: []byte(args[0]), Value: []byte(args[1])}
			if err := f.operate(cmd, &op); err != nil {
				return err
			}
			_, err := fmt.Fprintln(cmd.OutOrStdout(), "OK")
			return err
		},
	}

	commands := []*cobra.Command{get, set}
	for _, cmd := range commands {
		f.bind(cmd, 5*time.Second)
		addPasswordFlag(cmd, &f.passwordFile)
	}
	return commands
}

// operate finds the leader and executes one operation on it. The client repeats a write only if it was not applied.
func (f *ctlFlags) operate(cmd *cobra.Command, op *loadgen.Op) error {
	return f.do(cmd, func(ctx context.Context, c *control.Client) error {
		now, err := c.AwaitMembers(ctx)
		if err != nil {
			return err
		}

		var addresses []string
		for _, m := range now.Members {
			if m.Client != "" {
				addresses = append(addresses, m.Client)
			}
		}

		if len(addresses) == 0 {
			return errors.New("no member has a client port")
		}

		login, err := f.ports.clientCredentials(now.ClientTLS, f.passwordFile)
		if err != nil {
			return err
		}
		const fix = "start the nodes with --client-tls, or write every address of --admin with http:// to allow plaintext"
		if err := login.Check(fix, addresses...); err != nil {
			return fmt.Errorf("client ports: %w", err)
		}

		clk := clock.New()
		target, err := resp.New(resp.Options{
			Addrs:          addresses,
			TLS:            login.TLS,
			Password:       login.Secret,
			AllowPlaintext: login.AllowPlaintext,
			Clock:          clk,
			Conns:          1,
		})
		if err != nil {
			return err
		}
		if err := target.WaitReady(ctx); err != nil {
			return errors.Join(suggestCredentials(err), target.Close())
		}
		if end, ok := ctx.Deadline(); ok {
			op.Deadline = clk.Now() + time.Until(end)
		}

		return errors.Join(submit(target, op), target.Close())
	})
}

// submit executes op and waits for its outcome. If there is no reply, the operation may still have been applied.
func submit(target *resp.Target, op *loadgen.Op) error {
	ended := make(chan struct{})
	target.Submit(op, func(*loadgen.Op) { close(ended) })
	<-ended
	switch op.Outcome {
	case loadgen.OK:
		return nil
	case loadgen.Unknown:
		return fmt.Errorf("no reply, so the outcome is unknown: %w", op.Err)
	default:
		return fmt.Errorf("not executed: %w", op.Err)
	}
}
