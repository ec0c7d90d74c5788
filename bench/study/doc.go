// Package study measures a series of scenarios, called cells, one at a time, and resumes after an interruption.
//
//	Folder ──Lock──────► one process per directory at a time
//	       ──Finished──► whether the cell already has a usable result for the same scenario
//	       ──Measure───► DIR/unfinished ──bench.Run──► DIR/cells/NAME/ summary.json manifest.json scenario.yaml …
//
// [Run] runs the network study, in which a cell is one load on one network: a round-trip time and a loss rate. A stack
// is a transport with its settings. One scenario measures the stacks of a cell, interleaved, on an emulated network.
// Package reports/network renders the cells.
package study
