// Package transports is the experiment that measures transports without Raft. Package exchange provides the pair of
// processes; this package chooses the measurement points, orders them and summarizes them over runs.
//
//	run ──► one pair per arm ──► point 1: arm a, b, c ──► point 2: arm c, b, a ──► ... ──► medians over runs
//
// Closed loops slow down silently on a busy host, so a measurement is excluded if other processes used too much CPU.
package transports
