package bench

import "github.com/raftmark/raftmark/bench/scenario"

// Scenario describes one experiment. [LoadScenario] returns one, and package scenario defines its fields.
type Scenario = scenario.Scenario
