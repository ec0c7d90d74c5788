package storage

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// mustOpenPeers opens the PEERS file of dir, which records the disk ID and the newest incarnation of each peer. A node
// starts a new incarnation (type IncarnationID), with a new random nonce, at each restart. The last argument of
// PeerLives.Admit says whether the peer is a cluster member.
func mustOpenPeers(t *testing.T, dir string) *PeerLives {
	t.Helper()
	if err := needPeers(dir, true); err != nil { // normally done by NewClaim
		t.Fatal(err)
	}
	p, err := OpenPeerLives(dir, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// firstIncarnation returns the first incarnation on a disk. Disk 0 stands for an in-memory node.
func firstIncarnation(disk uint64) IncarnationID {
	if disk == 0 {
		return IncarnationID{}
	}
	return IncarnationID{Disk: disk, Incarnation: 1, Nonce: disk + 1000}
}

func readPeersFile(t *testing.T, dir string) string {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(dir, peersName))
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

func TestPeerIsAdmittedOnlyWithItsFirstDisk(t *testing.T) {
	dir := t.TempDir()
	p := mustOpenPeers(t, dir)
	admit := func(node raft.NodeID, disk uint64, want error) {
		t.Helper()
		if err := p.Admit(node, firstIncarnation(disk), true); !errors.Is(err, want) {
			t.Errorf("Admit(%d, %d) = %v, want %v", node, disk, err, want)
		}
	}

	for range 2 {
		admit(2, 200, nil)
		admit(3, 1<<64-2000, nil)
		admit(2, 201, ErrOtherDisk)
		admit(2, 0, ErrOtherDisk)
		admit(2, 200, nil)
		p = mustOpenPeers(t, dir)
	}

	admit(4, 0, nil) // an in-memory node
	admit(4, 7, nil)
	admit(4, 0, ErrOtherDisk)
	for _, badIncarnation := range []IncarnationID{{Disk: 5, Incarnation: 1}, {Disk: 5, Nonce: 1}} {
		if err := p.Admit(5, badIncarnation, true); err == nil || errors.Is(err, ErrOtherDisk) ||
			errors.Is(err, ErrRolledBack) {
			t.Errorf("Admit(5, %+v) = %v, want an error other than ErrOtherDisk and ErrRolledBack", badIncarnation, err)
		}
	}
	if err := p.Admit(raft.None, firstIncarnation(5), true); err == nil || errors.Is(err, ErrOtherDisk) {
		t.Errorf("Admit with node ID 0 = %v, want an error other than ErrOtherDisk", err)
	}
}

// consecutiveIncarnations returns n consecutive incarnations, starting with first.
func consecutiveIncarnations(first IncarnationID, n int) []IncarnationID {
	incarnations := []IncarnationID{first}
	for range n - 1 {
		incarnations = append(incarnations, incarnations[len(incarnations)-1].next())
	}
	return incarnations
}

// A peer's disk is rolled back to each earlier incarnation, and the peer then restarts repeatedly. The peer must be
// refused if the rollback goes behind the newest incarnation that this node has seen, and the peer's handshake still
// lists that incarnation number. A handshake lists up to PreviousMax earlier incarnations.
func TestRolledBackPeerIsRefused(t *testing.T) {
	const incarnations = 6
	failure := NewFailure("peers", slog.New(slog.DiscardHandler))
	original := consecutiveIncarnations(firstIncarnation(9), incarnations) // original[i] has incarnation i+1
	for seenIndex := range original {                                      // the last incarnation this node saw
		for rollbackIndex := range original { // the incarnation that the peer is rolled back to
			afterRollback := consecutiveIncarnations(original[rollbackIndex], PreviousMax+incarnations+2)[1:]
			for i, incarnation := range afterRollback {
				record := peerRecord{disk: 9, incarnation: original[seenIndex].Incarnation, nonce: original[seenIndex].Nonce}
				p := &PeerLives{failure: failure, seen: map[raft.NodeID]peerRecord{2: record}}
				var want error
				if rollbackIndex < seenIndex && incarnation.Incarnation-min(incarnation.Incarnation,
					original[seenIndex].Incarnation) <= PreviousMax {
					want = ErrRolledBack
				}
				if _, err := p.check(2, incarnation, true); !errors.Is(err, want) {
					t.Fatalf("last seen incarnation %d, peer rolled back to %d and restarted %d times: got %v, want %v",
						seenIndex+1, rollbackIndex+1, i+1, err, want)
				}
			}
		}
	}
}

// A node admits a peer that restarted any number of times without contacting it, even if the node itself restarts in
// between.
func TestPeerIsAdmittedAfterMissedIncarnations(t *testing.T) {
	dir := t.TempDir()
	incarnation := firstIncarnation(9)
	for missedCount := range PreviousMax + 4 {
		p := mustOpenPeers(t, dir)
		for range 2 {
			if err := p.Admit(2, incarnation, true); err != nil {
				t.Fatalf("after %d missed incarnations: %v", missedCount, err)
			}
		}
		for range missedCount + 1 {
			incarnation = incarnation.next()
		}
	}
}

// A rollback forks a peer's history of incarnations. The peer stays refused, even after so many restarts that its
// handshake no longer lists the incarnations around the fork.
func TestForkedPeerStaysRefused(t *testing.T) {
	dir := t.TempDir()
	original := consecutiveIncarnations(firstIncarnation(9), 3)
	p := mustOpenPeers(t, dir)
	if err := p.Admit(2, original[2], true); err != nil {
		t.Fatal(err)
	}

	forkedHistory := consecutiveIncarnations(original[0], 3*PreviousMax)[1:]
	for i, incarnation := range forkedHistory {
		if err := p.Admit(2, incarnation, true); !errors.Is(err, ErrRolledBack) {
			t.Fatalf("Admit at restart %d after the rollback = %v, want ErrRolledBack", i+1, err)
		}
		if i%5 == 0 {
			p = mustOpenPeers(t, dir)
		}
	}

	for _, incarnation := range consecutiveIncarnations(original[2], 10) { // the original history is still admitted
		if err := p.Admit(2, incarnation, true); err != nil {
			t.Fatalf("Admit of an incarnation from the original history = %v, want nil", err)
		}
	}
	if err := p.Admit(2, forkedHistory[len(forkedHistory)-1], true); !errors.Is(err, ErrRolledBack) {
		t.Fatalf("Admit of the forked history after the original history = %v, want ErrRolledBack", err)
	}
}

// A delayed handshake from an earlier incarnation is refused, but does not mark the peer as forked.
func TestLateHandshakeIsNotTreatedAsFork(t *testing.T) {
	dir := t.TempDir()
	p := mustOpenPeers(t, dir)
	incarnations := consecutiveIncarnations(firstIncarnation(9), PreviousMax+9)
	if err := errors.Join(p.Admit(2, incarnations[0], true), p.Admit(2, incarnations[1], true)); err != nil {
		t.Fatal(err)
	}
	if err := p.Admit(2, incarnations[0], true); !errors.Is(err, ErrRolledBack) {
		t.Errorf("Admit of the previous incarnation = %v, want ErrRolledBack", err)
	}
	if err := mustOpenPeers(t, dir).Admit(2, incarnations[len(incarnations)-1], true); err != nil {
		t.Errorf("Admit of a much later incarnation = %v, want nil", err)
	}
}

// PEERS is rewritten once per new incarnation, and once for the first refusal of a fork.
func TestEachIncarnationIsWrittenOnce(t *testing.T) {
	dir := t.TempDir()
	p := mustOpenPeers(t, dir)
	var lastMark mark
	wasRewritten := func() bool {
		t.Helper()
		file, err := os.Open(filepath.Join(dir, peersName))
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		currentMark, err := markOf(file)
		if err != nil {
			t.Fatal(err)
		}
		if currentMark.born == 0 {
			t.Skip("the file system does not report birth times")
		}
		previousMark := lastMark
		lastMark = currentMark
		return currentMark != previousMark
	}

	incarnations := consecutiveIncarnations(firstIncarnation(9), 4)
	for i, incarnation := range incarnations {
		for attempt := range 3 {
			if err := p.Admit(2, incarnation, true); err != nil {
				t.Fatal(err)
			}
			if got, want := wasRewritten(), attempt == 0; got != want {
				t.Errorf("incarnation %d, handshake %d: PEERS written: %v, want %v", i+1, attempt+1, got, want)
			}
		}
	}

	forkedHistory := consecutiveIncarnations(incarnations[0], 8)[3:]
	for i, incarnation := range forkedHistory {
		if err := p.Admit(2, incarnation, true); !errors.Is(err, ErrRolledBack) {
			t.Fatal(err)
		}
		if got, want := wasRewritten(), i == 0; got != want {
			t.Errorf("refused incarnation %d: PEERS written: %v, want %v", i+1, got, want)
		}
	}
}

// A version 1 PEERS file has only disk IDs, so any incarnation on the recorded disk is admitted.
func TestVersion1PeersFileIsRead(t *testing.T) {
	dir := t.TempDir()
	if err := writeRecordFile(dir, peersName, peersHeader1, []field{{"2", "9"}, {"3", "8"}}); err != nil {
		t.Fatal(err)
	}

	p := mustOpenPeers(t, dir)
	incarnations := consecutiveIncarnations(firstIncarnation(9), 3)
	if err := p.Admit(2, firstIncarnation(7), true); !errors.Is(err, ErrOtherDisk) {
		t.Errorf("Admit with another disk = %v, want ErrOtherDisk", err)
	}
	if err := p.Admit(2, incarnations[1], true); err != nil {
		t.Errorf("Admit with the recorded disk = %v, want nil", err)
	}

	p = mustOpenPeers(t, dir)
	if err := p.Admit(2, incarnations[0], true); !errors.Is(err, ErrRolledBack) {
		t.Errorf("Admit of the previous incarnation = %v, want ErrRolledBack", err)
	}
	if err := p.Admit(3, firstIncarnation(8), false); err != nil {
		t.Errorf("Admit of a peer that has only a version 1 record = %v", err)
	}
}

// The handshake of a non-member is checked against the existing record, but never changes it.
func TestNonMemberIsCheckedButNotRecorded(t *testing.T) {
	dir := t.TempDir()
	p := mustOpenPeers(t, dir)
	initialContents := readPeersFile(t, dir)
	for disk := range uint64(3) {
		if err := p.Admit(2, firstIncarnation(disk), false); err != nil {
			t.Errorf("Admit(2, %d) of a non-member = %v", disk, err)
		}
	}
	if contents := readPeersFile(t, dir); contents != initialContents {
		t.Errorf("a non-member was recorded:\n%s", contents)
	}

	incarnations := consecutiveIncarnations(firstIncarnation(20), 3)
	if err := p.Admit(2, incarnations[1], true); err != nil {
		t.Fatal(err)
	}

	before := readPeersFile(t, dir)
	if err := p.Admit(2, firstIncarnation(21), false); !errors.Is(err, ErrOtherDisk) {
		t.Errorf("Admit of a removed member with another disk = %v, want ErrOtherDisk", err)
	}
	if err := p.Admit(2, incarnations[0].next(), false); !errors.Is(err, ErrRolledBack) {
		t.Errorf("Admit of a removed member after a rollback = %v, want ErrRolledBack", err)
	}
	if err := p.Admit(2, incarnations[2], false); err != nil {
		t.Errorf("Admit of a removed member's next incarnation = %v", err)
	}
	if after := readPeersFile(t, dir); after != before {
		t.Errorf("a non-member changed the PEERS file: got\n%swant\n%s", after, before)
	}
}

// Admitting a known incarnation does no I/O, so it succeeds even after the directory is removed.
func TestAdmitOfKnownPeerDoesNoIO(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "node")
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	p := mustOpenPeers(t, dir)
	incarnation := firstIncarnation(20)
	if err := p.Admit(2, incarnation, true); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	if err := p.Admit(2, incarnation, true); err != nil {
		t.Errorf("Admit of a known peer = %v", err)
	}
	if err := p.Failure().Get(); err != nil {
		t.Errorf("Failure() = %v before anything was written", err)
	}
}

// After one failed write of PEERS, every Admit returns that error, even if the next write would succeed.
func TestPeersWriteErrorIsSticky(t *testing.T) {
	first := firstIncarnation(20)
	next := firstIncarnation(20).next()
	forkedIncarnation := IncarnationID{Disk: 20, Incarnation: 1, Nonce: 5}
	for name, incarnation := range map[string]IncarnationID{"new incarnation": next,
		"forked incarnation": forkedIncarnation} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			p := mustOpenPeers(t, dir)
			if err := p.Admit(2, first, true); err != nil {
				t.Fatal(err)
			}

			before := readPeersFile(t, dir)
			blockingDir := filepath.Join(dir, peersName+".tmp")
			if err := os.MkdirAll(filepath.Join(blockingDir, "full"), 0o755); err != nil {
				t.Fatal(err)
			}

			err := p.Admit(2, incarnation, true)
			if err == nil || errors.Is(err, ErrRolledBack) {
				t.Fatalf("Admit with a failing write = %v, want the write error", err)
			}

			select {
			case <-p.Failure().Failed():
			default:
				t.Error("Failed() is not closed")
			}
			if err := os.RemoveAll(blockingDir); err != nil {
				t.Fatal(err)
			}

			// The first incarnation is already recorded, so admitting it would need no write.
			for _, candidate := range []IncarnationID{incarnation, first, firstIncarnation(3)} {
				if got := p.Admit(2, candidate, true); got != err { //nolint:errorlint // must be the identical error
					t.Errorf("Admit(%+v) after the failure = %v, want %v", candidate, got, err)
				}
			}
			if after := readPeersFile(t, dir); after != before {
				t.Errorf("PEERS was written after the failure:\n%s", after)
			}
		})
	}
}

func TestNumberOfRecordedPeersIsBounded(t *testing.T) {
	dir := t.TempDir()
	mustOpenPeers(t, dir) // creates the PEERS file
	records := map[raft.NodeID]peerRecord{}
	for i := range PeersMax {
		records[^raft.NodeID(i)] = peerRecord{disk: ^uint64(i), incarnation: ^uint64(0), nonce: ^uint64(0), forked: true}
	}
	if err := writePeers(dir, records); err != nil {
		t.Fatal(err)
	}
	p := mustOpenPeers(t, dir)
	if err := p.Admit(1, firstIncarnation(1), true); err == nil || errors.Is(err, ErrOtherDisk) {
		t.Errorf("Admit of a new peer with PeersMax peers recorded = %v, want an error other than ErrOtherDisk", err)
	}
	knownPeer := IncarnationID{Disk: ^uint64(5), Incarnation: ^uint64(0), Nonce: ^uint64(0)}
	if err := p.Admit(^raft.NodeID(5), knownPeer, true); err != nil {
		t.Errorf("Admit of a known peer with PeersMax peers recorded = %v, want nil", err)
	}
}

func TestCorruptPeersFileIsDetected(t *testing.T) {
	dir := t.TempDir()
	p := mustOpenPeers(t, dir)
	incarnations := consecutiveIncarnations(firstIncarnation(22), 3)
	if err := errors.Join(p.Admit(2, incarnations[1], true), p.Admit(11, firstIncarnation(33), true)); err != nil {
		t.Fatal(err)
	}
	if err := p.Admit(2, incarnations[0].next(), true); !errors.Is(err, ErrRolledBack) {
		t.Fatal(err)
	}

	path := filepath.Join(dir, peersName)
	original, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Contains(original, []byte(forkedWord)) {
		t.Fatalf("no peer is marked as forked in\n%s", original)
	}

	for bit := range len(original) * 8 {
		corrupted := bytes.Clone(original)
		corrupted[bit/8] ^= 1 << (bit % 8)
		if err := os.WriteFile(path, corrupted, 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := OpenPeerLives(dir, slog.New(slog.DiscardHandler)); !errors.Is(err, ErrCorrupt) {
			t.Fatalf("bit %d flipped: %v, want ErrCorrupt", bit, err)
		}
	}

	for _, fields := range [][]field{
		{{"3", "1"}, {"2", "1"}}, {{"2", "1"}, {"2", "1"}}, {{"x", "1"}}, {{"2", "-1"}}, {{"0", "1"}}, {{"2", "0"}},
		{{"2", "1 2"}}, {{"2", "1 0 3"}}, {{"2", "1 2 0"}}, {{"2", "1 2 3 4"}},
		{{"2", "1 2 3 forked x"}}, {{"2", "1 forked"}},
	} {
		if err := writeRecordFile(dir, peersName, peersHeader, fields); err != nil {
			t.Fatal(err)
		}
		if _, err := OpenPeerLives(dir, slog.New(slog.DiscardHandler)); !errors.Is(err, ErrCorrupt) {
			t.Errorf("fields %v: %v, want ErrCorrupt", fields, err)
		}
	}
}

// TestConcurrentAdmitAcceptsOneOfConflictingHandshakes calls Admit concurrently for several peers. Of the conflicting
// disks or incarnations of one peer, exactly one must be admitted.
func TestConcurrentAdmitAcceptsOneOfConflictingHandshakes(t *testing.T) {
	const nodes, incarnations = 4, 3
	for _, c := range []struct {
		name      string
		candidate func(i int) IncarnationID
		want      error
	}{
		{"conflicting disks", func(i int) IncarnationID { return firstIncarnation(uint64(i + 1)) }, ErrOtherDisk},
		{"conflicting incarnations", func(i int) IncarnationID {
			return IncarnationID{Disk: 1, Incarnation: 7,
				Nonce: uint64(i + 1)}
		},
			ErrRolledBack},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			p := mustOpenPeers(t, dir)
			var admitErrs [nodes][incarnations]error
			var group sync.WaitGroup
			for node := range nodes {
				for i := range incarnations {
					group.Go(func() { admitErrs[node][i] = p.Admit(raft.NodeID(node+1), c.candidate(i), true) })
				}
			}

			group.Wait()
			reopened := mustOpenPeers(t, dir)
			for node := range nodes {
				admittedCount := 0
				for i, err := range admitErrs[node] {
					if err == nil {
						admittedCount++
					} else if !errors.Is(err, c.want) {
						t.Errorf("node %d, candidate %d: Admit returned the unexpected error %v", node+1, i, err)
					}
					if errAfterRestart := reopened.Admit(raft.NodeID(node+1), c.candidate(i),
						true); (errAfterRestart == nil) != (err == nil) {
						t.Errorf("node %d, candidate %d: Admit = %v after a restart, but %v before it", node+1, i, errAfterRestart, err)
					}
				}
				if admittedCount != 1 {
					t.Errorf("node %d: %d handshakes admitted, want 1", node+1, admittedCount)
				}
			}
		})
	}
}
