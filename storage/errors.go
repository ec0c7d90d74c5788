package storage

import "errors"

// Sentinel errors. Match them with errors.Is.
var (
	// ErrWrongCluster means that the data directory belongs to another cluster.
	ErrWrongCluster = errors.New("data directory belongs to another cluster")
	// ErrWrongNode means that the data directory belongs to another node.
	ErrWrongNode = errors.New("data directory belongs to another node")
	// ErrCopied means that all or part of the data directory was copied or restored from a file backup. Two nodes could
	// then share one identity, or votes and acknowledgements since the backup could be lost.
	ErrCopied = errors.New("data directory is a copy")
	// ErrLocked means that a running process uses the data directory.
	ErrLocked = errors.New("data directory in use")
	// ErrOtherDisk means that a peer returned with a different disk ID, so it may have lost votes and acknowledged
	// entries. It must rejoin under a new node ID.
	ErrOtherDisk = errors.New("node has a different disk")
	// ErrRolledBack means that a peer's state does not descend from the newest incarnation (start) of that peer that this
	// node has seen. The peer's data directory was rolled back or copied, so it may have lost votes and acknowledged
	// entries. It must rejoin under a new node ID.
	ErrRolledBack = errors.New("node has an older state of its disk")
	// ErrCorrupt means that stored data is corrupt or missing. The data was not modified, and the node must stop.
	ErrCorrupt = errors.New("stored data corrupt")
	// ErrFormat means that this program does not support the format of the stored data.
	ErrFormat = errors.New("unknown storage format")
)
