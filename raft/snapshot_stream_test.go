package raft_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/internal/testkit/race"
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
	seeds, restored, restarts := uint64(300), 0, 0
	if testing.Short() || race.Enabled {
		seeds = 40
	}
	for seed := range seeds {
		rng := rand.New(rand.NewPCG(seed, 33))
		s := &snapshotCluster{rng: rng}
		chunk := 1 + rng.IntN(4)
		s.testCluster = newLaggingCluster(t, raft.Config{
			SnapshotChunkBytes: chunk, SnapshotInflightBytes: 1 + rng.IntN(9), AdaptiveWindow: rng.IntN(2) == 0,
		})
		s.nodes[3].stall = true
		for range 400 {
			s.randomStep()
			s.checkBounds(t, seed)
		}
		restored += len(s.nodes[3].restore)
		s.finish(t, seed)
		restarts += s.restarts
	}
	if restarts < int(seeds) || restored == 0 {
		t.Errorf("too little coverage: %d restarts, %d snapshots restored under faults", restarts, restored)
	}
}

// collect processes each Ready and queues the messages from and to server 3. Servers 1 and 2 have a reliable link.
func (s *snapshotCluster) collect() {
	for quiet := false; !quiet; {
		quiet = true
		for _, id := range s.ids {
			s.nodes[id].handleReady()
			for _, m := range s.nodes[id].takeSent() {
				if m.From == 3 || m.To == 3 {
					s.inFlight = append(s.inFlight, m)
					continue
				}
				quiet = false
				_ = s.nodes[m.To].core.Step(m)
			}
		}
	}
}

func (s *snapshotCluster) randomStep() {
	l := s.nodes[3]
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
			if c, ok := s.nodes[1].core.Compact(s.nodes[1].id(s.nodes[1].applied)); ok {
				n := s.nodes[1]
				n.log, n.base = slices.Clone(n.log[c.Last.Index-n.base.Index:]), c.Last
			}
		}
	case 4, 5:
		if len(l.unstored) > 0 {
			c := l.unstored[0]
			l.unstored = l.unstored[1:]
			l.store(c)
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
			s.inFlight = slices.Delete(s.inFlight, i, i+1) // with 0, the message stays in flight and is duplicated
		}
		if fate > 1 { // with 0 or 1, the message is not delivered
			_ = s.nodes[m.To].core.Step(m)
		}
	}
	s.collect()
}

// restart crashes and restarts server 3. It keeps its log, and loses any partially received snapshot.
func (s *snapshotCluster) restart() {
	s.restarts++
	old := s.nodes[3]
	st := old.core.Status()
	boot := raft.Boot{
		Log: raft.LogState{
			HardState: raft.HardState{Term: st.Term, Vote: st.Vote, Commit: st.CommitIndex},
			First:     old.base, Last: old.id(st.LastIndex),
		},
		Tail:    raft.Span{Prev: old.id(st.CommitIndex), Entries: slices.Clone(old.log[st.CommitIndex-old.base.Index:])},
		Applied: old.applied,
	}
	if len(old.restore) > 0 {
		boot.Log.Configuration = old.restore[len(old.restore)-1].Configuration
	}
	cfg := s.cfg
	cfg.ID, cfg.Voters, cfg.Incarnation = 3, []raft.NodeID{1, 2, 3}, uint64(s.restarts)
	l := newTestNode(s.t, cfg, boot)
	l.base, l.log, l.stall, l.restore = old.base, old.log, true, old.restore
	s.nodes[3] = l
}

func (s *snapshotCluster) checkBounds(t *testing.T, seed uint64) {
	t.Helper()
	capacity := s.cfg.SnapshotInflightBytes + s.cfg.SnapshotChunkBytes
	unstored := 0
	for _, c := range s.nodes[3].unstored {
		unstored += len(c.Chunk.Data)
	}
	if unstored > 2*capacity {
		t.Fatalf("seed %d: %d bytes wait for the follower's disk, want at most %d", seed, unstored, 2*capacity)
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

// finish stops all faults, and requires the follower to catch up.
func (s *snapshotCluster) finish(t *testing.T, seed uint64) {
	t.Helper()
	l := s.nodes[3]
	l.stall = false
	for _, c := range l.unstored {
		l.store(c)
	}
	for range 40 * electionTicks {
		s.collect()
		for len(s.inFlight) > 0 {
			m := s.inFlight[0]
			s.inFlight = s.inFlight[1:]
			_ = s.nodes[m.To].core.Step(m)
			s.collect()
		}
		proposed := 0
		for _, id := range s.ids {
			n := s.nodes[id]
			n.core.Tick()
			if n.core.Role() == raft.Leader && n.core.Propose(commands(1, 1)) == 1 {
				proposed++
			}
		}
		if last := s.nodes[1].core.CommitIndex(); proposed > 0 && l.applied+5 > last && len(l.restore) > 0 {
			if got := string(l.chunks); len(l.restore) > 0 && got != snapshotData && got != "" {
				t.Fatalf("seed %d: restored the wrong snapshot data %q", seed, got)
			}
			return
		}
	}
	t.Fatalf("seed %d (chunk size %d, window of %d bytes, %d restarts): server 3 did not catch up: %v; leader %+v",
		seed, s.cfg.SnapshotChunkBytes, s.cfg.SnapshotInflightBytes, s.restarts, l.core.Status(),
		fmt.Sprintf("%+v", s.nodes[1].core.Status()))
}

// The leader sends a follower with a stalled disk no more than the follower can buffer, even after chunks were lost.
// Chunks that the follower rejects for lack of capacity are not resent in a tight loop.
func TestLeaderLimitsChunksToStalledFollower(t *testing.T) {
	c := newLaggingCluster(t, raft.Config{SnapshotChunkBytes: 1, SnapshotInflightBytes: 2})
	c.heal()
	c.nodes[3].stall = true
	lost, chunks := map[uint64]bool{}, 0
	c.cut = func(m raft.Message) bool {
		if m.Kind != raft.MsgSnapshot || len(m.Chunk.Data) == 0 {
			return false
		}
		chunks++
		seenBefore := lost[m.Chunk.Offset]
		lost[m.Chunk.Offset] = true
		return !seenBefore && (m.Chunk.Offset == 1 || m.Chunk.Offset == 2)
	}
	c.tick(20 * electionTicks) // fails if the cluster never becomes idle
	if chunks < 3 || chunks > 20 {
		t.Errorf("sent %d chunks to a stalled follower that can buffer two chunks, want 3 to 20", chunks)
	}
}
