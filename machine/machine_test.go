package machine_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/machine"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// commandList is a test state machine that records all applied commands.
type commandList struct{ commands []string }

func (list *commandList) Apply(command []byte) []byte {
	list.commands = append(list.commands, string(command))
	return fmt.Append(nil, len(list.commands))
}

func (list *commandList) Save() ([]byte, error) { return []byte(strings.Join(list.commands, " ")), nil }

func (list *commandList) Load(saved []byte) error {
	list.commands = strings.Fields(string(saved))
	if bytes.Contains(saved, []byte("?")) {
		return errors.New("invalid word")
	}
	return nil
}

func openMachine(t *testing.T, dir string) (*machine.Machine, *commandList) {
	t.Helper()
	list := &commandList{}
	m, err := machine.Open(dir, list)
	if err != nil {
		t.Fatal(err)
	}
	return m, list
}

// apply applies a no-op followed by commands, and returns the results of the commands.
func apply(t *testing.T, m *machine.Machine, commands ...string) [][]byte {
	t.Helper()
	applied, err := m.Applied()
	if err != nil {
		t.Fatal(err)
	}
	span := raft.Span{Prev: raft.EntryID{Term: 1, Index: applied}, Entries: []raft.Entry{{Term: 1, Kind: raft.EntryNoop}}}
	for _, c := range commands {
		span.Entries = append(span.Entries, raft.Entry{Term: 1, Kind: raft.EntryCommand, Data: []byte(c)})
	}
	results := make([][]byte, len(span.Entries))
	if err := m.Apply(span, results); err != nil {
		t.Fatal(err)
	}
	return results[1:]
}

// wantState checks the applied index of m and the commands that list has recorded.
func wantState(t *testing.T, m *machine.Machine, list *commandList, index raft.Index, wantCommands string) {
	t.Helper()
	applied, err := m.Applied()
	if got := strings.Join(list.commands, " "); err != nil || applied != index || got != wantCommands {
		t.Errorf("got state %q at index %d (error %v), want state %q at index %d", got, applied, err, wantCommands, index)
	}
}

func TestPersistedStateSurvivesRestart(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new", "machine")
	m, list := openMachine(t, dir)
	if got := apply(t, m, "a", "b"); string(got[1]) != "2" {
		t.Errorf("result of the second command: got %q, want 2", got[1])
	}
	snapshot, err := m.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	apply(t, m, "later")
	wantState(t, m, list, 5, "a b later")
	if err := errors.Join(snapshot.Persist(), snapshot.Close(), m.Close()); err != nil {
		t.Fatal(err)
	}
	m, list = openMachine(t, dir)
	wantState(t, m, list, 3, "a b")
	apply(t, m, "later")
	wantState(t, m, list, 5, "a b later")
}

// lastCommand is a test state machine that stores only the last command. Its Save method returns a slice that aliases
// the live state.
type lastCommand struct{ text [1]byte }

func (l *lastCommand) Apply(command []byte) []byte { copy(l.text[:], command); return nil }
func (l *lastCommand) Save() ([]byte, error)       { return l.text[:], nil }
func (l *lastCommand) Load(saved []byte) error     { copy(l.text[:], saved); return nil }

func TestSnapshotIsUnaffectedByLaterApply(t *testing.T) {
	dir := t.TempDir()
	state := &lastCommand{}
	m, err := machine.Open(dir, state)
	if err != nil {
		t.Fatal(err)
	}

	apply(t, m, "a")
	snapshot, err := m.Snapshot()
	if err != nil {
		t.Fatal(err)
	}

	apply(t, m, "b")
	if err := errors.Join(snapshot.Persist(), snapshot.Close(), m.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := machine.Open(dir, state); err != nil || state.text != [1]byte{'a'} {
		t.Errorf("after reopening: got state %q (error %v), want \"a\", the state at the time of the snapshot", state.text,
			err)
	}
}

func TestRestoreIsAtomicAndDurable(t *testing.T) {
	dir := t.TempDir()
	m, list := openMachine(t, dir)
	apply(t, m, "old")
	if err := m.Restore(9, strings.NewReader("new ?")); err == nil {
		t.Error("Restore succeeded, although Load rejects the snapshot")
	}
	if err := m.Restore(9, io.MultiReader(strings.NewReader("half"), failingReader{})); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("Restore from a failing reader: got %v, want %v", err, io.ErrClosedPipe)
	}

	wantState(t, m, list, 2, "old")
	if err := m.Restore(9, strings.NewReader("new words")); err != nil {
		t.Fatal(err)
	}

	wantState(t, m, list, 9, "new words")
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}

	m, list = openMachine(t, dir)
	wantState(t, m, list, 9, "new words")
}

type failingReader struct{}

func (failingReader) Read([]byte) (int, error) { return 0, io.ErrClosedPipe }

func TestOpenDetectsEveryCorruption(t *testing.T) {
	dir := t.TempDir()
	m, _ := openMachine(t, dir)
	if err := m.Restore(300, strings.NewReader("state")); err != nil {
		t.Fatal(err)
	}

	path := filepath.Join(dir, "STATE")
	intactFile, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	for i := range intactFile {
		flippedFile := bytes.Clone(intactFile)
		flippedFile[i] ^= 1
		for kind, content := range map[string][]byte{"truncated": intactFile[:i], "flipped": flippedFile} {
			if err := os.WriteFile(path, content, 0o600); err != nil {
				t.Fatal(err)
			}
			want := storage.ErrCorrupt
			if i == len("rmstate") && kind == "flipped" {
				want = storage.ErrFormat
			}
			if _, err := machine.Open(dir, &commandList{}); !errors.Is(err, want) {
				t.Errorf("%s at byte %d: got %v, want %v", kind, i, err, want)
			}
		}
	}
}

func TestOpenRejectsEmptyDirectoryName(t *testing.T) {
	if _, err := machine.Open("", &commandList{}); err == nil || !strings.Contains(err.Error(), `dir = ""`) {
		t.Errorf("got error %v, want an error that names the empty dir argument", err)
	}
}

func TestEmptyDirectoryMayBeRemoved(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "machine")
	m, _ := openMachine(t, dir)
	apply(t, m, "a")
	snapshot, err := m.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.Remove(dir), snapshot.Persist(), snapshot.Close(), m.Close()); err != nil {
		t.Fatal(err)
	}
	m, list := openMachine(t, dir)
	wantState(t, m, list, 2, "a")
}
