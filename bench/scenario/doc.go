// Package scenario describes an experiment as data: the keys of a scenario file with their defaults and bounds, the
// arms that its axes produce, and its expected duration. It runs nothing.
//
//	text ──Parse──► Scenario ──Validate──► Arms ──► one Scenario per arm, without axes
//
// The fields are documented in one place, bench/scenario/scenariodoc/keys.txt, from which the table of keys in
// docs/reference/scenarios.md is generated.
//
// Each kind of experiment has a file with its [Kind]: its section's defaults, bounds, ignored keys and duration
// estimate. Parse warns about an ignored key, and Arms rejects an ignored axis.
//
//	trials.go      faults, trial         fault trials
//	course.go      course                operational scenarios
//	capacity.go    capacity              closed loops through the client port
//	saturation.go  saturation            the search for the maximum rate
//	safety.go      safety                the search for safety violations
//	core.go        closed, open, stops   in-process loops without the client port
//	exchange.go    exchange              transports without Raft
//
// To add a kind, add such a file, an entry in sectionKinds, a field in Scenario and Clone, its keys in keys.txt, and
// its runner in package bench.
//
// A [Placement] determines where the nodes run. The network lab runs each node in its own network namespace, with
// emulated links. A testbed is a local cluster that is started from a system file, which describes another system.
package scenario
