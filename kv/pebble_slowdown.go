package kv

import (
	"time"

	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/raft"
)

const (
	// slowdownBytesPerS is the rate of commands that a slowdown allows even if the flush makes no progress.
	slowdownBytesPerS = 8 << 20
	slowdownPoll      = 2 * time.Millisecond
)

// slowDown delays entries until the oldest flush has caught up, but for no longer than slowdownBytesPerS allows. A
// flush frees its memory all at once, so a full cache would stop Apply for most of a flush, and time out all writes
// in flight. Admission control can adapt to many short delays. cacheMu must be held, and is released while waiting.
func (m *Pebble) slowDown(entries []raft.Entry) {
	if !m.flushesLag() {
		return
	}

	bytes := 0
	for i := range entries {
		bytes += len(entries[i].Data)
	}

	delayMax := time.Duration(bytes) * time.Second / slowdownBytesPerS
	if delayMax < slowdownPoll { // a sleep would take longer
		return
	}

	began := time.Now()
	defer m.telemetry.Finished(telemetry.WriteStall, began)
	defer m.backlog.suspendPacing()()

	end := began.Add(delayMax)
	for m.flushesLag() && time.Now().Before(end) {
		m.cacheMu.Unlock()
		time.Sleep(min(slowdownPoll, time.Until(end)))
		m.cacheMu.Lock()
	}
}

// flushesLag reports whether flushes are queued, and the oldest has more left to write than the cache can still take.
// cacheMu must be held.
func (m *Pebble) flushesLag() bool {
	reserve := m.flushBytes / 2 // for the time in which the flush syncs and ingests its tables
	return len(m.flushes) > 1 && m.flushes[0].unwritten.Load() > int64(m.state.cache.headroom()-reserve)
}
