// Package fault injects faults into a running cluster. docs/reference/faults.md describes each kind.
//
// A trial calls the methods of a [Fault] in this order:
//
//	(random delay) ──► Prepare ──► Inject ──► Check ──► observation window ──► Heal ──► recovery
//
// Inject reports two times: when the fault was requested, and when it took effect. A kill takes effect when wait4
// returns, not when the signal is sent. A graceful shutdown or a leadership transfer takes
// effect when it is requested, because a new leader is serving before the old process exits.
//
// Check verifies the effect: the process has exited or stopped, another node is the leader, or an fsync or a message
// has been affected. [faultkind.NoOp] is the experimental control. It injects nothing, and so shows the overhead of the
// measurement itself. [faultkind.TraitsOf] returns the traits of a kind.
//
// # Obligations of the caller
//
//  1. Use a new Fault for each trial, and call each method at most once, in the order above.
//  2. After injecting a fault that stays active, such as a disk stall, always call Heal. Otherwise a node may be unable
//     to shut down.
//
// # Limits
//
// Partitions affect only the links between nodes, and clients reach both sides. Only the host-loss fault also
// disconnects clients. The power-loss fault kills processes but leaves the page cache intact; the crash tests of
// package storage cover unsynced data.
package fault
