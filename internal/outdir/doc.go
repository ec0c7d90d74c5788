// Package outdir writes into directories that also hold the user's files. It replaces and deletes only what raftmark
// wrote there.
//
//	fill ──► temporary directory ──► check every target ──► rename each file ──► delete the previous page's other charts
//
// Example:
//
//	err := outdir.Update(dir, func(fresh string) error { return plot.Write(fresh, figures) })
//
// Ownership follows from the content of a file (see [Foreign]), and there is no list of owned files. A list would be
// missing from the output of earlier releases, would conflict in every git merge, and would not notice that the user
// has replaced a file.
//
// Invariants:
//
//  1. If any target belongs to the user, [Update] changes nothing.
//  2. Each file is replaced atomically. After an interruption, the same call completes the update.
//  3. A generated file with git conflict markers still belongs to raftmark, so the next update resolves the conflict.
//
// The package does not protect edits to a generated file, or a file that the user names as an output.
package outdir
