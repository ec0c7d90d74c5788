// Package inproc renders the report content for in-process, closed-loop benchmarks. It shows throughput and service
// time by number of clients, compared with the baseline, a replicated log without Raft.
package inproc
