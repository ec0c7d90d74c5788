package main

import (
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/clusterview"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/learn"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/localweb"
	"github.com/raftmark/raftmark/reports/page"
)

func newLearnCommand() *cobra.Command {
	var port int
	cmd := &cobra.Command{
		Use:   "learn",
		Short: "Serve interactive Raft lessons that run the real core",
		Long: `Serve interactive Raft lessons on the loopback interface until interrupted. The lessons cover elections, log
replication, failures, safety and membership changes. They run raftmark's Raft core on a simulated network and disks.`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if port < 0 || port > 65535 {
				return exit.Usage(fmt.Errorf("--port %d: must be 0 to 65535", port))
			}

			server, err := localweb.Start(port, page.Style(), learn.Files(), clusterview.Files())
			if err != nil {
				return err
			}
			defer server.Close()

			server.Public("GET /answer", func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				_, _ = w.Write(learn.Answer(r.URL.RawQuery)) // fails only if the browser has disconnected
			})
			fmt.Fprintf(cmd.OutOrStdout(), "lessons: %s\nCtrl-C stops the server.\n", server.URL())
			<-cmd.Context().Done()
			return nil
		},
	}
	cmd.Flags().IntVar(&port, "port", 0, "port to listen on (default a free port)")
	return cmd
}
