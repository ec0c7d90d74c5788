package loadgen_test

import (
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// This example calls a function 1,000 times per second for half a second, whether or not the function keeps up.
func ExampleTargetFunc() {
	target := loadgen.TargetFunc(func(ctx context.Context, op *loadgen.Op) error {
		time.Sleep(2 * time.Millisecond) // the work to measure, which would use op.Key and op.Value
		return nil
	})
	histograms := loadgen.NewHistograms()
	generator, err := loadgen.New(loadgen.Options{Rate: 1000, Duration: 500 * time.Millisecond}, target, histograms)
	if err != nil {
		fmt.Println(err)
		return
	}
	if err := generator.Run(context.Background()); err != nil {
		fmt.Println(err)
	}

	stats := histograms.Stats()
	p99, hasEnoughSamples := stats.ResponseUs.At(.99)
	fmt.Println(stats.OK, "calls ended ok,", stats.NotOK(), "did not")
	fmt.Println("p99 is 2 ms or more:", hasEnoughSamples && p99 >= 2000)
	// Output:
	// 500 calls ended ok, 0 did not
	// p99 is 2 ms or more: true
}
