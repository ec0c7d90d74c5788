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

// model is a minimal reference model of a power loss: the live state, the durable state, and the journal of uncommitted
// changes.
type model struct {
	live, durable fsState
	journal       []func(*fsState)
	files         int
	log           []string
}

func newModel() *model {
	empty := func() fsState { return fsState{map[string]int{}, map[int]string{}} }
	return &model{live: empty(), durable: empty()}
}

// change applies a directory change to the live state, and appends it to the journal.
func (m *model) change(do func(*fsState)) {
	do(&m.live)
	m.journal = append(m.journal, do)
}

// flush makes the file's current data durable at the next journal commit.
func (m *model) flush(file int) {
	content := m.live.data[file]
	m.journal = append(m.journal, func(w *fsState) { w.data[file] = content })
}

func (m *model) sync(file int) {
	for _, do := range m.journal {
		do(&m.durable)
	}
	m.journal = nil
	m.durable.data[file] = m.live.data[file]
}

// step applies a random operation to the file system and to the model.
func (m *model) step(r *rand.Rand, dir string) error {
	name, other := fmt.Sprint(r.IntN(5)), fmt.Sprint(r.IntN(5))
	path := filepath.Join(dir, name)
	file, exists := m.live.names[name]
	kind := r.IntN(8)
	m.log = append(m.log, fmt.Sprintf("%d %s %s", kind, name, other))
	switch {
	case !exists:
		m.files++
		created := m.files
		m.change(func(w *fsState) { w.names[name], w.data[created] = created, "" })
		return os.WriteFile(path, nil, 0o600)
	case kind < 3:
		return m.write(r, path, file)
	case kind == 3:
		m.sync(file)
		return withFile(path, (*os.File).Sync)
	case kind == 4:
		size := r.IntN(3 * 4096)
		m.live.data[file] = (m.live.data[file] + strings.Repeat("\x00", size))[:size]
		m.flush(file)
		return os.Truncate(path, int64(size))
	case kind == 5:
		if replaced, replaces := m.live.names[other]; !replaces ||
			replaced != file { // renaming between two hard links to the same file is a no-op
			m.change(func(w *fsState) { w.names[other] = w.names[name]; delete(w.names, name) })
			if replaces {
				m.flush(file)
			}
		}
		return os.Rename(path, filepath.Join(dir, other))
	case kind == 6:
		m.change(func(w *fsState) { delete(w.names, name) })
		return os.Remove(path)
	}
	if _, taken := m.live.names[other]; taken {
		return nil
	}
	m.change(func(w *fsState) { w.names[other] = w.names[name] })
	return os.Link(path, filepath.Join(dir, other))
}

func (m *model) write(r *rand.Rand, path string, file int) error {
	oldContent := m.live.data[file]
	at, text := r.IntN(len(oldContent)+1), strings.Repeat(string(rune('a'+r.IntN(26))), 1+r.IntN(6000))
	if r.IntN(2) == 0 {
		at = len(oldContent)
	}
	m.live.data[file] = oldContent[:at] + text + oldContent[min(len(oldContent), at+len(text)):]
	return withFile(path, func(f *os.File) error {
		_, err := f.WriteAt([]byte(text), int64(at))
		return err
	})
}

func withFile(path string, do func(*os.File) error) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	return errors.Join(do(f), f.Close())
}

// compare returns an error if the files in dir differ from this state.
func (w fsState) compare(dir string) error {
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
	if want := slices.Sorted(maps.Keys(w.names)); !slices.Equal(names, want) {
		return fmt.Errorf("got the files %q, want %q", names, want)
	}
	for name, file := range w.names {
		got, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return err
		}
		if want := w.data[file]; string(got) != want {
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
		m, r := newModel(), rand.New(rand.NewPCG(seed, 0))
		for range r.IntN(steps) {
			if err := m.step(r, disk.options.Mount); err != nil {
				t.Fatalf("seed %d: %v\n%q", seed, err, m.log)
			}
		}
		if err := m.live.compare(disk.options.Mount); err != nil {
			t.Errorf("seed %d, before the power loss: %v\n%q", seed, err, m.log)
		}
		disk.must(disk.Cut())
		if err := m.durable.compare(disk.options.Folder); err != nil {
			t.Errorf("seed %d, after the power loss: %v\n%q", seed, err, m.log)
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
