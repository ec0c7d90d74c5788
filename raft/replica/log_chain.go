package replica

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"

	"github.com/raftmark/raftmark/raft"
)

// ChainSum is a hash chain over entries. Each link is the SHA-256 of the previous link (initially zeros), the entry's
// index and term (8 B each, big-endian), its kind (1 B) and its data.
type ChainSum [sha256.Size]byte

// String returns the sum in hexadecimal.
func (s ChainSum) String() string { return hex.EncodeToString(s[:]) }

// add returns the chain extended by one entry.
func (s ChainSum) add(index raft.Index, e *raft.Entry) (next ChainSum) {
	input := make([]byte, 0, 512) // on the stack; one write of a small entry is faster than three
	input = append(input, s[:]...)
	input = binary.BigEndian.AppendUint64(input, uint64(index))
	input = binary.BigEndian.AppendUint64(input, uint64(e.Term))
	input = append(input, byte(e.Kind))
	copied := min(len(e.Data), cap(input)-len(input))

	sum := sha256.New()
	sum.Write(append(input, e.Data[:copied]...))
	sum.Write(e.Data[copied:])
	sum.Sum(next[:0])
	return next
}

// LogChain returns the hash chain over the stored entries (after, upto], for consistency checks. Servers that have
// committed upto must return the same sum, or State Machine Safety (Figure 3) is violated. It reads from storage on
// every call, concurrently with normal operation. The error wraps raft.ErrCompacted if the range was compacted, and
// raft.ErrOutOfRange if the log ends before upto.
func (r *Replica) LogChain(ctx context.Context, after, upto raft.Index) (ChainSum, error) {
	r.procs.Borrow()
	defer r.procs.Return()

	var sum ChainSum
	if after > upto {
		return sum, fmt.Errorf("hash the log (%d, %d]: %w", after, upto, raft.ErrOutOfRange)
	}

	for at := after; at < upto; {
		if err := ctx.Err(); err != nil {
			return sum, fmt.Errorf("hash the log (%d, %d]: at %d: %w", after, upto, at, err)
		}
		span, err := r.log.Read(at, upto, readBytesMax)
		if err != nil {
			return sum, fmt.Errorf("hash the log (%d, %d]: %w", after, upto, err)
		}
		for i := range span.Entries {
			at++
			sum = sum.add(at, &span.Entries[i])
		}
	}

	return sum, nil
}
