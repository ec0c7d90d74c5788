package pebble

import (
	"bytes"
	"encoding/binary"
	"testing"

	"github.com/raftmark/raftmark/internal/allocation"
	"github.com/raftmark/raftmark/raft"
)

// FuzzRun decodes arbitrary bytes as a run (a batch of log entries stored under one Pebble key), both unchanged and
// with a corrected checksum.
func FuzzRun(f *testing.F) {
	entries := []raft.Entry{{Term: 3, Kind: raft.EntryNoop}, {Term: 4, Kind: raft.EntryCommand, Data: []byte("x")}}
	run := raft.AppendEntries(make([]byte, runHeaderBytes), entries)
	sealRun(runHeader{first: 7, prevTerm: 2, lastTerm: 4, count: 2}, run)
	f.Add(uint64(7), run)
	f.Add(uint64(0), run[:runHeaderBytes])
	f.Add(uint64(1<<64-1), []byte{layoutVersion})
	f.Fuzz(func(t *testing.T, index uint64, value []byte) {
		key := runKey(raft.Index(index))
		checkRunRoundTrip(t, key, value)
		if withValidChecksum := bytes.Clone(value); len(withValidChecksum) >= runHeaderBytes {
			binary.LittleEndian.PutUint32(withValidChecksum[runCRCOffset:], runChecksum(raft.Index(index), withValidChecksum))
			checkRunRoundTrip(t, key, withValidChecksum)
		}
	})
}

// checkRunRoundTrip decodes a run and, if that succeeds, checks that it survives a round trip.
func checkRunRoundTrip(t *testing.T, key, value []byte) {
	var h runHeader
	var entries []raft.Entry
	var err error
	// An encoded entry has at least 3 bytes, and each decoded entry adds EntryOverheadBytes.
	limit := 2*(len(value)+len(value)/3*raft.EntryOverheadBytes) + allocation.Slack
	allocation.AtMost(t, limit, func() {
		var encoded []byte
		if h, encoded, err = openRun(key, value); err == nil {
			entries, err = raft.DecodeEntries(encoded, h.count)
		}
	})
	if err != nil {
		return
	}

	reencoded := raft.AppendEntries(make([]byte, runHeaderBytes), entries)
	sealRun(h, reencoded)
	got, _, err := openRun(key, reencoded)
	if err != nil || got != h || len(reencoded) > len(value) {
		t.Errorf("the run header %+v was encoded and decoded as %+v (error %v), want the same header and no larger encoding",
			h, got, err)
	}
}
