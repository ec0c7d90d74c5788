package storage

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
)

func testOptions(dir string) Options { return Options{Dir: dir, Cluster: "demo", Node: 3} }

// mustClaim claims (locks and opens) the data directory of o until the test ends.
func mustClaim(t *testing.T, o Options) *Claim {
	t.Helper()
	c, err := NewClaim(o)
	if err != nil {
		t.Fatalf("NewClaim(%+v) = %v", o, err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

// readDirFiles returns the contents of all files in dir. It skips the lock file, because even a refused claim updates
// that file.
func readDirFiles(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if e.Name() == lockName || e.IsDir() {
			continue
		}
		raw, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			t.Fatal(err)
		}
		files[e.Name()] = string(raw)
	}
	return files
}

// Each claim of a data directory starts a new incarnation of the node.
func TestClaimCountsIncarnations(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a", "b")
	for want := uint64(1); want <= 3; want++ {
		c := mustClaim(t, testOptions(dir))
		if got := c.Incarnation(); got != want {
			t.Fatalf("Incarnation() = %d, want %d", got, want)
		}
		if err := c.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// The first call of NoteLog records on disk that the Raft log exists, and further calls write nothing. LogCreated then
// returns true after every restart.
func TestLogCreationRecordPersistsAcrossClaims(t *testing.T) {
	o := testOptions(t.TempDir())
	for start := range 4 {
		c := mustClaim(t, o)
		before := readDirFiles(t, o.Dir)
		if want := start > 1; c.LogCreated() != want {
			t.Errorf("start %d: LogCreated() = %v, want %v", start, !want, want)
		}
		if start >= 1 {
			if err := errors.Join(c.NoteLog(), c.NoteLog()); err != nil || !c.LogCreated() {
				t.Fatalf("NoteLog() = %v, LogCreated() = %v", err, c.LogCreated())
			}
		}
		if changed, want := fmt.Sprint(readDirFiles(t, o.Dir)) != fmt.Sprint(before), start == 1; changed != want {
			t.Errorf("start %d: files changed: %v, want %v", start, changed, want)
		}
		c.Close()
	}
}

// The PEERS file records the peers that a node has seen. Older releases created it only when the first peer connected.
// NewClaim adds the file to a directory written by such a release, and requires the file from then on.
func TestClaimUpgradesDirectoryWithoutPeersFile(t *testing.T) {
	o := testOptions(t.TempDir())
	firstIncarnation := mustClaim(t, o).IncarnationID()
	remove(t, filepath.Join(o.Dir, lockName))
	remove(t, filepath.Join(o.Dir, peersName))
	if err := writeRecordFile(o.Dir, incarnationName, incarnationHeader2, []field{
		{"incarnation", "4"}, {"nonce", "6"}, {"previous", "5"}, {"file", mark{}.String()},
	}); err != nil {
		t.Fatal(err)
	}

	c := mustClaim(t, o)
	if upgradedIncarnation := c.IncarnationID(); upgradedIncarnation.Disk != firstIncarnation.Disk ||
		upgradedIncarnation.Incarnation != 5 ||
		!slices.Equal(upgradedIncarnation.Previous, []uint64{6, 5}) ||
		c.LogCreated() {
		t.Errorf("after the upgrade: got %+v, want the same disk ID, incarnation 5, previous nonces [6 5] and no log",
			upgradedIncarnation)
	}
	if _, err := OpenPeerLives(o.Dir, slog.New(slog.DiscardHandler)); err != nil {
		t.Error(err)
	}

	c.Close()
	remove(t, filepath.Join(o.Dir, peersName))
	if _, err := NewClaim(o); !errors.Is(err, ErrCorrupt) {
		t.Errorf("NewClaim() = %v, want ErrCorrupt", err)
	}
}

// The CLUSTER record persists across claims, even if a later claim has different options. Older releases did not write
// that record. If the record is missing, Cluster returns the zero value.
func TestClusterRecordPersistsAcrossClaims(t *testing.T) {
	o := Options{Dir: t.TempDir(), Cluster: "c", Node: 4, Joins: true}
	c := mustClaim(t, o)
	if got, want := c.Cluster(), (Cluster{Joined: true}); got != want {
		t.Errorf("new directory: Cluster() = %+v, want %+v", got, want)
	}

	want := Cluster{ID: 7, Joined: true, Founders: 8, Quiet: 150 * time.Millisecond}
	if err := errors.Join(c.SetCluster(want), c.Close()); err != nil {
		t.Fatal(err)
	}

	o.Joins = false
	c = mustClaim(t, o)
	if got := c.Cluster(); got != want {
		t.Errorf("next claim: Cluster() = %+v, want %+v", got, want)
	}
	if err := errors.Join(c.Close(), os.Remove(filepath.Join(o.Dir, clusterName))); err != nil {
		t.Fatal(err)
	}
	if got := mustClaim(t, o).Cluster(); got != (Cluster{}) {
		t.Errorf("without the record: Cluster() = %+v, want the zero value", got)
	}
}

func TestDiskIDIsUniqueAndStable(t *testing.T) {
	o := testOptions(t.TempDir())
	otherOptions := testOptions(t.TempDir())
	c := mustClaim(t, o)
	diskID := c.Disk()
	if diskID == 0 || diskID == mustClaim(t, otherOptions).Disk() {
		t.Errorf("Disk() = %d, want a unique nonzero ID", diskID)
	}
	for range 3 {
		if err := c.Close(); err != nil {
			t.Fatal(err)
		}
		c = mustClaim(t, o)
		if c.Disk() != diskID {
			t.Fatalf("after a restart: Disk() = %d, want the unchanged ID %d", c.Disk(), diskID)
		}
	}
}

// The test claims directories whose IDENTITY file has format version 1 or 2.
func TestClaimUpgradesDirectoriesInOlderFormats(t *testing.T) {
	for version, identity := range map[string][]field{
		identityHeader1: {{"cluster", "demo"}, {"node", "3"}},
		identityHeader2: {{"cluster", "demo"}, {"node", "3"}, {"disk", "77"}},
	} {
		t.Run(version, func(t *testing.T) {
			o := testOptions(t.TempDir())
			if err := errors.Join(
				writeRecordFile(o.Dir, incarnationName, incarnationHeader1, []field{{"incarnation", "4"}}),
				writeRecordFile(o.Dir, identityName, version, identity),
			); err != nil {
				t.Fatal(err)
			}

			firstClaim := mustClaim(t, o)
			firstIncarnation := firstClaim.IncarnationID()
			if firstIncarnation.Disk == 0 || (version == identityHeader2 && firstIncarnation.Disk != 77) ||
				firstIncarnation.Incarnation != 5 ||
				firstIncarnation.Nonce == 0 ||
				len(firstIncarnation.Previous) != 0 {
				t.Fatalf("got %+v, want a disk ID, incarnation 5, a nonce and no previous nonces", firstIncarnation)
			}

			firstClaim.Close()
			if nextIncarnation := mustClaim(t, o).IncarnationID(); nextIncarnation.Disk != firstIncarnation.Disk ||
				!slices.Equal(nextIncarnation.Previous, []uint64{firstIncarnation.Nonce}) {
				t.Errorf("got %+v before a restart and %+v after it; want the same disk ID, and the old nonce in Previous",
					firstIncarnation, nextIncarnation)
			}
			if _, err := OpenPeerLives(o.Dir, slog.New(slog.DiscardHandler)); err != nil {
				t.Errorf("OpenPeerLives() after the upgrade = %v", err)
			}
			if storedIdentity, err := readIdentity(o.Dir); err != nil || storedIdentity.written.system == "" {
				t.Errorf("readIdentity() = %+v, %v, want an identity that records the file system type", storedIdentity, err)
			}
		})
	}
}

func TestRefusedClaimChangesNothing(t *testing.T) {
	otherCluster := func(o *Options) { o.Cluster = "prod" }
	otherNode := func(o *Options) { o.Node = 4 }
	keepOptions := func(*Options) {}
	cases := []struct {
		name          string
		corrupt       func(t *testing.T, dir string)
		changeOptions func(*Options)
		want          error
		wantText      string
	}{
		{"wrong cluster name", nil, otherCluster, ErrWrongCluster, `cluster: found "demo", want "prod"`},
		{"wrong node ID", nil, otherNode, ErrWrongNode, "node: found 3, want 4"},
		{"bit flipped in IDENTITY", func(t *testing.T, dir string) { flipBit(t, filepath.Join(dir, identityName), 30) },
			keepOptions, ErrCorrupt, "checksum"},
		{"bit flipped in INCARNATION", func(t *testing.T, dir string) { flipBit(t, filepath.Join(dir, incarnationName), 37) },
			keepOptions, ErrCorrupt, "checksum"},
		{"INCARNATION missing", func(t *testing.T, dir string) { remove(t, filepath.Join(dir, incarnationName)) },
			keepOptions, ErrCorrupt, "no INCARNATION"},
		{"IDENTITY missing", func(t *testing.T, dir string) {
			remove(t, filepath.Join(dir, identityName))
			if err := os.MkdirAll(filepath.Join(LogDir(dir), "salvage"), 0o755); err != nil {
				t.Fatal(err)
			}
		}, keepOptions, ErrCorrupt, "no IDENTITY"},
		{"IDENTITY missing, with a custom state machine", func(t *testing.T, dir string) {
			remove(t, filepath.Join(dir, identityName))
			if err := os.Mkdir(OwnMachineDir(dir), 0o755); err != nil {
				t.Fatal(err)
			}
		}, keepOptions, ErrCorrupt, "has machine but no IDENTITY"},
		{"PEERS missing", func(t *testing.T, dir string) { remove(t, filepath.Join(dir, peersName)) },
			keepOptions, ErrCorrupt, "no PEERS"},
		{"IDENTITY missing, with known peers", func(t *testing.T, dir string) {
			remove(t, filepath.Join(dir, identityName))
			if err := writeRecordFile(dir, peersName, peersHeader, []field{{"2", "1 2 3"}}); err != nil {
				t.Fatal(err)
			}
		}, keepOptions, ErrCorrupt, "no IDENTITY"},
		{"INCARNATION file from another directory", func(t *testing.T, dir string) {
			otherOptions := testOptions(filepath.Join(filepath.Dir(dir), "other"))
			mustClaim(t, otherOptions).Close()
			if err := os.Rename(filepath.Join(otherOptions.Dir, incarnationName),
				filepath.Join(dir, incarnationName)); err != nil {
				t.Fatal(err)
			}
		}, keepOptions, ErrCorrupt, "INCARNATION belongs to disk"},
		{"newer format version", func(t *testing.T, dir string) {
			if err := writeRecordFile(dir, identityName, "raftmark-identity 4", nil); err != nil {
				t.Fatal(err)
			}
		}, keepOptions, ErrFormat, "IDENTITY: unknown storage format: found version 4, this raftmark reads up to 3"},
	}

	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			o := testOptions(t.TempDir())
			mustClaim(t, o).Close()
			if c.corrupt != nil {
				c.corrupt(t, o.Dir)
			}
			before := readDirFiles(t, o.Dir)
			c.changeOptions(&o)
			_, err := NewClaim(o)
			if !errors.Is(err, c.want) || !strings.Contains(err.Error(), c.wantText) {
				t.Fatalf("NewClaim() = %v, want %v containing %q", err, c.want, c.wantText)
			}
			if strings.Contains(err.Error(), "\n") {
				t.Errorf("got a multi-line error: %q", err)
			}
			if after := readDirFiles(t, o.Dir); fmt.Sprint(after) != fmt.Sprint(before) {
				t.Errorf("the refused claim changed the directory: got %v, want %v", after, before)
			}
		})
	}
}

func TestClaimDetectsEveryFlippedBit(t *testing.T) {
	need.FullSuite(t)
	o := testOptions(t.TempDir())
	mustClaim(t, o).Close()
	for _, name := range []string{identityName, incarnationName} {
		path := filepath.Join(o.Dir, name)
		original, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}

		for bit := range len(original) * 8 {
			corrupted := bytes.Clone(original)
			corrupted[bit/8] ^= 1 << (bit % 8)
			if err := os.WriteFile(path, corrupted, 0o644); err != nil {
				t.Fatal(err)
			}
			if c, err := NewClaim(o); err == nil {
				c.Close()
				t.Fatalf("%s with bit %d flipped was accepted", name, bit)
			}
		}

		if err := os.WriteFile(path, original, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestClaimLocksWithinProcess(t *testing.T) {
	o := testOptions(t.TempDir())
	c := mustClaim(t, o)
	_, err := NewClaim(o)
	if want := fmt.Sprintf("held by process %d", os.Getpid()); !errors.Is(err, ErrLocked) ||
		!strings.Contains(err.Error(), want) {
		t.Fatalf("second claim: got %v, want ErrLocked containing %q", err, want)
	}
	c.Close()
	if got := mustClaim(t, o).Incarnation(); got != 2 {
		t.Errorf("incarnation after a refused claim = %d, want 2", got)
	}
}

// A child process has a copy of the lock's descriptor from fork to exec. That copy must not keep the directory
// locked.
func TestClosedClaimIsFreeWhileChildHasItsDescriptor(t *testing.T) {
	o := testOptions(t.TempDir())
	c := mustClaim(t, o)
	child := exec.Command("sleep", "600")
	child.ExtraFiles = []*os.File{c.lock} // extends that interval until the child exits
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	defer child.Wait()
	defer child.Process.Kill()

	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	if got := mustClaim(t, o).Incarnation(); got != 2 {
		t.Errorf("incarnation after Close = %d, want 2", got)
	}
}

// TestClaimLocksBetweenProcesses re-executes the test binary to hold the claim, and then kills that process.
func TestClaimLocksBetweenProcesses(t *testing.T) {
	if dir := os.Getenv("RAFTMARK_TEST_CLAIM"); dir != "" {
		defer mustClaim(t, testOptions(dir)).Close() // keeps the lock file from being garbage collected
		fmt.Println("claimed")
		select {}
	}

	o := testOptions(t.TempDir())
	holder := exec.Command(os.Args[0], "-test.run=^TestClaimLocksBetweenProcesses$")
	holder.Env = append(os.Environ(), "RAFTMARK_TEST_CLAIM="+o.Dir)
	out, err := holder.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := holder.Start(); err != nil {
		t.Fatal(err)
	}
	defer holder.Wait()
	defer holder.Process.Kill()

	if line, err := bufio.NewReader(out).ReadString('\n'); line != "claimed\n" {
		t.Fatalf("the lock holder printed %q (error %v), want the line \"claimed\"", line, err)
	}
	_, err = NewClaim(o)
	if wantText := fmt.Sprintf("held by process %d, want free", holder.Process.Pid); !errors.Is(err, ErrLocked) ||
		!strings.Contains(err.Error(), wantText) {
		t.Fatalf("claim while the lock holder is running: got %v, want ErrLocked containing %q", err, wantText)
	}

	holder.Process.Kill()
	holder.Wait()
	if got := mustClaim(t, o).Incarnation(); got != 2 {
		t.Errorf("incarnation after the holder was killed = %d, want 2", got)
	}
}

// The test kills a lock holder that has started a child process. An ordinary child does not keep the directory locked.
// A child that inherited the lock's file descriptor keeps it locked until the child exits.
func TestChildProcessKeepsLockOnlyIfInherited(t *testing.T) {
	if dir := os.Getenv("RAFTMARK_TEST_CHILD"); dir != "" {
		c := mustClaim(t, testOptions(dir))
		child := exec.Command("sleep", "600")
		if os.Getenv("RAFTMARK_TEST_INHERIT") != "" {
			child.ExtraFiles = []*os.File{c.lock}
		}
		if err := child.Start(); err != nil {
			t.Fatal(err)
		}
		fmt.Println(child.Process.Pid)
		select {}
	}

	for _, inheritFlag := range []string{"", "yes"} {
		o := testOptions(t.TempDir())
		holder := exec.Command(os.Args[0], "-test.run=^TestChildProcessKeepsLockOnlyIfInherited$")
		holder.Env = append(os.Environ(), "RAFTMARK_TEST_CHILD="+o.Dir, "RAFTMARK_TEST_INHERIT="+inheritFlag)
		out, err := holder.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := holder.Start(); err != nil {
			t.Fatal(err)
		}

		var pid int
		_, err = fmt.Fscanln(out, &pid)
		holder.Process.Kill()
		holder.Wait()
		if err != nil {
			t.Fatalf("the holder did not print the PID of its child: %v", err)
		}

		child, err := os.FindProcess(pid)
		if err != nil {
			t.Fatal(err)
		}
		defer child.Kill()

		if inheritFlag == "" {
			mustClaim(t, o)
			continue
		}

		_, err = NewClaim(o)
		wantText := fmt.Sprintf("held by process %d, which is not visible here", holder.Process.Pid)
		if !errors.Is(err, ErrLocked) || !strings.Contains(err.Error(), wantText) {
			t.Errorf("claim while a child holds the inherited lock: got %v, want ErrLocked containing %q", err, wantText)
		}

		child.Kill()
		for deadline := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
			if c, err := NewClaim(o); err == nil {
				c.Close()
				break
			} else if time.Now().After(deadline) {
				t.Fatalf("claim after the child was killed: %v", err)
			}
		}
	}
}

func TestOptionsValidateReportsEveryError(t *testing.T) {
	o := Options{Sync: "often", MemTableBytes: 1, CacheBytes: -1, WALPrimeBytes: -2, Cluster: "a b"}
	err := o.WithDefaults().Validate()
	if err == nil {
		t.Fatal("Validate() = nil")
	}
	for _, f := range []string{"Dir", "Cluster", "Node", "Sync", "MemTableBytes", "CacheBytes", "WALPrimeBytes"} {
		if !strings.Contains(err.Error(), "storage."+f+": ") {
			t.Errorf("Validate() = %q, want it to name %s", err, f)
		}
	}
}

func TestOptionsRoundTripJSON(t *testing.T) {
	want := testOptions("x").WithDefaults()
	if err := want.Validate(); err != nil {
		t.Fatal(err)
	}
	raw, err := json.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	var got Options
	if err := json.Unmarshal(raw, &got); err != nil {
		t.Fatal(err)
	}
	got.Logger = want.Logger
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// flipBit flips the lowest bit of the byte at offset in a file.
func flipBit(t *testing.T, path string, offset int) {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	raw[offset] ^= 1
	if err := os.WriteFile(path, raw, 0o644); err != nil {
		t.Fatal(err)
	}
}

func remove(t *testing.T, path string) {
	t.Helper()
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
}
