// Package faultfs is a Pebble file system that injects delays, stalls and errors at run time.
//
//	log, state machine, snapshots ──► FS (applies its rules in order) ──► wrapped file system
//	                                  ▲
//	admin port, tests ────────────────┘ Add, Clear, Rules
//
// Example:
//
//	fs := faultfs.New(nil, dataDir)      // wraps the real file system
//	err := fs.Add(faultfs.Rule{Op: faultfs.Sync, Path: "log/", Action: faultfs.Stall})
//	fs.Clear()
//
// # Rules
//
// Each operation belongs to at most one kind:
//
//	sync     Sync, SyncData and SyncTo, on files and directories
//	write    Write, WriteAt, Preallocate
//	read     Read, ReadAt
//	create   Create, OpenReadWrite, ReuseForWrite, Link, Rename, MkdirAll
//	remove   Remove, RemoveAll
//	any      all of these
//
// A rule matches operations of one kind whose path contains a string. Paths are relative to the directory given to
// New and use slashes. A directory's path ends in a slash, so "log/" matches that directory and all its files. An
// operation with two names is matched by its new name, and an open file keeps the name with which it was opened.
//
// A rule skips the first After matches, and then applies to the next Count matches, or to all. Rules are evaluated in
// the order in which they were added, and each rule counts its own matches. After a delay or a stall, the operation
// continues. An error rule fails it with a *fs.PathError and a real errno. A short write writes half its bytes first.
//
// # Requirements for the caller
//
//  1. Treat a blocked or failed sync as not durable.
//  2. Call Clear or Close before waiting for a goroutine that may be stalled.
//
// # Invariants
//
//  1. Without rules, the overhead is one atomic load per operation.
//  2. An operation runs once or not at all, except for a short write.
//  3. A blocked operation resumes when its rule is cleared or the file system is closed.
//
// # Limitations
//
// FS does not corrupt or lose data; use vfs.NewCrashableMem for crashes. It does not fail Close, directory listings or
// opening a file for reading.
package faultfs
