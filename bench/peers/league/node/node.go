// Package node runs all processes of one server node, and kills, shuts down or pauses them together. Package
// internal/harness/supervisor implements it.
package node

import (
	"io"

	"github.com/raftmark/raftmark/internal/harness/supervisor"
)

type (
	// Options list the processes of a node.
	Options = supervisor.Options
	// Node is the set of processes of one node.
	Node = supervisor.Node
)

// Start starts the processes of a node.
func Start(o Options) (*Node, error) { return supervisor.Start(o) }

// Main runs the supervisor of a node. A program that calls Start must call Main from its "keep" subcommand.
func Main(in io.Reader, out io.Writer) error { return supervisor.Main(in, out) }
