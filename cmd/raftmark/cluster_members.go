package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/localcluster"
)

func newClusterAddCommand(dir *string) *cobra.Command {
	return &cobra.Command{
		Use:   "add",
		Short: "Add a node to the local cluster",
		Long:  "Start a new node and add it to the local cluster. It joins as a learner, and is promoted once caught up.",
		Args:  noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			n, err := localcluster.Add(cmd.Context(), *dir)
			if err != nil {
				return err
			}

			state, _, err := localcluster.Read(*dir)
			scheme := state.Security.AdminScheme()
			fmt.Fprintf(cmd.OutOrStdout(), "node %d  redis %s  admin %s://%s\n", n.ID, n.Client, scheme, n.Admin)
			return err
		},
	}
}

func newClusterRemoveCommand(dir *string) *cobra.Command {
	return &cobra.Command{
		Use:   "remove ID",
		Short: "Remove a node from the local cluster permanently and stop it, keeping its data",
		Args:  wantArguments(1, 1, "got %d node IDs, want one"),
		RunE: func(cmd *cobra.Command, args []string) error {
			ids, err := parseIDs(args)
			if err != nil {
				return err
			}
			if err := localcluster.Remove(cmd.Context(), *dir, ids[0]); err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "node %d is removed and stopped; its ID cannot be reused\n", ids[0])
			return nil
		},
	}
}
