package storage

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// copyDir copies the files of a data directory into another directory, which may already exist.
func copyDir(t *testing.T, srcDir, dstDir string) {
	t.Helper()
	entries, err := os.ReadDir(srcDir)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(dstDir, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		raw, err := os.ReadFile(filepath.Join(srcDir, e.Name()))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dstDir, e.Name()), raw, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// requireStableInodes skips the test if the file system has no stable inode numbers, because copies are then
// undetectable.
func requireStableInodes(t *testing.T, dir string) {
	t.Helper()
	if dirOrigin, err := originOfName(dir, identityName); err != nil {
		t.Fatal(err)
	} else if dirsStable, filesStable := stableInodes(dirOrigin.system); !dirsStable || !filesStable {
		t.Skipf("no stable inode numbers on %s", dirOrigin.system)
	}
}

// A copied or restored directory is refused, but a renamed or symlinked one is accepted.
func TestCopiedDirectoryIsRefused(t *testing.T) {
	for _, c := range []struct {
		name     string
		prepare  func(t *testing.T, srcDir, dstDir string)
		wantText string // empty if the claim must succeed
	}{
		{"rename", func(t *testing.T, srcDir, dstDir string) {
			if err := os.Rename(srcDir, dstDir); err != nil {
				t.Fatal(err)
			}
		}, ""},
		{"symbolic link", func(t *testing.T, srcDir, dstDir string) {
			if err := os.Symlink(srcDir, dstDir); err != nil {
				t.Fatal(err)
			}
		}, ""},
		{"copy", copyDir, "the directory is inode"},
		{"hard links", func(t *testing.T, srcDir, dstDir string) { // as cp -al does: the files keep their inodes
			if err := os.Mkdir(dstDir, 0o755); err != nil {
				t.Fatal(err)
			}
			for _, name := range []string{identityName, incarnationName} {
				if err := os.Link(filepath.Join(srcDir, name), filepath.Join(dstDir, name)); err != nil {
					t.Fatal(err)
				}
			}
		}, "the directory is inode"},
		{"replaced by a copy", func(t *testing.T, srcDir, dstDir string) {
			copyDir(t, srcDir, dstDir)
			if err := errors.Join(os.RemoveAll(srcDir), os.Rename(dstDir, srcDir), os.Symlink(srcDir, dstDir)); err != nil {
				t.Fatal(err)
			}
		}, "IDENTITY is inode"},
		{"IDENTITY replaced by a copy", func(t *testing.T, srcDir, dstDir string) {
			copyDir(t, srcDir, srcDir+".copy")
			if err := errors.Join(os.Rename(filepath.Join(srcDir+".copy", identityName), filepath.Join(srcDir, identityName)),
				os.Symlink(srcDir, dstDir)); err != nil {
				t.Fatal(err)
			}
		}, "IDENTITY is inode"},
	} {
		t.Run(c.name, func(t *testing.T) {
			parent := t.TempDir()
			srcDir := filepath.Join(parent, "from")
			dstDir := filepath.Join(parent, "to")
			first := mustClaim(t, testOptions(srcDir))
			requireStableInodes(t, srcDir)
			first.Close()
			c.prepare(t, srcDir, dstDir)
			before := readDirFiles(t, dstDir)
			claim, err := NewClaim(testOptions(dstDir))
			if c.wantText == "" {
				if err != nil {
					t.Fatalf("NewClaim() = %v, want nil", err)
				}
				claim.Close()
				return
			}
			if !errors.Is(err, ErrCopied) || !strings.Contains(err.Error(), c.wantText) || strings.Contains(err.Error(), "\n") {
				t.Fatalf("NewClaim() = %v, want a one-line ErrCopied containing %q", err, c.wantText)
			}
			if after := readDirFiles(t, dstDir); fmt.Sprint(after) != fmt.Sprint(before) {
				t.Errorf("the refused claim changed the directory: got %v, want %v", after, before)
			}
		})
	}
}

// The test overwrites the files with a backup, as cp does. The directory and the IDENTITY file keep their inodes. The
// INCARNATION file is replaced at each start, so the inode number recorded in its backup no longer matches.
func TestDirectoryRestoredInPlaceIsRefused(t *testing.T) {
	dir := t.TempDir()
	backup := t.TempDir()
	mustClaim(t, testOptions(dir)).Close()
	requireStableInodes(t, dir)
	copyDir(t, dir, backup)
	mustClaim(t, testOptions(dir)).Close()
	copyDir(t, backup, dir)
	_, err := NewClaim(testOptions(dir))
	if !errors.Is(err, ErrCopied) || !strings.Contains(err.Error(), "INCARNATION is inode") ||
		strings.Contains(err.Error(), "the directory is") {
		t.Errorf("NewClaim() = %v, want ErrCopied for INCARNATION only", err)
	}
}

// With AdoptCopied, a node accepts (adopts) a copied directory. Later claims succeed without the option.
func TestAdoptionOfCopiedDirectoryPersists(t *testing.T) {
	srcDir := t.TempDir()
	dstDir := filepath.Join(t.TempDir(), "to")
	originalClaim := mustClaim(t, testOptions(srcDir))
	requireStableInodes(t, srcDir)
	originalClaim.Close()
	copyDir(t, srcDir, dstDir)

	var log bytes.Buffer
	o := testOptions(dstDir)
	o.AdoptCopied, o.Logger = true, slog.New(slog.NewTextHandler(&log, nil))
	adoptingClaim := mustClaim(t, o)
	if l := adoptingClaim.IncarnationID(); adoptingClaim.Adoptions() != 1 || l.Disk != originalClaim.Disk() ||
		!slices.Equal(l.Previous, []uint64{originalClaim.IncarnationID().Nonce}) {
		t.Errorf("Adoptions() = %d, got %+v; want 1 adoption, and the successor of the original incarnation %+v",
			adoptingClaim.Adoptions(), l, originalClaim.IncarnationID())
	}
	if !strings.Contains(log.String(), "copied data directory adopted") || !strings.Contains(log.String(), "adoptions=1") {
		t.Errorf("the adoption was not logged: %s", &log)
	}

	adoptingClaim.Close()
	log.Reset()
	laterClaim := mustClaim(t, o) // AdoptCopied has no effect on an adopted directory
	if laterClaim.Adoptions() != 1 || log.Len() > 0 {
		t.Errorf("Adoptions() = %d, want 1 and no log output; logged: %s", laterClaim.Adoptions(), &log)
	}

	laterClaim.Close()
	mustClaim(t, testOptions(dstDir)).Close()
	mustClaim(t, testOptions(srcDir)).Close() // the original also stays usable; only peers can detect the two copies
}

// A mark identifies a file by its inode number and birth time. An unknown (zero) attribute matches any value, so that a
// reboot or a file system without birth times does not make a directory look copied.
func TestFileIdentityComparisonAndParsing(t *testing.T) {
	reference := mark{inode: 5, born: 7}
	for _, matchingMark := range []mark{reference, {}, {inode: 5}, {born: 7}} {
		if matchingMark.differs(reference) || reference.differs(matchingMark) {
			t.Errorf("%v and %v are reported as different files, want a match", matchingMark, reference)
		}
	}

	for _, differentMark := range []mark{{inode: 6, born: 7}, {inode: 5, born: 8}, {inode: 6}, {born: 8}} {
		if !differentMark.differs(reference) || !reference.differs(differentMark) {
			t.Errorf("%v and %v match, want them reported as different files", differentMark, reference)
		}
	}

	for _, m := range []mark{{}, reference, {inode: 1<<64 - 1, born: 1763912345123456789}, {born: -1}} {
		if got, err := parseMark(m.String()); err != nil || got != m {
			t.Errorf("%v after formatting and parsing: got %v, %v, want the same value", m, got, err)
		}
	}

	for _, text := range []string{"", "inode 5", "inode 0 born unknown", "inode x born unknown", "inode 5 born x"} {
		if _, err := parseMark(text); !errors.Is(err, ErrCorrupt) {
			t.Errorf("parseMark(%q) = %v, want ErrCorrupt", text, err)
		}
	}
}

// The test checks whether each file system type is assumed to keep the inode numbers of directories and of files
// stable. It includes types on which the other tests cannot run.
func TestStableInodesByFileSystem(t *testing.T) {
	for fsType, want := range map[string][2]bool{
		"ext4":       {true, true},
		"xfs":        {true, true},
		"btrfs":      {true, true},
		"apfs":       {true, true},
		"nfs":        {true, true},
		"overlay":    {false, true},
		"0x65735546": {false, false},
		"":           {false, false},
	} {
		if dirsStable, filesStable := stableInodes(fsType); dirsStable != want[0] || filesStable != want[1] {
			t.Errorf("stableInodes(%q) = %v, %v, want %v", fsType, dirsStable, filesStable, want)
		}
	}
	if (origin{system: "x"}).detectsCopies() || !(origin{file: mark{born: 1}}).detectsCopies() {
		t.Error("want detectsCopies() to be false for an unknown file system, and true if the file's birth time is known")
	}
}
