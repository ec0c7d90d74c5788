// Package volume implements the FUSE file system of package fusedisk, which documents its behavior. It runs in a
// separate process.
//
//	kernel ──► node (names), handle (data) ──► gate ──► the backing directory
//	                     │                      ▲
//	                     ▼                      └── Stall, Slow, Heal, Cut
//	       journal (undo of names), file (undo of data) ──► Cut
//
// Every change goes to the backing directory immediately, and an undo record is kept until the change is durable. The
// journal has the records of directory operations, and each file has those of its data. A sync discards undo records;
// Cut applies them in reverse order. A removed file stays in a trash directory until its removal is durable.
package volume
