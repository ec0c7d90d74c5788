package segments

import (
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// contents is the state that results from applying records in order. Writing and loading apply the same records, so
// both yield the same state.
type contents struct {
	state raft.LogState
	end   watermark.End
	index index
}

// apply applies the next record, which is stored in s.
func (c *contents) apply(h record, s *segment) (err error) {
	switch h.kind {
	case kindEntries:
		continues := h.prev.Index == c.state.Last.Index
		if (continues && h.prev != c.state.Last) || h.prev.Index > c.state.Last.Index || h.prev.Index < c.state.First.Index ||
			h.last.Index <= h.prev.Index {
			return corrupt("entries (%v, %v] in a log (%v, %v]", h.prev, h.last, c.state.First, c.state.Last)
		}
		c.index.add(h.prev.Index+1, continues, s, h.at)
	case kindHardState:
		c.state.HardState, err = openHardState(h.payload)
	case kindBegin:
		if h.last != c.state.Last { // a snapshot replaced the whole log
			c.index = index{}
		}
		c.state.First = h.prev
		c.index.compact(h.prev.Index)
		err = openBegin(&c.state, h.payload)
	default:
		err = corrupt("record %d has the unknown kind %d", h.seq, h.kind)
	}

	c.state.Last = h.last
	c.end = watermark.End{Seq: h.seq, Chain: h.next, Last: h.last}
	return err
}

// check returns an error if a loaded log is incomplete.
func (c *contents) check() error {
	s := &c.state
	switch x := c.index.extents; {
	case s.HardState.Commit > s.Last.Index:
		return corrupt("log ends at %v, its hard state commits %d", s.Last, s.HardState.Commit)
	case s.First.Index > s.Last.Index:
		return corrupt("log begins after %v and ends at %v", s.First, s.Last)
	case s.First == s.Last:
	case len(x) == 0 || x[0].first > s.First.Index+1:
		return corrupt("log begins after %v, and its first segments are missing", s.First)
	}
	return nil
}
