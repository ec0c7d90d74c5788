// Package elections reproduces Figure 16 of the Raft paper. It runs the simulation that package election implements,
// and writes the result directory. It starts no processes.
package elections
