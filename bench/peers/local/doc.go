// Package local runs the nodes of other Raft libraries as an in-process cluster, and records the commands that they
// apply. It contains no tuning that affects a measurement.
package local
