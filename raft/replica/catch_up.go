package replica

import (
	"maps"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// catchUpSilence is how long a leader keeps the snapshot and the log for a follower that does not answer.
const catchUpSilence = 10 * time.Second

// catchUpEntriesMax bounds the applied entries that a log without a budget keeps for a catch-up.
const catchUpEntriesMax = 1 << 20

// catchUp is a leader's record of a follower that catches up by snapshot. It lasts from the request for the first chunk
// until the follower has also received the entries that were appended meanwhile. Until then compactions keep those
// entries. Only the log's budget (or catchUpEntriesMax, without one) and the disk's reserve take precedence.
type catchUp struct {
	term     raft.Term
	needs    raft.Index // the follower needs the entries after this one
	sending  bool       // the snapshot goroutine holds a view or a file for the follower
	estimate uint64     // estimated size of the snapshot
	heardAt  time.Duration
}

// requestChunk passes the core's request for a chunk to the snapshot goroutine.
func (l *loop) requestChunk(want raft.ReadChunk) {
	if l.space.lacksSpace(want.To, want.Term) {
		l.inbox.post(func(w *work) {
			w.chunksRead = append(w.chunksRead, chunkRead{want: want, err: errNoSpaceAtFollower})
		})
		return
	}
	c := l.catchUps[want.To]
	if c == nil || c.term != want.Term {
		c = &catchUp{term: want.Term, heardAt: l.turned}
		l.catchUps[want.To] = c
	}
	c.sending, c.needs = true, max(want.Of.Index, want.NotBelow)
	l.snapshotTasks.put(snapshotTask{read: &want})
}

// chunkRead passes a chunk to the core.
func (l *loop) chunkRead(done *chunkRead) {
	if c := l.catchUps[done.want.To]; c != nil && done.err == nil {
		c.needs, c.estimate = done.chunk.Snapshot.Last.Index, done.estimate
	}
	l.core.ChunkRead(done.want, done.chunk, done.err)
}

// announceSize puts the estimated size of the snapshot into the Match field of a chunk's message, which the core does
// not read. Followers of earlier versions ignore it, and leaders of earlier versions send zero.
func (l *loop) announceSize(m *raft.Message) {
	if c := l.catchUps[m.To]; c != nil {
		m.Match = raft.Index(c.estimate)
	}
}

// tickCatchUps follows the progress of each catch-up, and releases what is no longer needed.
func (l *loop) tickCatchUps() {
	if len(l.catchUps) == 0 {
		return
	}
	peers := l.core.Status().Peers // empty unless this server is the leader
	maps.DeleteFunc(l.catchUps, func(id raft.NodeID, c *catchUp) bool {
		over, installed := true, false
		for i := range peers {
			if p := &peers[i]; p.ID == id && c.term == l.core.Term() {
				over, installed = l.advanceCatchUp(c, p), c.installed(p)
			}
		}
		if c.sending && (over || installed) {
			c.sending = false
			l.snapshotTasks.put(snapshotTask{release: id})
		}
		return over
	})
}

// installed reports whether the follower has the snapshot. The core also stops sending to a follower that is silent for
// an election timeout, but that transfer may resume.
func (c *catchUp) installed(p *raft.PeerStatus) bool { return !p.Streams() && p.Match >= c.needs }

// advanceCatchUp updates c from the follower's progress, and reports whether the catch-up has ended or failed.
func (l *loop) advanceCatchUp(c *catchUp, p *raft.PeerStatus) (over bool) {
	if p.Active {
		c.heardAt = l.turned
	}
	c.needs = max(c.needs, p.Match)
	// Ordinary compactions keep the entries of a follower that is less than one period behind.
	caughtUp := c.installed(p) && l.size.bytesAfter(p.Match) <= l.trigger.max.bytes/shortPeriods &&
		int(l.core.LastIndex()-p.Match) <= l.trigger.max.entries/shortPeriods
	return caughtUp || c.needs < l.core.FirstIndex() || p.Lost || l.turned-c.heardAt >= catchUpSilence ||
		l.space.lacksSpace(p.ID, c.term)
}

// keptForCatchUps lowers index, up to which the log is to be compacted, to what every catch-up still needs. It does not
// if less than twice the reserve is free: a growing log would soon make the leader refuse writes. A catch-up
// ends when the log is compacted past what it needs.
func (l *loop) keptForCatchUps(index raft.Index) raft.Index {
	if d := &l.space.disk; d.FreeBytes/2 < d.ReserveBytes {
		return index
	}
	for _, c := range l.catchUps {
		if l.logBytesMax != LogBytesUnbounded || l.appliedIndex <= c.needs+catchUpEntriesMax {
			index = min(index, c.needs)
		}
	}
	return index
}
