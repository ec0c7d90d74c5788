package main

import (
	"context"
	"os"

	"github.com/raftmark/raftmark/internal/child"
)

func main() {
	child.ExecWithSlack(func() bool { return startsLocalNode(os.Args[1:]) })
	os.Exit(run(context.Background(), os.Args[1:], os.Stdout, os.Stderr))
}
