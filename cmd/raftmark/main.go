package main

import (
	"context"
	"os"

	"github.com/raftmark/raftmark/internal/child"
)

func main() {
	if startsLocalNode(os.Args[1:]) {
		child.ExecWithSlack()
	}
	os.Exit(run(context.Background(), os.Args[1:], os.Stdout, os.Stderr))
}
