// Package capacity implements the experiment that measures a closed loop through the client port.
//
// A run applies one load, whose number of clients changes from level to level, and verifies its writes like any other.
// The levels are measured in turns. A cluster keeps its turn while it flushes or compacts, so that this work slows its
// own load down, and not that of another arm. Some work remains between and after the slices. The run adds its CPU
// time, divided by the number of CPUs, to the measured time. Work that uses little CPU time can go undetected.
package capacity
