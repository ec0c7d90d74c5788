package resp_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp"
)

// This example measures a running cluster, such as that of raftmark cluster up. The target finds the leader.
func ExampleNew() {
	target, err := resp.New(resp.Options{Addrs: []string{"127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003"}})
	if err != nil {
		log.Fatal(err)
	}
	defer target.Close()

	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := target.WaitReady(ctx); err != nil {
		log.Fatal(err)
	}

	histograms := loadgen.NewHistograms()
	generator, err := loadgen.New(loadgen.Options{Rate: 5000, Duration: 10 * time.Second}, target, histograms)
	if err != nil {
		log.Fatal(err)
	}
	if err := generator.Run(ctx); err != nil {
		log.Fatal(err)
	}

	if p99, ok := histograms.Stats().ResponseUs.At(.99); ok {
		fmt.Printf("p99 %.2f ms\n", p99/1000)
	}
}
