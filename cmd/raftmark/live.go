package main

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/live"
	"github.com/raftmark/raftmark/reports/page"
)

// startBenchPage serves a benchmark's live dashboard if --live is set. It stores the dashboard's state, a live.Board,
// in the command's context.
func startBenchPage(cmd *cobra.Command, wanted bool, scenarios []scenario.Scenario) (stop func(), err error) {
	if !wanted {
		return func() {}, nil
	}

	var names []string
	for _, s := range scenarios {
		names = append(names, s.Name)
	}

	board := live.NewBoard("Benchmark: " + strings.Join(names, ", "))
	server, err := live.Serve(board, nil, page.Style())
	if err != nil {
		return nil, err
	}

	fmt.Fprintf(cmd.OutOrStdout(), "live page: %s\n", server.PrivateURL())
	cmd.SetContext(live.With(cmd.Context(), board))
	return func() {
		board.Finish()
		server.Close()
	}, nil
}

// showProgress makes an experiment pass each update to show, and appear on the live page if there is one.
func showProgress(cmd *cobra.Command, opts *bench.Options, show func(bench.Update)) {
	board := live.From(cmd.Context())
	if board == nil {
		opts.Report = show
		return
	}

	board.ClearCluster() // remove the previous scenario's cluster
	opts.Dashboard = board
	opts.Report = func(u bench.Update) {
		show(u)
		if u.Note != "" {
			board.Note(strings.TrimSpace(u.String())) // unlike u.Note, u.String names the fault
			return
		}
		if u.Phase == faultkind.NoOp {
			u.Phase = "undisturbed"
		}

		parts := []string{strings.TrimSuffix(fmt.Sprintf("run %d of %d", u.Run, u.Runs), " of 0"), u.Arm, u.Phase}
		if u.Trials > 0 {
			parts = append(parts, fmt.Sprintf("trial %d of %d", u.Trial, u.Trials))
		}

		text := strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), " · ")
		board.SetProgress(live.Progress{Text: text, ElapsedS: u.ElapsedS, LeftS: u.LeftS})
		board.SetLeader(u.Run, u.Leader, u.Term)
		if u.Offered > 0 {
			board.AddSecond(u.Achieved, u.P50Us, u.P99Us)
		}
	}
}

// startClusterPage serves a local cluster's live dashboard, and starts its fault injection controls and background
// load.
func startClusterPage(w io.Writer, c *cluster.Cluster, dir string) (stop func() error, err error) {
	board := live.NewBoard("Local cluster")
	controls, err := live.Control(board, c, dir)
	if err != nil {
		return nil, err
	}

	server, err := live.Serve(board, controls, page.Style())
	if err != nil {
		return nil, errors.Join(err, controls.Close())
	}

	fmt.Fprintf(w, "\nlive page: %s\nIts load is %d writes per second, to the keys %s*.\n",
		server.PrivateURL(), live.RateDefault, live.KeyPrefix)
	return func() error {
		server.Close()
		return controls.Close()
	}, nil
}
