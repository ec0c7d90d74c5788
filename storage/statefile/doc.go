// Package statefile persists an in-memory state machine in one file, which it replaces atomically.
//
// [File.Save] streams a snapshot view of the state machine to STATE.tmp, fsyncs that file, renames it to STATE and
// fsyncs the directory. [Open] loads the state at startup.
//
// Usage:
//
//	file, err := statefile.Open(fsys, dir, load)
//	err = file.Save(view.Index(), view.Stream)
//
// The state machine defines the content and detects its corruption. A crash leaves either the old or the new state.
// After a disk error, all later writes return that error.
package statefile
