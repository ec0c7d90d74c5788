// Package datafiles protects a node from cleanup jobs. Its file system keeps working if files without data disappear,
// and detects the loss of files that a restart needs.
//
//	engine ── create, link, rename, remove ──► FS ──► the files that should exist
//	timer ──► FS.Check ──► stat ──► lost file ──► Engine.Needed ──► error, or Engine.Repair
//
// Example:
//
//	files := datafiles.New(pebble.SystemFS())
//	err := files.Watch(storage.LogDir(dir))
//	log, err := pebble.OpenAfter(options, files, nil) // calls Register
//	err = files.Check()
//
// # Requirements for the caller
//
//  1. Call Watch with the data directory locked, and before an engine opens it.
//  2. Change the watched files only through the FS.
//
// # Invariants
//
//  1. A file is forgotten before the FS removes or replaces it, and recorded after it exists. A finding counts only if
//     the file's record outlived the inspection, so an engine's own work never looks like a loss.
//  2. Open files are not wrapped, so their reads, writes and syncs cost nothing more, and never wait for Check.
//
// # Limitations
//
// Check verifies no checksums. It misses a file that is replaced by a stale copy and closed between two checks, and a
// truncation that removes only bytes written since the previous check.
//
// # Coverage
//
// Markers and other files that would be empty hold one byte, so that find -empty -delete spares them. Each check covers
// the new and open files, and 256 of the others in turn. With thousands of tables, the loss of one is therefore found
// after some seconds.
package datafiles
