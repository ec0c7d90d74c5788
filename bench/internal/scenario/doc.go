// Package scenario is an experiment as data: what a scenario file says, its defaults and bounds, the arms that its axes
// make, and how long it will take.
//
//	text ──Parse──► Scenario ──Validate──► Arms ──► one Scenario an arm, without axes
//
// Each kind of experiment has a section, in a file of its own with all that is to be known of it as data: the struct,
// the defaults, the bounds, and the time that it takes.
//
//	trials.go      faults, trial      failover trials
//	course.go      course             a fixed order of steps
//	saturation.go  saturation         the search for the knee
//	core.go        closed, open, stops   loops at the core, in one process
//	exchange.go    exchange           transports alone
//
// A new kind adds such a file, lines in Scenario, Clone, HasSteady, plannedRun and Validate, and a row in effectRules:
// the table of keys that an experiment ignores. Parse refuses such a key, and Arms refuses such an axis.
//
// It runs nothing.
package scenario
