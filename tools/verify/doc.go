// Command verify checks the numbers that Markdown files quote against stored results. make verify runs it on the README
// and the manual. Package [github.com/raftmark/raftmark/tools/verify/claims] has the syntax of a claim.
//
//	go run ./tools/verify [--write] FILE.md...
//
// It prints each mismatch with its query and the stored value. With --write, it first updates the files.
package main
