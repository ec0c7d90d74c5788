// Package applies holds the table of which flags, kinds of scenario, placements and parts of the overview combine.
//
//	Rules ─┬─► scenario.Validate, bench.Options.Validate
//	       ├─► raftmark bench and its overview, with and without --dry-run
//	       └─► docs/reference/scenarios.md
//
// A feature is a flag, such as "--hosts", or a name from this package. A caller lists the features of its benchmark,
// and asks about some of them. That list must be complete for the Without column of the rules that it asks about.
//
// Whether a scenario key has an effect depends on the values of other keys; see Scenario.Unused. After an edit, run
//
//	go test ./cmd/raftmark -run TestScenariosPage -update
package applies
