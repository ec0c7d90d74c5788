// Package stuck shows what the node processes of a failed test were doing: the states of their threads, and their
// goroutines.
//
// need.Cluster calls [Report] when a test has failed, which prints the goroutines of nodes whose start timed out. A
// helper that knows of a failure while the nodes still run calls it at that moment, before they are shut down.
package stuck
