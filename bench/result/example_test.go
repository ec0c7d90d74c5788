package result_test

import (
	"errors"
	"fmt"
	"log"
	"os"

	"github.com/raftmark/raftmark/bench/analysis"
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

// This example lists the stored operations that took more than 100 ms.
func ExampleResult_Ops() {
	stored, err := result.Open("results/today")
	if err != nil {
		log.Fatal(err)
	}
	for op, err := range stored.Ops() {
		if err != nil {
			log.Fatal(err)
		}
		if us := op.DoneUs - op.IntendedUs; us > 100_000 {
			fmt.Println(op.Arm, op.Kind, op.Outcome, us/1000, "ms")
		}
	}
}

// This example writes a copy of a result without its raw data.
func ExampleCreate() {
	stored, err := result.Open("testdata/standard")
	if err != nil {
		log.Fatal(err)
	}
	dir, err := os.MkdirTemp("", "result")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)

	w, err := result.Create(dir)
	if err != nil {
		log.Fatal(err)
	}
	err = errors.Join(
		w.WriteManifest(stored.Manifest),
		w.WriteTrials(stored.Trials),
		w.WriteSummary(stored.Summary), // after the manifest and the trials, because the exports include their data
		w.WriteCI(stored.Summary, analysis.Tabulate(stored)),
		w.Close(),
	)
	if err != nil {
		log.Fatal(err)
	}

	copied, err := result.Open(dir)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(len(copied.Summary.Arms), "arms")
	// Output: 2 arms
}
