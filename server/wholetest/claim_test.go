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

// claimedDir is a data directory that storage.NewClaim has locked and given its identity files. These files are always
// on the real file system.
type claimedDir struct {
	dir  string
	life storage.Life // the latest incarnation
	peer storage.Life // node 1's recorded incarnation
}

func claimOptions(dir string) storage.Options {
	return storage.Options{Dir: dir, Cluster: "whole", Node: victim}
}

// newClaimedDir returns a data directory that three successive incarnations of a node have claimed.
func newClaimedDir(dir string) (c claimedDir, err error) {
	c = claimedDir{dir: dir, peer: storage.Life{Disk: 77, Incarnation: 5, Nonce: 99, Previous: []uint64{98, 97}}}
	for range 3 {
		claim, err := storage.NewClaim(claimOptions(dir))
		if err != nil {
			return c, err
		}
		c.life = claim.Life()
		if err := claim.Close(); err != nil {
			return c, err
		}
	}
	for _, part := range []string{storage.LogDir(dir), storage.MachineDir(dir), storage.SnapshotDir(dir)} {
		if err := os.MkdirAll(part, 0o755); err != nil {
			return c, err
		}
	}
	lives, err := storage.OpenPeerLives(dir, slog.New(slog.DiscardHandler))
	if err != nil {
		return c, err
	}
	other := storage.Life{Disk: 78, Incarnation: 1, Nonce: 55}
	return c, errors.Join(lives.Admit(1, c.peer, true), lives.Admit(3, other, true))
}

// identityFilePattern matches errors that name the corrupt identity file.
var identityFilePattern = regexp.MustCompile(`identity|incarnation|IDENTITY|INCARNATION|PEERS`)

// reclaim claims the directory as a restarting node would. It returns the outcome (refused or equal), or an error if a
// corruption went undetected.
func (c *claimedDir) reclaim() (outcome string, err error) {
	refusal := func(err error) (string, error) {
		if !identityFilePattern.MatchString(err.Error()) {
			return "", fmt.Errorf("the error does not name the corrupt file: %w", err)
		}
		return refused, nil
	}
	claim, err := storage.NewClaim(claimOptions(c.dir))
	if err != nil {
		return refusal(err)
	}
	defer func() { err = errors.Join(err, claim.Close()) }()
	now := claim.Life()
	if now.Disk != c.life.Disk || now.Incarnation != c.life.Incarnation+1 || len(now.Previous) == 0 ||
		now.Previous[0] != c.life.Nonce {
		return "", fmt.Errorf("silent corruption: incarnation %+v follows %+v", now, c.life)
	}
	lives, err := storage.OpenPeerLives(c.dir, slog.New(slog.DiscardHandler))
	if err != nil {
		return refusal(err)
	}
	for _, invalidPeer := range []storage.Life{
		{Disk: 79, Incarnation: 9, Nonce: 1}, {Disk: c.peer.Disk, Incarnation: 4, Nonce: 98},
	} {
		if lives.Admit(1, invalidPeer, true) == nil {
			return "", errors.New("silent corruption: a wiped or rolled-back peer is admitted")
		}
	}
	if err := lives.Admit(1, c.peer, true); err != nil {
		return "", fmt.Errorf("silent corruption: a known peer is refused: %w", err)
	}
	return equal, nil
}

// corruptIdentityFile applies the i-th corruption to an identity file. It modifies the file in place, because a node
// refuses a file with a new inode even if it is intact. ok is false if i is out of range.
func corruptIdentityFile(name string, i int) (what string, ok bool, err error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return "", false, err
	}
	list := corruptionsOf(name, data)
	if i >= len(list) {
		return "", false, nil
	}
	d := list[i]
	all := files{name: data}
	d.do(all)
	if after, exists := all[name]; exists {
		return d.what, true, writeInPlace(name, after)
	}
	return d.what, true, os.Remove(name)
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
	first, err := newClaimedDir(filepath.Join(t.TempDir(), "data"))
	if err != nil {
		t.Fatal(err)
	}
	type testCase struct {
		kind   string
		number int
	}
	var all []testCase
	for _, kind := range []string{"IDENTITY", "INCARNATION", "PEERS", "LOCK"} {
		data, err := os.ReadFile(filepath.Join(first.dir, kind))
		if err != nil {
			t.Fatal(err)
		}
		for number := range corruptionsOf(kind, data) {
			all = append(all, testCase{kind, number})
		}
	}
	stride := s.Pick(5, 1)
	s.Each((len(all)+stride-1)/stride, func(i int) error {
		kind, number := all[i*stride].kind, all[i*stride].number
		c, err := newClaimedDir(filepath.Join(t.TempDir(), "data"))
		if err != nil {
			return err
		}
		what, ok, err := corruptIdentityFile(filepath.Join(c.dir, kind), number)
		if err != nil || !ok {
			return err
		}
		outcome, err := c.reclaim()
		if err != nil {
			return fmt.Errorf("%s %d of %s: %w", what, number, kind, err)
		}
		s.Fault(what)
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
	other := storage.Options{Dir: filepath.Join(t.TempDir(), "data"), Cluster: "whole", Node: 3}
	claim, err := storage.NewClaim(other)
	if err != nil {
		t.Fatal(err)
	}
	if err := claim.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(filepath.Join(other.Dir, "IDENTITY"), filepath.Join(c.dir, "IDENTITY")); err != nil {
		t.Fatal(err)
	}
	if _, err := storage.NewClaim(claimOptions(c.dir)); !errors.Is(err, storage.ErrWrongNode) {
		t.Errorf("got %v, want %v", err, storage.ErrWrongNode)
	}
}
