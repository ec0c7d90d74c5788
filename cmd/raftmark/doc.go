// Command raftmark benchmarks Raft clusters, analyses the results, and runs and administers the clusters themselves.
//
//	$ raftmark bench quick
//	$ raftmark cluster up -n 3
//	$ raftmark --help
//
// docs/reference/commands.md lists all commands, flags and exit codes.
//
// This package only parses flags, calls the other packages, and turns their errors into exit codes. Each command is
// implemented in the file of the same name.
//
// The flag tables of the help come from pflag. The manual page does not use cobra/doc, which reads help texts as
// Markdown, so that it drops words such as <name>, and which has no flag groups.
//
// An arm is one configuration that a benchmark measures. A system file describes how to run a third-party system. The
// network lab is a set of Linux network namespaces connected by emulated links.
package main
