package raft

import "github.com/raftmark/raftmark/raft/progress"

// stream is a snapshot transfer to a follower that needs compacted entries (§7, Figure 13). Chunks are sent in order,
// with up to SnapshotInflightBytes in flight, and resent from the offset at which the follower reports a gap.
type stream struct {
	last         EntryID // last entry of the snapshot; zero until the first chunk is read
	sent         uint64  // bytes sent
	stored       uint64  // bytes that the follower has stored
	seq          uint64  // last message Seq when the transfer started or was last rewound
	reading      bool    // a chunk is being read
	ended        bool    // the last chunk was sent
	rewindOffset uint64  // offset of the last rewind; valid if rewound, which is cleared on progress
	rewound      bool
	rewinds      int    // of the whole transfer; see window
	failures     int    // consecutive failures to read or store a chunk
	pause        int    // heartbeat replies to wait for after a failure
	heardAt      uint64 // value of stored at the last heartbeat reply
	hasHeard     bool
}

// reducedWindowMin is the smallest window to which rewinds reduce a transfer. It is the default of release 0.5.0.
const reducedWindowMin = 2 << 20

// window returns the bytes that may be in flight. Each rewind halves the configured value. A follower with a lower
// setting rejects the excess while its disk is slower than the link, so most chunks would be sent many times.
func (s *stream) window(configured int) uint64 {
	return uint64(max(configured>>s.rewinds, min(configured, reducedWindowMin)))
}

// beginSnapshot starts a snapshot transfer to a follower.
func (c *Core) beginSnapshot(p *peer) {
	p.progress.BecomeSnapshot()
	p.stream = stream{seq: c.seq, failures: p.stream.failures, pause: p.stream.pause}
}

// sendSnapshot requests the next chunk for a follower if its window has space.
func (c *Core) sendSnapshot(p *peer) {
	s := &p.stream
	if s.reading || s.ended || s.pause > 0 || s.sent-s.stored >= s.window(c.cfg.SnapshotInflightBytes) {
		return
	}
	if p.outstanding.chunks >= peerRequestsMax {
		return
	}

	p.outstanding.chunks++
	s.reading = true
	c.pending.readChunks = append(c.pending.readChunks, ReadChunk{
		To:       p.ID,
		Term:     c.currentTerm,
		Of:       s.last,
		NotBelow: c.first.Index,
		Offset:   s.sent,
		BytesMax: c.cfg.SnapshotChunkBytes,
	})
}

// ChunkRead completes a ReadChunk with the chunk at r.Offset, or with an error. After an error, the transfer restarts
// with exponential backoff.
func (c *Core) ChunkRead(r ReadChunk, chunk Chunk, err error) {
	p := c.peer(r.To)
	if p != nil {
		p.outstanding.chunks = max(0, p.outstanding.chunks-1)
	}
	if c.role != Leader || r.Term != c.currentTerm || p == nil || !p.streams() {
		return
	}

	s := &p.stream
	if !s.reading || s.last != r.Of || s.sent != r.Offset {
		return
	}
	s.reading = false

	last := chunk.Snapshot.Last
	if err != nil || chunk.Offset != r.Offset || (s.last != EntryID{} && s.last != last) ||
		last.Index < c.first.Index || last.Index > c.commitIndex {
		*s = stream{seq: c.seq, failures: s.failures}
		s.fail()
		return
	}

	s.last = last
	s.ended = chunk.Done
	s.sent += uint64(len(chunk.Data))
	c.sendChunk(p, chunk)
	c.checkInvariants()
}

func (c *Core) sendChunk(p *peer, chunk Chunk) {
	c.seq++
	c.send(p.ID, Message{Kind: MsgSnapshot, Chunk: &chunk, Seq: c.seq})
}

// streams reports whether a snapshot is being sent to the member.
func (p *peer) streams() bool { return p.progress.State == progress.Snapshot }

// probeSnapshot probes for lost chunks if nothing was stored between two heartbeat replies. It sends an empty chunk,
// which the follower rejects if an earlier chunk is missing.
func (c *Core) probeSnapshot(p *peer) {
	s := &p.stream
	if s.pause > 0 {
		s.pause--
		return
	}

	stuck := s.hasHeard && s.heardAt == s.stored
	s.heardAt = s.stored
	s.hasHeard = true
	if stuck && s.last != (EntryID{}) && (s.sent > s.stored || s.ended) {
		snapshot, ok := c.SnapshotOf(s.last)
		if !ok { // the log has been compacted past the snapshot
			p.progress.FallBack()
			return
		}
		c.sendChunk(p, Chunk{Snapshot: snapshot, Offset: s.sent})
	}
}

// handleSnapshotReply handles a follower's reply to a chunk.
func (c *Core) handleSnapshotReply(m Message) {
	if c.role != Leader {
		return
	}

	p := c.peer(m.From)
	c.recordReply(p, m)
	switch {
	case p.forgotten(m):
	case m.Chunk.Done:
		c.recordMatch(p, m.Match)
		if p.streams() { // the log has been compacted further, so the follower needs another snapshot
			p.progress.FallBack()
		}
	case !p.streams() || m.Chunk.Snapshot.Last != p.stream.last:
	case m.Reject:
		p.stream.rewind(m, c.seq)
	default:
		p.stream.recordStored(m.Chunk.Offset)
	}
}

// rewind rewinds the stream to the offset that the follower requests. It ignores rejections of messages that were sent
// before the last rewind, or that were never sent. seq is the Seq of the last message sent.
func (s *stream) rewind(m Message, seq uint64) {
	if m.Seq <= s.seq || m.Seq > seq {
		return
	}
	s.seq = seq
	s.sent = m.Chunk.Offset // the follower has accepted these bytes, but may not have stored them all
	s.stored = min(s.stored, s.sent)
	if s.rewound && s.rewindOffset == s.sent { // a second rewind to the same offset counts as a failure
		s.fail()
	}
	s.rewindOffset = s.sent
	s.rewound = true
	s.rewinds++
	s.reading = false
	s.ended = false
}

// pauseMax is the maximum backoff after failures, in heartbeats.
const pauseMax = 64

// fail starts a backoff that is twice as long as the previous one.
func (s *stream) fail() {
	s.failures++
	s.pause = min(1<<min(s.failures-1, 16), pauseMax)
}

// recordStored records how many bytes the follower has stored. That may be more than was sent, if the follower kept the
// data of an earlier attempt.
func (s *stream) recordStored(stored uint64) {
	if stored > s.stored {
		s.stored = stored
		s.rewound = false
		s.failures = 0
	}
	if s.stored > s.sent {
		s.sent = s.stored
		s.reading = false
	}
}
