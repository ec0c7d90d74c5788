// Package promise checks the public API (exported names, flags, file keys, routes) against the compatibility promise.
//
//	released.txt ────────┐
//	released-COMMIT.txt ─┤
//	additions.txt ───────┴─► Read ──► Promises ──► Broken(current surface) ──► one line per difference
//
// Each line of these files is "name: description". released.txt lists the first release, and each released-COMMIT.txt
// lists what a later release added. They are never edited. additions.txt lists the names added since the last release,
// and is renamed at the next one. Each of its paragraphs begins with a "# ..." comment that says who needs those names.
// This prevents accidental removals and accidental exports.
//
// The package is used by the tests of internal/tidy (exported names), cmd/raftmark (commands, flags, keys of files and
// replies) and server (routes, Redis commands). Its own tests include a program that was written for the first release.
package promise
