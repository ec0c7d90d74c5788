package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/internal/interrupt"
)

// agentDirVariable is the environment variable for the agent's data directory, if --dir is not set.
const agentDirVariable = "RAFTMARK_AGENT_DIR"

// newAgentCommand returns the command that bench --hosts runs on each remote host.
func newAgentCommand() *cobra.Command {
	var dir string
	var wait bool
	cmd := &cobra.Command{
		Use:   "agent",
		Short: "Run nodes on this host for bench --hosts",
		Long: `Agent runs nodes on a remote host for raftmark bench --hosts, which starts it over ssh or kubectl exec.

It communicates over standard input and output, and has no listening port of its own. When its input closes, it
stops the nodes, removes their data and exits.`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if wait {
				return runAsInit(cmd.Context())
			}
			workDir, err := agentDir(dir)
			if err != nil {
				return err
			}
			interrupt.OutlivePipes()
			return bench.ServeAgent(cmd.Context(), workDir)
		},
	}

	cmd.Flags().StringVar(&dir, "dir", "",
		"data directory (default $"+agentDirVariable+", or raftmark in the user's cache directory)")
	cmd.Flags().BoolVar(&wait, "wait", false, "only reap orphaned processes, as PID 1 of a benchmark pod")
	return cmd
}

// newCarriedCommand returns the internal command that runs a benchmark on the host given by --load-host.
func newCarriedCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "carried",
		Short:  "Run a benchmark on the load host (internal)",
		Hidden: true,
		Args:   noArguments,
		RunE: func(*cobra.Command, []string) error {
			interrupt.OutlivePipes()
			return bench.ServeCarried()
		},
	}
}

func agentDir(given string) (string, error) {
	if dir := cmp.Or(given, os.Getenv(agentDirVariable)); dir != "" {
		if dir != "~" && !strings.HasPrefix(dir, "~/") {
			return filepath.Abs(dir)
		}
		home, err := os.UserHomeDir() // in a pod, no shell has expanded the tilde
		return filepath.Join(home, dir[1:]), err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("find a data directory: %w; specify one with --dir", err)
	}
	return filepath.Join(cache, "raftmark"), nil
}
