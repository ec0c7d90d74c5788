package fusedisk_test

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// fsState is one state of a file system: the file ID of each name, and the content of each file.
type fsState struct {
	names map[string]int
	data  map[int]string
}

// model is a minimal reference model of a file system that can lose power. It holds the state that readers see (live),
// the state that survives a power loss (durable), and the journal of uncommitted changes.
type model struct {
	live, durable fsState
	journal       []func(*fsState)
	lastFileID    int
	operationLog  []string
}

func newModel() *model {
	emptyState := func() fsState { return fsState{map[string]int{}, map[int]string{}} }
	return &model{live: emptyState(), durable: emptyState()}
}

// changeDirectory applies a directory change to the live state, and appends it to the journal.
func (m *model) changeDirectory(action func(*fsState)) {
	action(&m.live)
	m.journal = append(m.journal, action)
}

// journalData makes the file's current data durable at the next journal commit.
func (m *model) journalData(file int) {
	content := m.live.data[file]
	m.journal = append(m.journal, func(state *fsState) { state.data[file] = content })
}

func (m *model) sync(file int) {
	for _, action := range m.journal {
		action(&m.durable)
	}
	m.journal = nil
	m.durable.data[file] = m.live.data[file]
}

// step applies a random operation to the file system and to the model.
func (m *model) step(r *rand.Rand, dir string) error {
	name := fmt.Sprint(r.IntN(5))
	otherName := fmt.Sprint(r.IntN(5))
	path := filepath.Join(dir, name)
	file, exists := m.live.names[name]
	operationKind := r.IntN(8)
	m.operationLog = append(m.operationLog, fmt.Sprintf("%d %s %s", operationKind, name, otherName))
	switch {
	case !exists:
		m.lastFileID++
		newFile := m.lastFileID
		m.changeDirectory(func(state *fsState) { state.names[name], state.data[newFile] = newFile, "" })
		return os.WriteFile(path, nil, 0o600)
	case operationKind < 3: // write
		return m.write(r, path, file)
	case operationKind == 3: // fsync
		m.sync(file)
		return withFile(path, (*os.File).Sync)
	case operationKind == 4: // truncate
		size := r.IntN(3 * 4096)
		m.live.data[file] = (m.live.data[file] + strings.Repeat("\x00", size))[:size]
		m.journalData(file)
		return os.Truncate(path, int64(size))
	case operationKind == 5: // rename
		if targetFile, targetExists := m.live.names[otherName]; !targetExists ||
			targetFile != file { // renaming between two hard links to the same file is a no-op
			m.changeDirectory(func(state *fsState) { state.names[otherName] = state.names[name]; delete(state.names, name) })
			if targetExists {
				m.journalData(file)
			}
		}
		return os.Rename(path, filepath.Join(dir, otherName))
	case operationKind == 6: // unlink
		m.changeDirectory(func(state *fsState) { delete(state.names, name) })
		return os.Remove(path)
	}

	if _, targetExists := m.live.names[otherName]; targetExists {
		return nil
	}
	m.changeDirectory(func(state *fsState) { state.names[otherName] = state.names[name] })
	return os.Link(path, filepath.Join(dir, otherName))
}

func (m *model) write(r *rand.Rand, path string, file int) error {
	oldContent := m.live.data[file]
	offset := r.IntN(len(oldContent) + 1)
	text := strings.Repeat(string(rune('a'+r.IntN(26))), 1+r.IntN(6000))
	if r.IntN(2) == 0 {
		offset = len(oldContent)
	}
	m.live.data[file] = oldContent[:offset] + text + oldContent[min(len(oldContent), offset+len(text)):]
	return withFile(path, func(f *os.File) error {
		_, err := f.WriteAt([]byte(text), int64(offset))
		return err
	})
}

func withFile(path string, action func(*os.File) error) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	return errors.Join(action(f), f.Close())
}

// compare returns an error if the files in dir differ from this state.
func (state fsState) compare(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}

	names := []string{}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") {
			names = append(names, e.Name())
		}
	}
	if want := slices.Sorted(maps.Keys(state.names)); !slices.Equal(names, want) {
		return fmt.Errorf("got the files %q, want %q", names, want)
	}

	for name, file := range state.names {
		got, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return err
		}
		if want := state.data[file]; string(got) != want {
			return fmt.Errorf("%s: content differs: got %d bytes, want %d", name, len(got), len(want))
		}
	}
	return nil
}

func TestDiskMatchesPowerLossModel(t *testing.T) {
	const seeds, steps = 30, 120
	disk := mountTestDisk(t)
	for seed := range uint64(seeds) {
		disk.restartEmpty()
		m := newModel()
		r := rand.New(rand.NewPCG(seed, 0))
		for range r.IntN(steps) {
			if err := m.step(r, disk.options.Mount); err != nil {
				t.Fatalf("seed %d: %v\n%q", seed, err, m.operationLog)
			}
		}
		if err := m.live.compare(disk.options.Mount); err != nil {
			t.Errorf("seed %d, before the power loss: %v\n%q", seed, err, m.operationLog)
		}
		disk.must(disk.Cut())
		if err := m.durable.compare(disk.options.Folder); err != nil {
			t.Errorf("seed %d, after the power loss: %v\n%q", seed, err, m.operationLog)
		}
		if _, err := os.Stat(disk.path("new")); err == nil || errors.Is(err, fs.ErrNotExist) {
			t.Errorf("after the power loss: got %v, want an I/O error", err)
		}
	}
}

// restartEmpty restarts the disk on an empty directory.
func (disk *testDisk) restartEmpty() {
	disk.t.Helper()
	disk.must(errors.Join(disk.Close(), os.RemoveAll(disk.options.Folder)))
	disk.start()
}
