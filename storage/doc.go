// Package storage provides what all of a node's stores share: options, errors, and the claim on the data directory. A
// claim is an exclusive lock combined with an identity check. Each successful claim starts a new incarnation of the
// node.
//
//	DIR/                 Options.Dir: one node of one cluster, one process at a time
//	├── IDENTITY         cluster, node, disk ID and inode numbers
//	├── INCARNATION      the current incarnation, synced at each claim (see IncarnationID)
//	├── PEERS            each member's disk ID and newest incarnation (see PeerLives)
//	├── CLUSTER          the cluster ID, and how the node entered the cluster (see Cluster)
//	├── LOCK             flock held during the claim; names the owning process
//	├── WATERMARK        how far the log was durable
//	├── log/             the raft log   (storage/pebble or storage/segments)
//	├── snapshot/        snapshots      (storage/snapshot)
//	└── kv/              the state machine (kv), or machine/ for a custom one (server.Config.OpenMachine)
//
// Opening a log claims its directory:
//
//	log, err := pebble.Open(storage.Options{Dir: dir, Cluster: "demo", Node: 1})
//
// storage/pebble, storage/segments and storage/mem implement replica.Log without importing it. storage/storagetest is
// their conformance suite.
//
// # File formats
//
// IDENTITY, INCARNATION, PEERS and CLUSTER are text files with a checksum:
//
//	raftmark-identity 3            name and version of the format
//	cluster: demo                  field: value, in a fixed order
//	node: 1
//	disk: 3607120931750482011      random disk ID
//	adoptions: 0                   times adopted with Options.AdoptCopied
//	file system: ext4              file system type
//	folder: inode 5311370 born 2026-01-31T12:09:56.155730223Z
//	file: inode 5311374 born 2026-01-31T12:09:56.159730223Z
//	crc32c: 5f0a91c3               checksum of all bytes above
//
// INCARNATION holds the claim's number and nonce, the nonces of up to PreviousMax earlier claims (newest first), its
// own inode, the disk ID, and whether a log exists (see Claim.NoteLog). PEERS has one field per node ID, in ascending
// order, with disk ID, incarnation and nonce, and "forked" if a diverged incarnation was refused. Older versions of
// these files lack some fields, and are upgraded on their next write.
//
// Each file is replaced atomically: write a temporary file, fsync, rename, fsync the directory. An empty PEERS and
// INCARNATION are written before IDENTITY, so a directory with an identity has all three.
//
// # Detecting wiped, copied and rolled-back directories
//
// A node with such a directory has lost votes and acknowledged entries, or shares them with another node.
//
//	event                                   detected by       evidence
//	used by another process                 NewClaim          LOCK
//	given to another node or cluster        NewClaim          IDENTITY
//	corrupt file                            NewClaim          its checksum
//	INCARNATION or PEERS missing            NewClaim          IDENTITY exists without them
//	INCARNATION from another directory      NewClaim          its disk ID
//	renamed, remounted, rebooted            (allowed)         inodes and birth times are unchanged;
//	                                                          device numbers are not compared
//	copied or moved to another file system  NewClaim          the inode of the directory or of IDENTITY
//	restored in place, file by file         NewClaim          the inode of INCARNATION
//	log/ truncated or rolled back           the log           WATERMARK is newer
//	log/ or WATERMARK missing               the log           INCARNATION records that a log existed
//	emptied                                 every peer        a new disk ID
//	rolled back by a file system, volume    every peer that   the incarnation is lower than the newest
//	or VM snapshot; or a stale copy that    saw a later       one seen, or has a different nonce for
//	was adopted                             incarnation       that number
//	rolled back, then restarted more than   every peer that   PEERS marks the node "forked", so its handshake
//	PreviousMax times while refused         refused it        must list the newest incarnation seen
//	restarts that no peer saw               (allowed)         the handshake lists the newest incarnation seen,
//	                                                          or is more than PreviousMax incarnations ahead
//
// These cases are not detected:
//
//   - A rollback to a point within the newest incarnation that the peer has seen.
//   - A rollback whose only witnesses are unreachable, never met the node, or were rolled back with it. Restoring a
//     whole cluster from one instant relies on this.
//   - More than PreviousMax restarts after a rollback, while no peer is reachable.
//   - A copy on a file system with neither stable inodes nor birth times (FAT, some FUSE), for which the claim logs a
//     warning, and a cloned volume on macOS.
//
// False alarms occur if files get new inodes, as when a file system is shrunk or converted, or an NFS directory moves
// to its server. If no data is missing, set Options.AdoptCopied for one start.
//
// # Requirements for the caller
//
//  1. Claim the directory, or open the log, before touching anything else in it.
//  2. Send the IncarnationID in each handshake, and refuse peers that PeerLives does not admit. They must rejoin
//     under a new ID.
//  3. If any peer refuses this node for that reason, disconnect from all peers: the others may not have detected it.
//  4. Close the claim last.
//
// # Invariants
//
//  1. A directory belongs to one cluster and one node permanently. This package never modifies another node's
//     directory.
//  2. At most one process holds the claim.
//  3. Incarnations strictly increase, even across crashes.
//  4. The disk ID never changes. A peer is admitted only with its first disk ID, and only in the newest incarnation
//     seen or a descendant of it, even across crashes.
//
// # Limitations
//
// This package does not inspect the log or the state machine. Locks are advisory, and unreliable on network file
// systems.
package storage
