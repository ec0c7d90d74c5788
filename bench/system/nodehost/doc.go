// Package nodehost performs the operations that must happen on the host of a node: it runs commands, writes files, and
// inspects programs, processes and logs. The host is either this one, or a remote one with an agent.
//
//	testbed, systemfile ──► Run(ctx, nil, command) ─────────────────────────────────► the operation
//	                    └─► Run(ctx, host, command) ──► agent ══ ssh ══► Server.Do ──► the same operation
//
// Arguments travel as JSON, and never pass through a shell. Package supervisor controls a node's long-lived processes.
package nodehost
