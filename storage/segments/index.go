package segments

import (
	"slices"
	"sort"

	"github.com/raftmark/raftmark/raft"
)

// extentBytes is the distance between indexed offsets within a segment.
const extentBytes = 64 << 10

// extent locates the entries from its first index up to the start of the next extent. They are stored in consecutive
// runs (records that each hold a group of entries), possibly with other records in between.
type extent struct {
	first   raft.Index
	segment *segment
	offset  int64
}

// index maps entries to file offsets. Readers retain subslices of the extents field, so its elements are never
// modified.
type index struct{ extents []extent }

// add records that the run starting at the given index is stored at offset in s. The run replaces any entries at or
// above that index. The argument continues is true if the run directly follows the log's last entry.
func (x *index) add(first raft.Index, continues bool, s *segment, offset int64) {
	if !continues {
		x.cut(first)
	} else if n := len(x.extents); n > 0 {
		if last := x.extents[n-1]; last.segment == s && offset-last.offset < extentBytes {
			return
		}
	}
	x.extents = append(x.extents, extent{first, s, offset})
}

// cut removes the extents that start at or above the given index.
func (x *index) cut(first raft.Index) {
	keep := sort.Search(len(x.extents), func(i int) bool { return x.extents[i].first >= first })
	x.extents = slices.Clip(x.extents[:keep]) // forces the next append to copy, because readers may share the array
}

// compact removes the extents that have no entries above the given index.
func (x *index) compact(first raft.Index) {
	x.extents = x.extents[x.find(first+1):]
}

// find returns the position of the extent that holds entry, or 0.
func (x *index) find(entry raft.Index) int {
	return max(0, sort.Search(len(x.extents), func(i int) bool { return x.extents[i].first > entry })-1)
}

// between returns the extents with the entries (after, upto].
func (x *index) between(after, upto raft.Index) []extent {
	return x.extents[x.find(after+1) : x.find(upto)+1]
}
