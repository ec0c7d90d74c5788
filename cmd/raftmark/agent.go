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

// agentDirVariable names the folder of an agent that is told none.
const agentDirVariable = "RAFTMARK_AGENT_DIR"

// newAgentCommand returns the far end of bench --hosts.
func newAgentCommand() *cobra.Command {
	var dir string
	var wait bool
	cmd := &cobra.Command{
		Use:   "agent",
		Short: "The far end of bench --hosts, over standard input and output",
		Long: `Agent does on another host what raftmark bench --hosts asks: it runs nodes, and keeps their data in a folder
that goes with it. It speaks over its standard input and output, and ends with them; nothing listens.

Bench starts it, over ssh or kubectl exec.`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if wait {
				return waitAsFirst(cmd.Context())
			}
			folder, err := agentDir(dir)
			if err != nil {
				return err
			}
			interrupt.OutlivePipes()
			return bench.ServeAgent(cmd.Context(), folder)
		},
	}
	cmd.Flags().StringVar(&dir, "dir", "",
		"folder for data (default $"+agentDirVariable+", or raftmark in the user's cache)")
	cmd.Flags().BoolVar(&wait, "wait", false, "only wait, as the first process of a pod in which agents are started")
	return cmd
}

// newCarriedCommand returns the command that a benchmark starts on the host of its clients. Nobody else uses it.
func newCarriedCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "carried",
		Short:  "A benchmark for another one: a job on standard input, its outcome on standard output",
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
		home, err := os.UserHomeDir() // no shell has expanded it in a pod
		return filepath.Join(home, dir[1:]), err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("find a folder for data: %w; name one with --dir", err)
	}
	return filepath.Join(cache, "raftmark"), nil
}
