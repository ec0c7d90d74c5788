// Package closedloop renders the report content for closed loops, in one process or through the client port. It shows
// throughput and service time by number of clients, compared with the baseline, a replicated log without Raft.
package closedloop
