package loadgen_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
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

// mapTarget is a [loadgen.Target] that stores each value in a map. Unlike a TargetFunc, a Target may complete its
// operations asynchronously.
type mapTarget struct{ values sync.Map }

func (t *mapTarget) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	t.values.Store(string(op.Key), string(op.Value)) // copies both, because the generator reuses their buffers
	op.Outcome = loadgen.OK
	op.Attempts = 1
	done(op)
}

func (t *mapTarget) Close() error { return nil }

// okCounter is a [loadgen.Recorder] that counts the successful operations.
type okCounter struct{ count atomic.Int64 }

func (c *okCounter) Record(op *loadgen.Op) {
	if op.Outcome == loadgen.OK {
		c.count.Add(1)
	}
}

// This example has its own target and its own recorder.
func ExampleTarget() {
	var counter okCounter
	generator, err := loadgen.New(loadgen.Options{Rate: 1000, Duration: 50 * time.Millisecond}, &mapTarget{}, &counter)
	if err != nil {
		fmt.Println(err)
		return
	}
	if err := generator.Run(context.Background()); err != nil {
		fmt.Println(err)
	}
	fmt.Println(counter.count.Load(), "operations")
	// Output: 50 operations
}
