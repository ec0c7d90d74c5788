package bench_test

import (
	"context"
	"fmt"
	"log"

	"github.com/raftmark/raftmark/bench"
)

// This example runs a built-in scenario. Package reports renders the result directory.
func ExampleRun() {
	scenario, err := bench.LoadScenario("standard")
	if err != nil {
		log.Fatal(err)
	}

	outcome, err := bench.Run(context.Background(), bench.Options{
		Scenario:   scenario,
		Dir:        "results/today",
		Executable: "raftmark",
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(outcome.Dir, outcome.Summary.Verdict)
}

// This example changes a scenario while it is loaded. The notes name the keys and axes that then have no effect.
func ExampleLoadScenarioWith() {
	scenario, notes, err := bench.LoadScenarioWith("standard", func(s *bench.Scenario) error {
		s.Nodes = 5
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(scenario.Name, scenario.Nodes, notes)
	// Output: standard 5 []
}
