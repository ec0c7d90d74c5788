// Package statefile persists an in-memory state machine in one file, which it replaces atomically.
//
//	view ── stream ──► STATE.tmp ── fsync, rename, fsync directory ──► STATE ──► Open ──► state machine
//
// Usage:
//
//	file, err := statefile.Open(fsys, dir, load)
//	err = file.Save(view.Index(), view.Stream)
//
// The state machine defines the content and detects its corruption. A crash leaves either the old or the new state.
// After a disk error, all later writes return that error.
package statefile
