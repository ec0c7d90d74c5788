package main

import (
	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/exchange"
)

// newExchangeEndCommand returns the internal command that runs one of the two endpoints of the transport benchmark.
func newExchangeEndCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "exchange-end",
		Short: "Run one endpoint of bench transport, controlled over standard input and output (internal)",
		Args:  noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return exchange.Serve(cmd.Context(), cmd.InOrStdin(), cmd.OutOrStdout())
		},
	}
}
