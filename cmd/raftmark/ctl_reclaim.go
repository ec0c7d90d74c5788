package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/server/control"
)

func newReclaimCommand(f *ctlFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "reclaim",
		Short: "Free the disk space of deleted and overwritten data now",
		Long: `Compact the log and the state machine of each node that --admin names, one node after the other.
The nodes keep serving. A node also does this by itself after many keys were deleted.`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			admins, err := f.addresses(cmd)
			if err != nil {
				return err
			}
			return f.do(cmd, func(ctx context.Context, c *control.Client) error {
				var errs []error
				for _, address := range admins {
					a, err := c.Reclaim(ctx, address)
					if err != nil {
						errs = append(errs, fmt.Errorf("%s: %w", address, err))
						continue
					}
					fmt.Fprintf(cmd.OutOrStdout(), "node %d: %d MiB free on its disk, %d MiB before\n",
						a.Node, a.FreeBytes>>20, a.FreeBytesBefore>>20)
				}
				return exit.OneLine(errors.Join(errs...))
			})
		},
	}
	f.bind(cmd, time.Hour)
	return cmd
}
