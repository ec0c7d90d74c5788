package main

import (
	"context"
	"os"

	"github.com/raftmark/raftmark/internal/child"
	own "github.com/raftmark/raftmark/internal/program"
)

func main() {
	own.RestoreName()
	child.ExecWithSlack(func() bool { return startsLocalNode(os.Args[1:]) })
	os.Exit(run(context.Background(), os.Args[1:], os.Stdout, os.Stderr))
}
