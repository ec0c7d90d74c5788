// Package space keeps a load from filling servers that raftmark did not start. A full server evicts its user's keys,
// rejects its user's writes, or is killed.
//
//	INFO, metrics or a system file's request ──► Server ──► Start: refuses loads that do not fit
//	                                                          │
//	loadgen.Generator ──► Target: counts each write ──────► Guard: fails when the loads must stop
//	                                                          │
//	a client that follows a redirect ─────────────────────► Admit: reads the new server first
//
// Each server keeps a reserve below its limit. The loads may add half of the remaining free space. The other half
// covers the error of the estimate, and the growth of the user's own data. The same share applies to a server's free
// connections. The buffers of connections count for read-only loads too.
//
// Most servers have limits that they do not report, such as the memory of a container or the disk of a log. Unless a
// reading is complete, the loads may therefore write only a small total.
//
// Options.MaxData is the user's consent, and replaces these rules.
//
// # Invariants
//
//  1. A write is counted before it is sent, so the limit holds at any rate, and if a server's readings are late.
//  2. Readings only stop the loads. They never raise the allowance.
//  3. Reads always pass, so that a load that was stopped can be verified.
//  4. Without Options.MaxData, no write is sent before a reading of its server, and of every replica that it names.
package space
