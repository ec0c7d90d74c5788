// Package descriptors reserves part of the process's file descriptor limit, so that clients cannot exhaust it.
//
//	consumer       usable descriptors
//	client port    [0, Budget.Clients)
//	admin port     [0, Budget.Admin)
//	files, peers   [0, Budget.Limit)
//
// The kernel always assigns the lowest free descriptor. A listener that closes every connection with a descriptor above
// its bound therefore leaves the higher descriptors for the log, the state machine, snapshots and peers. No counting is
// needed.
//
//	budget := descriptors.BudgetOf(limit)
//	listener = descriptors.Bound(listener, budget.Clients, refuse)
//
// Running out of descriptors is transient, so [Await] retries until one is free. To the replica, a long wait looks like
// a disk stall.
package descriptors
