// Package runs holds the code that the on-disk raft logs share. It splits an append into runs, which are sequences of
// consecutive entries stored together, and assembles reads from runs.
//
//	Append: spans ──► Plan (truncation and append) ──► Cutter (runs) ──► the log's on-disk format
//	Read:   the log's on-disk format ──► runs ──► Reading ──► one span
//
// It also enforces the preconditions of replica.Log for appends and compactions.
package runs
