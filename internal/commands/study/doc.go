// Package study measures transports over a grid of networks, one cell at a time, and resumes where it stopped.
//
//	err := study.Run(ctx, study.Options{Dir: "results/network", Plan: study.Quick()})
//
// A cell is one network: a round-trip time and a loss rate. A stack is a transport with its settings. One scenario
// measures all stacks of a cell, interleaved, in the network lab, and stores the result in DIR/cells/NAME. Package
// reports/network renders the cells.
package study
