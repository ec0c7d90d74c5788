// Package capacity implements the experiment that measures a closed loop through the client port.
//
// A run applies one load, whose number of clients changes from level to level, and verifies its writes like any other.
// The levels are measured in turns. A cluster may go on flushing and compacting after its turn, when that work no
// longer competes with the load. So the run adds its CPU time, divided by the number of CPUs, to the
// measured time.
package capacity
