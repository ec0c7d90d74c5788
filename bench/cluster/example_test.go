package cluster_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
)

// This example starts three processes, kills the leader, and restarts it after the election.
func ExampleStart() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	c, err := cluster.Start(ctx, cluster.Options{Nodes: 3, Dir: "cluster-data", Binary: "raftmark"})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	leader, err := c.Leader(ctx)
	if err != nil {
		log.Fatal(err)
	}
	signaled, exited, err := leader.Kill()
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("the leader exited after", exited-signaled)

	for ctx.Err() == nil {
		if _, err := c.Leader(ctx); err == nil { // fails until the other nodes have elected a leader
			break
		}
		time.Sleep(10 * time.Millisecond)
	}
	if err := leader.Restart(ctx); err != nil {
		log.Fatal(err)
	}
}
