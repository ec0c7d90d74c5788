// Package runs holds the code that the on-disk raft logs share. It splits an append into runs, which are sequences of
// consecutive entries stored together, and assembles reads from runs.
//
//	Append's spans ──► Plan: truncation and append ──► Cutter: runs ──► the log's own format
//	Read           ◄── Reading ◄──────────────────────────── runs ◄──┘
//
// It also enforces the preconditions of replica.Log for appends and compactions.
package runs
