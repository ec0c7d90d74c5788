package main

import (
	"context"
	"os"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/program"
)

func main() {
	// Prepare the process: its name in ps and, if it starts a node, its timer slack.
	program.RestoreName()
	child.ExecWithSlack(func() bool { return startsLocalNode(os.Args[1:]) })

	os.Exit(run(context.Background(), os.Args[1:], os.Stdout, os.Stderr))
}
