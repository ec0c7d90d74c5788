package wholetest

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/sweep"
)

// claimedDir is a data directory that storage.NewClaim has claimed: it has locked the directory and written the
// identity files. These files are always on the real file system.
type claimedDir struct {
	dir         string
	incarnation storage.IncarnationID // the node's latest incarnation (run on this directory)
	peer        storage.IncarnationID // the incarnation recorded for peer 1
}

func claimOptions(dir string) storage.Options {
	return storage.Options{Dir: dir, Cluster: "whole", Node: victim}
}

// newClaimedDir returns a data directory that three successive incarnations of a node have claimed.
func newClaimedDir(dir string) (c claimedDir, err error) {
	c = claimedDir{dir: dir, peer: storage.IncarnationID{Disk: 77, Incarnation: 5, Nonce: 99, Previous: []uint64{98, 97}}}
	for range 3 {
		claim, err := storage.NewClaim(claimOptions(dir))
		if err != nil {
			return c, err
		}
		c.incarnation = claim.IncarnationID()
		if err := claim.Close(); err != nil {
			return c, err
		}
	}

	for _, subdir := range []string{storage.LogDir(dir), storage.MachineDir(dir), storage.SnapshotDir(dir)} {
		if err := os.MkdirAll(subdir, 0o755); err != nil {
			return c, err
		}
	}

	peerStore, err := storage.OpenPeerLives(dir, slog.New(slog.DiscardHandler))
	if err != nil {
		return c, err
	}

	otherPeer := storage.IncarnationID{Disk: 78, Incarnation: 1, Nonce: 55}
	return c, errors.Join(peerStore.Admit(1, c.peer, true), peerStore.Admit(3, otherPeer, true))
}

// identityFilePattern matches errors that name the corrupt identity file.
var identityFilePattern = regexp.MustCompile(`identity|incarnation|IDENTITY|INCARNATION|PEERS`)

// reopen claims the directory as a restarting node would. It returns outcomeRefused or outcomeUnchanged, or an error if
// a corruption went undetected.
func (c *claimedDir) reopen() (outcome string, err error) {
	refusal := func(err error) (string, error) {
		if !identityFilePattern.MatchString(err.Error()) {
			return "", fmt.Errorf("the error does not name the corrupt file: %w", err)
		}
		return outcomeRefused, nil
	}

	claim, err := storage.NewClaim(claimOptions(c.dir))
	if err != nil {
		return refusal(err)
	}
	defer func() { err = errors.Join(err, claim.Close()) }()

	newIncarnation := claim.IncarnationID()
	if newIncarnation.Disk != c.incarnation.Disk || newIncarnation.Incarnation != c.incarnation.Incarnation+1 ||
		len(newIncarnation.Previous) == 0 ||
		newIncarnation.Previous[0] != c.incarnation.Nonce {
		return "", fmt.Errorf("silent corruption: incarnation %+v follows %+v", newIncarnation, c.incarnation)
	}

	peerStore, err := storage.OpenPeerLives(c.dir, slog.New(slog.DiscardHandler))
	if err != nil {
		return refusal(err)
	}

	for _, invalidPeer := range []storage.IncarnationID{
		{Disk: 79, Incarnation: 9, Nonce: 1}, {Disk: c.peer.Disk, Incarnation: 4, Nonce: 98},
	} {
		if peerStore.Admit(1, invalidPeer, true) == nil {
			return "", errors.New("silent corruption: a wiped or rolled-back peer is admitted")
		}
	}

	if err := peerStore.Admit(1, c.peer, true); err != nil {
		return "", fmt.Errorf("silent corruption: a known peer is refused: %w", err)
	}
	return outcomeUnchanged, nil
}

// corruptIdentityFile applies the i-th corruption to an identity file. It modifies the file in place, because a node
// refuses a file with a new inode even if the content is intact. ok is false if i is out of range.
func corruptIdentityFile(name string, i int) (method string, ok bool, err error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return "", false, err
	}
	candidates := corruptionsOf(name, data)
	if i >= len(candidates) {
		return "", false, nil
	}
	selected := candidates[i]
	contents := files{name: data}
	selected.apply(contents)
	if corruptData, exists := contents[name]; exists {
		return selected.method, true, writeInPlace(name, corruptData)
	}
	return selected.method, true, os.Remove(name)
}

func writeInPlace(name string, data []byte) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_TRUNC, 0)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Close())
}

// TestSweepClaimCorruption corrupts the files that record the node's identity and its peers' incarnations.
func TestSweepClaimCorruption(t *testing.T) {
	s := sweep.Start(t, "node: corrupt identity, incarnation, peers, lock")
	table := &table{counts: map[string]map[string]int{}}
	sampleDir, err := newClaimedDir(filepath.Join(t.TempDir(), "data"))
	if err != nil {
		t.Fatal(err)
	}

	type testCase struct {
		kind   string
		number int
	}
	var cases []testCase
	for _, kind := range []string{"IDENTITY", "INCARNATION", "PEERS", "LOCK"} {
		data, err := os.ReadFile(filepath.Join(sampleDir.dir, kind))
		if err != nil {
			t.Fatal(err)
		}
		for number := range corruptionsOf(kind, data) {
			cases = append(cases, testCase{kind, number})
		}
	}

	stride := s.Pick(5, 1)
	s.Each((len(cases)+stride-1)/stride, func(i int) error {
		kind := cases[i*stride].kind
		number := cases[i*stride].number
		c, err := newClaimedDir(filepath.Join(t.TempDir(), "data"))
		if err != nil {
			return err
		}
		method, ok, err := corruptIdentityFile(filepath.Join(c.dir, kind), number)
		if err != nil || !ok {
			return err
		}
		outcome, err := c.reopen()
		if err != nil {
			return fmt.Errorf("%s %d of %s: %w", method, number, kind, err)
		}
		s.Fault(method)
		s.Outcome(outcome)
		table.add(kind, outcome)
		return nil
	})
	table.publish(t, s.Long(), "corruption-claim.md")
}

// TestClaimRejectsIdentityOfAnotherNode replaces the IDENTITY file with that of another node.
func TestClaimRejectsIdentityOfAnotherNode(t *testing.T) {
	c, err := newClaimedDir(filepath.Join(t.TempDir(), "data"))
	if err != nil {
		t.Fatal(err)
	}
	otherOptions := storage.Options{Dir: filepath.Join(t.TempDir(), "data"), Cluster: "whole", Node: 3}
	claim, err := storage.NewClaim(otherOptions)
	if err != nil {
		t.Fatal(err)
	}
	if err := claim.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(filepath.Join(otherOptions.Dir, "IDENTITY"), filepath.Join(c.dir, "IDENTITY")); err != nil {
		t.Fatal(err)
	}
	if _, err := storage.NewClaim(claimOptions(c.dir)); !errors.Is(err, storage.ErrWrongNode) {
		t.Errorf("got %v, want %v", err, storage.ErrWrongNode)
	}
}
