// Package loadcommand implements the load command for any protocol. raftmark load uses the Redis protocol, and
// raftmark-peers load uses etcd's. They share flags, schedules, workloads, validity rules and output.
//
//	flags ──► loadgen.Options ──► loadgen.Generator ──► space.Guard ──► Target (from the Destination)
//	                                     │
//	                                     └──► Report: text or JSON, exit code; history, --verify, --all-ops
//
// A program passes a [Destination] and gets a command:
//
//	root.AddCommand(loadcommand.New(loadcommand.Destination{AddressFlag: "targets", ...}))
//
// The command's PreRunE only validates the flags, so tests can check the commands shown in the docs.
//
// # Requirements for a Destination
//
//  1. Check reports, without connecting, every configuration error that Open would.
//  2. Open returns immediately. The Target connects in the background, and WaitReady blocks until it can serve.
//  3. Settings returns the effective settings in a form that encodes as JSON, so that a reader can repeat the run.
package loadcommand
