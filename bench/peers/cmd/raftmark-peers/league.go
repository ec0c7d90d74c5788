package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/peers/league"
	"github.com/raftmark/raftmark/internal/exit"
)

var errLeagueRemoved = errors.New("league only prints a stored league, with --draw; to measure a server, run: " +
	"raftmark bench failover --system NAME")

func newLeagueCommand() *cobra.Command {
	var dir string
	var draw bool
	cmd := &cobra.Command{
		Use:   "league --draw",
		Short: "Print a failover league that an earlier release measured",
		Long: `Print every row of a stored league. To measure a server, use raftmark bench --system.

Exit codes: 5 if no row is valid; 6 if a row lost acknowledged writes, unless it has the shipped settings.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !draw {
				return exit.Usage(errLeagueRemoved)
			}
			return printLeague(cmd, dir)
		},
	}
	cmd.Flags().StringVarP(&dir, "output", "o", "results/league", "directory of the league")
	cmd.Flags().BoolVar(&draw, "draw", false, "print the stored rows")
	cmd.SetFlagErrorFunc(func(_ *cobra.Command, err error) error {
		return exit.Usage(fmt.Errorf("%w: %w", err, errLeagueRemoved))
	})
	return cmd
}

func printLeague(cmd *cobra.Command, dir string) error {
	l, err := league.Read(dir)
	if err != nil {
		return err
	}

	fmt.Fprint(cmd.OutOrStdout(), l.Text())
	switch {
	case len(l.Unsafe()) > 0:
		return exit.Error{Code: exit.Unsafe}
	case !l.HasValidRow():
		return exit.Error{Code: exit.Invalid}
	}
	return nil
}
