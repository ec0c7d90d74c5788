package watermark

import "github.com/raftmark/raftmark/raft"

// End describes the log after its last batch (atomic write). It is zero for a log that was never written to.
type End struct {
	Seq   uint64       // sequence number of the last batch; strictly increasing
	Chain Chain        // hash of all batches up to this one
	Last  raft.EntryID // the log's last entry
}

// Chain is a running hash of all writes to a log, so two logs that have diverged have different chains. It is computed
// from the checksums of the writes, so it detects accidental differences but not tampering.
type Chain uint64

// Add returns the chain extended by n. It uses the MurmurHash3 finalizer, a bijection, so that different chains stay
// different.
func (c Chain) Add(n uint64) Chain {
	h := uint64(c) ^ n
	h ^= h >> 33
	h *= 0xff51afd7ed558ccd
	h ^= h >> 33
	h *= 0xc4ceb9fe1a85ec53
	h ^= h >> 33
	return Chain(h)
}
