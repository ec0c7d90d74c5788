// Package capacity implements the experiment that measures a closed loop through the client port.
//
// A run applies one load, whose number of clients changes from level to level, and verifies its writes like any other.
// The levels are measured in turns. If a cluster has flushed or compacted during another arm's turn, it keeps its next
// turn until that work ends, so that the rest slows only its own load down. The run adds the CPU time of the work
// between and after the slices, divided by the number of CPUs, to the measured time. Brief work can go undetected.
//
// If the scenario has an open section, an open loop at each of its rates follows on the same cluster. The levels come
// first, so it cannot affect them.
package capacity
