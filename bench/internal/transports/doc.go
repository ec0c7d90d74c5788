// Package transports benchmarks network transports without Raft. Package exchange provides the two endpoint processes.
// This package chooses the test cases, orders them, and summarizes them over runs.
//
//	run ──► two processes per arm ──► case 1: arms a, b, c ──► case 2: arms b, c, a ──► ... ──► medians
//
// On a busy host, a closed loop slows down without reporting an error, so a measurement is excluded if other processes
// used too much CPU.
package transports
