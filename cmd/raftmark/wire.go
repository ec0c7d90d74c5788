package main

import (
	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/internal/harness/netlab/wire"
)

// newWireCommand returns the command that a network lab starts its wire with. Nobody else uses it.
func newWireCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "wire",
		Short:  "Relay packets for the network lab (internal)",
		Hidden: true,
		Args:   noArguments,
		RunE:   func(cmd *cobra.Command, _ []string) error { return wire.Main(cmd.InOrStdin(), cmd.OutOrStdout()) },
	}
}
