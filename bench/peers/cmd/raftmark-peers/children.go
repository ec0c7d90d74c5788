package main

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/host/fusedisk"
	wire "github.com/raftmark/raftmark/bench/host/netlab/relay"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/system/natsclient"
	"github.com/raftmark/raftmark/bench/system/supervisor"
)

// newChildCommands returns the hidden commands that this program runs in its child processes.
func newChildCommands() (all []*cobra.Command) {
	for _, child := range []struct {
		name, short string
		main        func(io.Reader, io.Writer) error
	}{
		{program.Disk, "Serve a node's disk (internal)", fusedisk.Main},
		{program.Keep, "Supervise a node's processes (internal)", supervisor.Main},
		{program.Wire, "Relay packets between nodes (internal)", wire.Main},
	} {
		all = append(all, &cobra.Command{
			Use: child.name, Short: child.short, Hidden: true, Args: cobra.NoArgs,
			RunE: func(cmd *cobra.Command, _ []string) error { return child.main(cmd.InOrStdin(), cmd.OutOrStdout()) },
		})
	}
	return append(all, &cobra.Command{
		Use: "nats-client", Short: "Run the client process for NATS JetStream (internal)", Hidden: true, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return natsclient.Serve(cmd.Context(), cmd.InOrStdin(), cmd.OutOrStdout())
		},
	})
}
