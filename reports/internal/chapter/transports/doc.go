// Package transports renders the report content for transport benchmarks, which run without Raft. It shows the cost of
// a message between two nodes, and whether a saturated lane delays heartbeats.
package transports
