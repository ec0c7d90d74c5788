// Package scenario describes an experiment as data: the keys of a scenario file with their defaults and bounds, the
// arms that its axes produce, and its expected duration. It runs nothing.
//
//	text ──Parse──► Scenario ──Validate──► Arms ──► one Scenario per arm, without axes
//
// The fields are documented in one place, internal/harness/scenariodoc/keys.txt, from which the doc comment of
// bench.Scenario is generated.
//
// Each kind of experiment has a file with its section's type, defaults, bounds and duration estimate:
//
//	trials.go      faults, trial         fault trials
//	course.go      course                operational scenarios
//	saturation.go  saturation            the search for the knee
//	core.go        closed, open, stops   in-process loops without the client port
//	exchange.go    exchange              transports without Raft
//
// A new kind adds such a file, its keys in keys.txt, cases in Scenario, Clone, HasSteady, plannedRun and Validate, and
// a row in effectRules. That table lists the keys that an experiment ignores: Parse refuses such a key, and Arms
// refuses such an axis.
package scenario
