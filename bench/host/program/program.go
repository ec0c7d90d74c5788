package program

import (
	"errors"
	"os"
	"slices"
)

// Command-line arguments for running this executable as a child process. ExitWithParent is a flag of the "node"
// command, and the others are subcommands.
const (
	ExitWithParent = "--exit-with-parent"
	ExchangeEnd    = "exchange-end"
	Wire           = "wire"
	Carried        = "carried"
	Disk           = "disk"
	Keep           = "keep"
	HostWatch      = "host-watch"
)

// ErrStartedAsNode reports that this process was started as a child, but tried to start children of its own.
var ErrStartedAsNode = errors.New("this executable was started as a node but does not implement the node " +
	"command: specify one that does, such as raftmark")

// Own is like [Path], but returns [ErrStartedAsNode] in a child process.
func Own() (string, error) {
	if len(os.Args) > 1 {
		switch command := os.Args[1]; {
		case command == "node" && slices.Contains(os.Args, ExitWithParent), command == ExchangeEnd, command == Wire,
			command == Disk, command == Keep:
			return "", ErrStartedAsNode
		}
	}
	return Path()
}
