// Package volume implements the FUSE file system of package fusedisk, which documents its behavior. It runs in a
// separate process.
//
// Requests from the kernel pass through a gate, which implements stalls and slow syncs, to the backing directory.
//
// Every change goes to the backing directory immediately, and an undo record is kept until the change is durable. The
// journal has the records of directory operations, and each file has those of its data. A sync discards undo records.
// [Volume.Cut], which simulates a power loss, applies them in reverse order. A removed file stays in a trash directory
// until its removal is durable.
package volume
