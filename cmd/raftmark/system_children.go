package main

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/host/fusedisk"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/system/supervisor"
)

// newDiskCommand returns the command that serves the FUSE file system for a node's data directory.
func newDiskCommand() *cobra.Command {
	return newWorkerCommand(program.Disk, "Serve a node's disk (internal)", fusedisk.Main)
}

// newSupervisorCommand returns the command that supervises the processes of a node.
func newSupervisorCommand() *cobra.Command {
	return newWorkerCommand(program.Keep, "Supervise a node's processes (internal)", supervisor.Main)
}

func newWorkerCommand(name, short string, main func(io.Reader, io.Writer) error) *cobra.Command {
	return &cobra.Command{
		Use:   name,
		Short: short,
		Args:  noArguments,
		RunE:  func(cmd *cobra.Command, _ []string) error { return main(cmd.InOrStdin(), cmd.OutOrStdout()) },
	}
}
