// Package overview defines the directory that raftmark bench overview writes and package reports renders.
//
// An overview has no measurements of its own. Its index, overview.json, lists the result directories of the benchmarks
// that it summarizes, called its parts. Each part is inside the overview's directory or next to it, so the directories
// can be moved or published together.
package overview
