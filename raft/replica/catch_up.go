package replica

import (
	"maps"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// catchUpSilence is how long a leader keeps the snapshot and the log for a follower that does not answer.
const catchUpSilence = 10 * time.Second

// catchUpEntriesMax limits the applied entries retained for a lagging follower if Options.LogBytesMax is unbounded.
const catchUpEntriesMax = 1 << 20

// catchUp is a leader's record of a follower that catches up by snapshot. A catch-up starts when the core requests the
// first chunk. It ends when the follower has both the snapshot and the entries appended during the transfer.
// Compactions retain those entries, unless disk space runs low or the log would exceed Options.LogBytesMax (or
// catchUpEntriesMax, if that is unbounded).
type catchUp struct {
	term     raft.Term
	needs    raft.Index // the follower needs the entries after this index
	sending  bool       // a snapshot stream or file is open for the follower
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
		c = &catchUp{term: want.Term, heardAt: l.turnStart}
		l.catchUps[want.To] = c
	}
	c.sending = true
	c.needs = max(want.Of.Index, want.NotBelow)
	l.snapshotTasks.put(snapshotTask{read: &want})
}

// chunkRead passes a chunk to the core.
func (l *loop) chunkRead(done *chunkRead) {
	if c := l.catchUps[done.want.To]; c != nil && done.err == nil {
		c.needs = done.chunk.Snapshot.Last.Index
		c.estimate = done.estimate
	}
	l.core.ChunkRead(done.want, done.chunk, done.err)
}

// announceSize stores the estimated snapshot size in the Match field of an InstallSnapshot message, which the core does
// not read.
func (l *loop) announceSize(m *raft.Message) {
	if c := l.catchUps[m.To]; c != nil {
		m.Match = raft.Index(c.estimate)
	}
}

// tickCatchUps updates each catch-up, and releases the snapshots that are no longer needed.
func (l *loop) tickCatchUps() {
	if len(l.catchUps) == 0 {
		return
	}

	peers := l.core.Status().Peers // empty unless this server is the leader
	maps.DeleteFunc(l.catchUps, func(id raft.NodeID, c *catchUp) bool {
		over := true
		installed := false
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

// installed reports whether the follower has installed the snapshot. It also checks the match index, because the core
// suspends the transfer to a follower that is silent for an election timeout, and that transfer may resume.
func (c *catchUp) installed(p *raft.PeerStatus) bool { return !p.Streams() && p.Match >= c.needs }

// advanceCatchUp updates c from the follower's progress, and reports whether the catch-up has ended or failed.
func (l *loop) advanceCatchUp(c *catchUp, p *raft.PeerStatus) (over bool) {
	if p.Active {
		c.heardAt = l.turnStart
	}
	c.needs = max(c.needs, p.Match)
	// Regular compactions already retain the entries for a follower that lags by at most the shortest compaction interval,
	// which is 1/shortPeriods of the configured threshold.
	caughtUp := c.installed(p) && l.size.bytesAfter(p.Match) <= l.trigger.max.bytes/shortPeriods &&
		int(l.core.LastIndex()-p.Match) <= l.trigger.max.entries/shortPeriods
	return caughtUp || c.needs < l.core.FirstIndex() || p.Lost || l.turnStart-c.heardAt >= catchUpSilence ||
		l.space.lacksSpace(p.ID, c.term)
}

// keptForCatchUps lowers the compaction index so that the log retains the entries that catch-ups still need. It returns
// index unchanged if less than twice the disk reserve is free, because a growing log would soon make the leader reject
// writes. A catch-up ends if entries that it needs are compacted.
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
