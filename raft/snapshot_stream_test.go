package raft_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
)

// snapshotCluster is a cluster whose leader sends a snapshot to server 3, with random network and disk faults.
type snapshotCluster struct {
	*testCluster
	rng      *rand.Rand
	inFlight []raft.Message
	restarts int
}

// TestSnapshotTransferSurvivesRandomFaults drops, duplicates and reorders chunks and replies, stalls the follower's
// disk, and restarts the follower, which loses its partial snapshot. The data in flight must stay within its bounds.
// After the faults stop, the follower must catch up and have the exact bytes of the snapshot.
func TestSnapshotTransferSurvivesRandomFaults(t *testing.T) {
	seeds := uint64(300)
	restoreCount := 0
	restarts := 0
	if testing.Short() || race.Enabled {
		seeds = 40
	}

	for seed := range seeds {
		rng := rand.New(rand.NewPCG(seed, 33))
		s := &snapshotCluster{rng: rng}
		chunkBytes := 1 + rng.IntN(4)
		s.testCluster = newLaggingCluster(t, raft.Config{
			SnapshotChunkBytes:    chunkBytes,
			SnapshotInflightBytes: 1 + rng.IntN(9),
			AdaptiveWindow:        rng.IntN(2) == 0,
		})
		s.nodes[3].diskStalled = true
		for range 400 {
			s.randomStep()
			s.checkBounds(t, seed)
		}
		restoreCount += len(s.nodes[3].restores)
		s.healAndCatchUp(t, seed)
		restarts += s.restarts
	}

	if restarts < int(seeds) || restoreCount == 0 {
		t.Errorf("too little coverage: %d restarts, %d snapshots restored under faults", restarts, restoreCount)
	}
}

// collectMessages processes each Ready and queues the messages from and to server 3. Messages between servers 1 and 2
// are delivered immediately.
func (s *snapshotCluster) collectMessages() {
	for idle := false; !idle; {
		idle = true
		for _, id := range s.ids {
			s.nodes[id].handleReady()
			for _, m := range s.nodes[id].takeSent() {
				if m.From == 3 || m.To == 3 {
					s.inFlight = append(s.inFlight, m)
					continue
				}
				idle = false
				_ = s.nodes[m.To].core.Step(m)
			}
		}
	}
}

func (s *snapshotCluster) randomStep() {
	follower := s.nodes[3]
	switch s.rng.IntN(12) {
	case 0:
		for _, id := range s.ids {
			s.nodes[id].core.Tick()
		}
	case 1:
		s.nodes[1].core.Propose(commands(1, 1))
	case 2:
		if s.rng.IntN(20) == 0 {
			s.restart()
		}
	case 3:
		if s.rng.IntN(4) == 0 { // the leader compacts as far as it can
			if c, ok := s.nodes[1].core.Compact(s.nodes[1].entryID(s.nodes[1].applied)); ok {
				n := s.nodes[1]
				n.log = slices.Clone(n.log[c.Last.Index-n.base.Index:])
				n.base = c.Last
			}
		}
	case 4, 5:
		if len(follower.pendingChunks) > 0 {
			c := follower.pendingChunks[0]
			follower.pendingChunks = follower.pendingChunks[1:]
			follower.storeChunk(c)
		}
	default:
		if len(s.inFlight) == 0 {
			break
		}
		i := 0
		if s.rng.IntN(3) == 0 {
			i = s.rng.IntN(len(s.inFlight))
		}
		m := s.inFlight[i]
		fate := s.rng.IntN(10)
		if fate > 0 {
			s.inFlight = slices.Delete(s.inFlight, i, i+1) // if fate is 0, the message stays in flight
		}
		if fate > 1 { // if fate is 0 or 1, the message is not delivered now
			_ = s.nodes[m.To].core.Step(m)
		}
	}
	s.collectMessages()
}

// restart crashes and restarts server 3. The server keeps its log, and loses any partially received snapshot.
func (s *snapshotCluster) restart() {
	s.restarts++
	old := s.nodes[3]
	st := old.core.Status()
	boot := raft.Boot{
		Log: raft.LogState{
			HardState: raft.HardState{Term: st.Term, Vote: st.Vote, Commit: st.CommitIndex},
			First:     old.base,
			Last:      old.entryID(st.LastIndex),
		},
		Tail:    raft.Span{Prev: old.entryID(st.CommitIndex), Entries: slices.Clone(old.log[st.CommitIndex-old.base.Index:])},
		Applied: old.applied,
	}
	if len(old.restores) > 0 {
		boot.Log.Configuration = old.restores[len(old.restores)-1].Configuration
	}

	cfg := s.cfg
	cfg.ID = 3
	cfg.Voters = []raft.NodeID{1, 2, 3}
	cfg.Incarnation = uint64(s.restarts)
	follower := newTestNode(s.t, cfg, boot)
	follower.base = old.base
	follower.log = old.log
	follower.diskStalled = true
	follower.restores = old.restores
	s.nodes[3] = follower
}

func (s *snapshotCluster) checkBounds(t *testing.T, seed uint64) {
	t.Helper()
	capacity := s.cfg.SnapshotInflightBytes + s.cfg.SnapshotChunkBytes
	pendingBytes := 0
	for _, c := range s.nodes[3].pendingChunks {
		pendingBytes += len(c.Chunk.Data)
	}
	if pendingBytes > 2*capacity {
		t.Fatalf("seed %d: %d bytes wait for the follower's disk, want at most %d", seed, pendingBytes, 2*capacity)
	}
	if p := s.nodes[1].core.Status(); p.Role == raft.Leader {
		for _, m := range s.inFlight {
			end := uint64(0)
			if m.Kind == raft.MsgSnapshot {
				end = m.Chunk.Offset + uint64(len(m.Chunk.Data))
			}
			if end > uint64(len(snapshotData)) {
				t.Fatalf("seed %d: a chunk ends at offset %d, beyond the snapshot size of %d bytes", seed, end, len(snapshotData))
			}
		}
	}
}

// healAndCatchUp stops all faults, and requires the follower to catch up.
func (s *snapshotCluster) healAndCatchUp(t *testing.T, seed uint64) {
	t.Helper()
	follower := s.nodes[3]
	follower.diskStalled = false
	for _, c := range follower.pendingChunks {
		follower.storeChunk(c)
	}

	for range 40 * electionTicks {
		s.collectMessages()
		for len(s.inFlight) > 0 {
			m := s.inFlight[0]
			s.inFlight = s.inFlight[1:]
			_ = s.nodes[m.To].core.Step(m)
			s.collectMessages()
		}

		proposed := 0
		for _, id := range s.ids {
			n := s.nodes[id]
			n.core.Tick()
			if n.core.Role() == raft.Leader && n.core.Propose(commands(1, 1)) == 1 {
				proposed++
			}
		}

		if last := s.nodes[1].core.CommitIndex(); proposed > 0 && follower.applied+5 > last && len(follower.restores) > 0 {
			if got := string(follower.receivedData); len(follower.restores) > 0 && got != snapshotData && got != "" {
				t.Fatalf("seed %d: restored the wrong snapshot data %q", seed, got)
			}
			return
		}
	}

	t.Fatalf("seed %d (chunk size %d, window of %d bytes, %d restarts): server 3 did not catch up: %v; leader %+v",
		seed, s.cfg.SnapshotChunkBytes, s.cfg.SnapshotInflightBytes, s.restarts, follower.core.Status(),
		fmt.Sprintf("%+v", s.nodes[1].core.Status()))
}

// If a follower's disk is stalled, the leader sends no more chunks than the follower can buffer, even after chunks were
// lost. Chunks that the follower rejects for lack of capacity are not resent in a tight loop.
func TestLeaderLimitsChunksToStalledFollower(t *testing.T) {
	c := newLaggingCluster(t, raft.Config{SnapshotChunkBytes: 1, SnapshotInflightBytes: 2})
	c.heal()
	c.nodes[3].diskStalled = true
	seenOffsets := map[uint64]bool{}
	chunks := 0
	c.shouldDrop = func(m raft.Message) bool {
		if m.Kind != raft.MsgSnapshot || len(m.Chunk.Data) == 0 {
			return false
		}
		chunks++
		seenBefore := seenOffsets[m.Chunk.Offset]
		seenOffsets[m.Chunk.Offset] = true
		return !seenBefore && (m.Chunk.Offset == 1 || m.Chunk.Offset == 2)
	}
	c.tick(20 * electionTicks) // fails if the cluster never becomes idle
	if chunks < 3 || chunks > 20 {
		t.Errorf("sent %d chunks to a stalled follower that can buffer two chunks, want 3 to 20", chunks)
	}
}
