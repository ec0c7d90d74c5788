// Package study measures a series of scenarios, one cell at a time, and resumes after an interruption.
//
//	Folder ──Lock──────► one study or league at a time
//	       ──Finished──► does the cell have a result of the same scenario that noise did not invalidate?
//	       ──Measure───► DIR/unfinished ──bench.Run──► DIR/cells/NAME/ summary.json manifest.json scenario.yaml …
//
// [Run] is the network study, in which a cell is one network: a round-trip time and a loss rate. A stack is a transport
// with its settings. One scenario measures all stacks of a cell, interleaved, in the network lab. Package
// reports/network renders the cells. The league of bench/peers uses a [Folder] for its own cells.
package study
