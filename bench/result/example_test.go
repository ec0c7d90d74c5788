package result_test

import (
	"fmt"

	"github.com/raftmark/raftmark/bench/result"
)

// This example prints the response times from a result directory that raftmark bench wrote.
func ExampleOpen() {
	stored, err := result.Open("testdata/standard")
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, arm := range stored.Summary.Arms {
		p99, ok := arm.Steady.ResponseUs.At(.99)
		if !ok {
			fmt.Println(arm.Name, "has too few operations for a p99")
			continue
		}
		fmt.Printf("%s: p99 %.2f ms\n", arm.Name, p99/1000)
	}
	// Output:
	// transport=tcp: p99 3.63 ms
	// transport=quic: p99 4.80 ms
}
