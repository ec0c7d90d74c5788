package main

import (
	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/host/netlab/relay"
)

// newWireCommand returns the internal command that relays packets over the emulated links between network namespaces.
func newWireCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "wire",
		Short:  "Relay packets for the network lab (internal)",
		Hidden: true,
		Args:   noArguments,
		RunE:   func(cmd *cobra.Command, _ []string) error { return relay.Main(cmd.InOrStdin(), cmd.OutOrStdout()) },
	}
}
