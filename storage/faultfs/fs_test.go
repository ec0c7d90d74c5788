package faultfs

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const waitTimeout = time.Minute

// must wraps the results of a call. The returned function fails the test on an error, and returns the value otherwise.
func must[T any](v T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

// newDiskFS returns an FS rooted at a temporary directory on the real file system, with the subdirectories log and kv.
func newDiskFS(t testing.TB, rules ...Rule) (f *FS, dir string) {
	t.Helper()
	dir = t.TempDir()
	for _, name := range []string{"log", "kv"} {
		if err := os.Mkdir(filepath.Join(dir, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	f = New(nil, dir)
	if err := f.Add(rules...); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	return f, dir
}

// callsByOperationKind returns every file system call that a fault rule can match, by operation kind and method name.
// Each call acts on the log directory and may be made only once.
func callsByOperationKind(t *testing.T, f *FS, dir string) map[Op]map[string]func() error {
	t.Helper()
	logPath := func(name string) string { return filepath.Join(dir, "log", name) }
	for _, name := range []string{"a", "spare", "old", "unwanted", "tree"} {
		if err := os.WriteFile(logPath(name), []byte("contents"), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	category := vfs.WriteCategoryUnspecified
	dataFile := must(f.OpenReadWrite(logPath("a"), category))(t)
	dirFile := must(f.OpenDir(logPath("")))(t)
	t.Cleanup(func() { _ = errors.Join(dataFile.Close(), dirFile.Close()) })

	closeOpened := func(file vfs.File, err error) error {
		if err == nil {
			err = file.Close()
		}
		return err
	}

	errorOnly := func(_ any, err error) error { return err }
	return map[Op]map[string]func() error{
		Sync: {
			"Sync":     dataFile.Sync,
			"SyncData": dataFile.SyncData,
			"dir.Sync": dirFile.Sync,
			"SyncTo":   func() error { return errorOnly(dataFile.SyncTo(1)) },
		},
		Write: {
			"Write":       func() error { return errorOnly(dataFile.Write([]byte("data"))) },
			"WriteAt":     func() error { return errorOnly(dataFile.WriteAt([]byte("data"), 0)) },
			"Preallocate": func() error { return dataFile.Preallocate(0, 4096) },
		},
		Read: {
			"Read":   func() error { return errorOnly(dataFile.Read(make([]byte, 1))) },
			"ReadAt": func() error { return errorOnly(dataFile.ReadAt(make([]byte, 1), 0)) },
		},
		Create: {
			"Create":        func() error { return closeOpened(f.Create(logPath("c"), category)) },
			"OpenReadWrite": func() error { return closeOpened(f.OpenReadWrite(logPath("o"), category)) },
			"ReuseForWrite": func() error {
				return closeOpened(f.ReuseForWrite(logPath("spare"), logPath("reused"),
					category))
			},
			"Link":     func() error { return f.Link(logPath("a"), logPath("linked")) },
			"Rename":   func() error { return f.Rename(logPath("old"), logPath("renamed")) },
			"MkdirAll": func() error { return f.MkdirAll(logPath("made"), 0o755) },
		},
		Remove: {
			"Remove":    func() error { return f.Remove(logPath("unwanted")) },
			"RemoveAll": func() error { return f.RemoveAll(logPath("tree")) },
		},
	}
}

func TestRuleMatchesOnlyItsOperationKind(t *testing.T) {
	for _, failingOp := range Ops() {
		f, dir := newDiskFS(t)
		calls := callsByOperationKind(t, f, dir)
		if err := f.Add(Rule{Op: failingOp, Path: "log/", Action: Error}); err != nil {
			t.Fatal(err)
		}

		wantHits := int64(0)
		for op, callsByName := range calls {
			for name, call := range callsByName {
				err := call()
				wantEIO := failingOp == op || failingOp == Any
				if wantEIO != errors.Is(err, syscall.EIO) || (!wantEIO && err != nil) {
					t.Errorf("with an error rule for %s: %s returned %v, want EIO: %v", failingOp, name, err, wantEIO)
				}
				if wantEIO {
					wantHits++
				}
			}
		}

		if got := f.Rules()[0].Hits; got != wantHits || wantHits == 0 {
			t.Errorf("rule for %s: %d hits, want %d", failingOp, got, wantHits)
		}
		if entries := must(os.ReadDir(filepath.Join(dir, "log")))(t); failingOp == Any && len(entries) != 5 {
			t.Errorf("after all operations failed: the directory contains %v, want only the 5 original files", entries)
		}
	}
}

// Rules match paths relative to the root directory, so they never match the name of the root itself.
func TestRuleDoesNotMatchRootDirectoryName(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "log")
	f := New(nil, dir)
	if err := f.Add(Rule{Op: Create, Path: "log/", Action: Error}); err != nil {
		t.Fatal(err)
	}
	if err := f.MkdirAll(dir, 0o755); err != nil {
		t.Errorf("a rule for log/ matched the root directory %s: %v", dir, err)
	}
	if err := f.MkdirAll(filepath.Join(dir, "log"), 0o755); !errors.Is(err, syscall.EIO) {
		t.Errorf("MkdirAll of the log directory: %v, want EIO", err)
	}
}

func TestErrorRuleReturnsErrnoAndSkipsOperation(t *testing.T) {
	f, dir := newDiskFS(t,
		Rule{Op: Write, Path: "log/", Action: Error, Error: ENOSPC},
		Rule{Op: Sync, Path: "kv/", Action: Error})
	name := filepath.Join(dir, "log", "1")
	file := must(f.Create(name, vfs.WriteCategoryUnspecified))(t)
	n, err := file.Write([]byte("data"))
	var pathErr *fs.PathError
	if n != 0 || !errors.Is(err, syscall.ENOSPC) || !errors.As(err, &pathErr) || pathErr.Path != name ||
		pathErr.Op != "write" {
		t.Errorf("Write = %d, %v, want 0 bytes and ENOSPC for %s", n, err, name)
	}
	if err := errors.Join(file.Sync(), file.Close()); err != nil {
		t.Errorf("the rule for kv/ affected a file in log/: %v", err)
	}
	if data := must(os.ReadFile(name))(t); len(data) != 0 {
		t.Errorf("after the failed write: the file contains %q, want it empty", data)
	}

	dirFile := must(f.OpenDir(filepath.Join(dir, "kv")))(t)
	if err := dirFile.Sync(); !errors.Is(err, syscall.EIO) {
		t.Errorf("sync of the kv directory: %v, want EIO", err)
	}
	_ = dirFile.Close()
}

func TestShortWriteStoresHalfTheData(t *testing.T) {
	f, dir := newDiskFS(t, Rule{Op: Write, Action: Short, After: 1, Count: 2})
	name := filepath.Join(dir, "log", "1")
	file := must(f.OpenReadWrite(name, vfs.WriteCategoryUnspecified))(t)
	if _, err := file.Write([]byte("whole,")); err != nil {
		t.Fatal(err)
	}
	if n, err := file.Write([]byte("12345")); n != 2 || !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("Write = %d, %v, want 2 bytes and ENOSPC", n, err)
	}
	if n, err := file.WriteAt([]byte("ABCD"), 0); n != 2 || !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("WriteAt = %d, %v, want 2 bytes and ENOSPC", n, err)
	}
	if _, err := file.Write([]byte("!")); err != nil {
		t.Errorf("Write after the rule had injected Count faults = %v, want nil", err)
	}

	_ = file.Close()
	if data := string(must(os.ReadFile(name))(t)); data != "ABole,12!" {
		t.Errorf("the file contains %q, want only the first half of each short write", data)
	}
}

// Matched counts the operations that match a rule, and Hits counts those into which the rule injects its fault.
func TestRulesCountMatchesAndHits(t *testing.T) {
	f, dir := newDiskFS(t,
		Rule{Op: Sync, Action: Delay, Delay: Duration(time.Nanosecond)},
		Rule{Op: Sync, Action: Error, After: 2, Count: 3},
		Rule{Op: Any, Action: Delay, Delay: Duration(time.Nanosecond)})
	file := must(f.Create(filepath.Join(dir, "log", "1"), vfs.WriteCategoryUnspecified))(t)
	defer func() { _ = file.Close() }()
	for i := range 10 {
		if err, wantErr := file.Sync(), i >= 2 && i < 5; (err != nil) != wantErr {
			t.Errorf("sync %d returned %v; error expected: %v", i, err, wantErr)
		}
	}
	// The third rule matches only Create and the 7 syncs that the second rule does not fail.
	want := []struct{ matched, hits int64 }{{10, 10}, {10, 3}, {8, 8}}
	for i, r := range f.Rules() {
		if r.Matched != want[i].matched || r.Hits != want[i].hits {
			t.Errorf("rule %d: got %d matches and %d hits, want %+v", i, r.Matched, r.Hits, want[i])
		}
	}
}

// waitBlocked waits until the first rule blocks n operations.
func waitBlocked(t *testing.T, f *FS, n int64) {
	t.Helper()
	for deadline := time.Now().Add(waitTimeout); f.Rules()[0].Waiting != n; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("%d operations are blocked, want %d", f.Rules()[0].Waiting, n)
		}
	}
}

func TestStallsAndDelaysAreReleased(t *testing.T) {
	for _, rule := range []Rule{
		{Op: Sync, Action: Stall},
		{Op: Sync, Action: Delay, Delay: Duration(DelayMax)},
	} {
		for name, release := range map[string]func(*FS){
			"Clear": (*FS).Clear,
			"Close": func(f *FS) { _ = f.Close() },
		} {
			f, dir := newDiskFS(t, rule)
			var blockedSyncs sync.WaitGroup
			for _, fileName := range []string{"1", "2"} {
				file := must(f.Create(filepath.Join(dir, fileName), vfs.WriteCategoryUnspecified))(t)
				blockedSyncs.Go(func() {
					if err := errors.Join(file.Sync(), file.Close()); err != nil {
						t.Error(err)
					}
				})
			}

			waitBlocked(t, f, 2)
			if hits := f.Rules()[0].Hits; hits != 2 {
				t.Errorf("while two syncs are blocked: got %d hits, want 2", hits)
			}

			release(f)
			blockedSyncs.Wait() // hangs if the blocked syncs are not released
			if remainingRules := f.Rules(); len(remainingRules) != 0 {
				t.Errorf("after %s: Rules() = %v, want none", name, remainingRules)
			}
			if err := f.Add(rule); (name == "Close") != errors.Is(err, ErrClosed) {
				t.Errorf("Add after %s = %v, want ErrClosed after Close and nil after Clear", name, err)
			}
		}
	}
}

func TestDelayRuleDelaysOperation(t *testing.T) {
	const delay = 20 * time.Millisecond
	f, dir := newDiskFS(t, Rule{Op: Sync, Action: Delay, Delay: Duration(delay), Count: 1})
	file := must(f.Create(filepath.Join(dir, "1"), vfs.WriteCategoryUnspecified))(t)
	defer func() { _ = file.Close() }()
	start := time.Now()
	if err := file.Sync(); err != nil || time.Since(start) < delay {
		t.Errorf("Sync returned %v after %v, want nil after at least the rule's delay", err, time.Since(start))
	}
}

// A busy host can only lengthen a delay. The draws are seeded.
func TestJitterSpreadsTheDelay(t *testing.T) {
	const ms = time.Millisecond
	f := New(vfs.NewMem(), "")
	if err := f.Add(Rule{Op: Sync, Action: Delay, Delay: Duration(5 * ms), Jitter: Duration(4 * ms)}); err != nil {
		t.Fatal(err)
	}
	file := must(f.Create("1", vfs.WriteCategoryUnspecified))(t)
	defer func() { _ = file.Close() }()

	shortest, longest, sum := time.Hour, time.Duration(0), time.Duration(0)
	deadline := time.Now().Add(time.Minute)
	for i := 0; i < 100 || (shortest >= 5*ms && time.Now().Before(deadline)); i++ {
		start := time.Now()
		if err := file.Sync(); err != nil {
			t.Fatal(err)
		}
		took := time.Since(start)
		shortest = min(shortest, took)
		longest = max(longest, took)
		sum += took
	}
	if shortest < ms || shortest >= 5*ms || longest < 7*ms || sum < 350*ms {
		t.Errorf("got syncs of %v to %v, and %v in all, want 1ms to 9ms with a mean of 5ms", shortest, longest, sum)
	}
}

func TestRulesChangeConcurrentlyWithOperations(t *testing.T) {
	f := New(vfs.NewMem(), "")
	stop := make(chan struct{})
	var workers sync.WaitGroup
	for _, name := range []string{"a", "b", "c"} {
		workers.Go(func() {
			file, err := f.Create(name, vfs.WriteCategoryUnspecified)
			for err == nil {
				select {
				case <-stop:
					return
				default:
				}
				_, writeErr := file.Write([]byte("x"))
				if err = errors.Join(writeErr, file.Sync()); errors.Is(err, syscall.EIO) {
					err = nil
				}
			}
			if !errors.Is(err, syscall.EIO) {
				t.Error(err)
			}
		})
	}

	for i := range 300 {
		rule := []Rule{
			{Op: Sync, Path: "a", Action: Stall}, {Op: Write, Action: Error},
			{Op: Any, Path: "c", Action: Delay, Delay: Duration(DelayMax)},
		}[i%3]
		if err := f.Add(rule); err != nil {
			t.Fatal(err)
		}
		_ = f.Rules()
		f.Clear()
	}

	_ = f.Close()
	close(stop)
	workers.Wait()
}

func TestRulesMatchPathsRelativeToRoot(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "log", "node") // the root's parent is also named log
	if err := os.MkdirAll(filepath.Join(dir, "kv"), 0o755); err != nil {
		t.Fatal(err)
	}
	f := New(nil, dir+string(filepath.Separator))
	if err := f.Add(Rule{Op: Create, Path: "log/", Action: Error}); err != nil {
		t.Fatal(err)
	}
	file, err := f.Create(filepath.Join(dir, "kv", "1"), vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatalf("the rule matched the absolute path: %v", err)
	}
	_ = file.Close()
	if err := f.MkdirAll(filepath.Join(dir, "log"), 0o755); !errors.Is(err, syscall.EIO) {
		t.Errorf("MkdirAll of the log directory: %v, want EIO", err)
	}
}

func TestInvalidRulesAreRejected(t *testing.T) {
	for want, r := range map[string]Rule{
		`op: "", want one of sync, write, read`:             {Action: Stall},
		`op: "flush", want one of`:                          {Op: "flush", Action: Stall},
		`action: "explode", want one of delay, stall`:       {Op: Sync, Action: "explode"},
		"delay: 0s, want more than 0 and at most 1h0m0s":    {Op: Sync, Action: Delay},
		"delay: 2h0m0s, want more than 0":                   {Op: Sync, Action: Delay, Delay: Duration(2 * time.Hour)},
		"delay: 1ns, want none with action stall":           {Op: Sync, Action: Stall, Delay: 1},
		`error: "EPERM", want EIO or ENOSPC`:                {Op: Sync, Action: Error, Error: "EPERM"},
		`error: "EIO", want none with action delay`:         {Op: Sync, Action: Delay, Delay: 1, Error: EIO},
		`op: "any", want write with action short`:           {Op: Any, Action: Short},
		"after: -1, want 0 to 1099511627776":                {Op: Sync, Action: Stall, After: -1},
		"count: 1099511627777, want 0 to":                   {Op: Sync, Action: Stall, Count: CountMax + 1},
		"path: 4097 bytes, want at most 4096":               {Op: Sync, Action: Stall, Path: strings.Repeat("x", 4097)},
		"after: -1, want 0 to 1099511627776\ncount: -1, wa": {Op: Sync, Action: Stall, After: -1, Count: -1},
	} {
		f := New(vfs.NewMem(), "")
		err := f.Add(Rule{Op: Sync, Action: Stall}, r)
		if err == nil || !strings.Contains(err.Error(), "rules[1]."+want) {
			t.Errorf("Add(%+v) = %v, want %q", r, err, want)
		}
		if remainingRules := f.Rules(); len(remainingRules) != 0 {
			t.Errorf("after the rejected Add: Rules() = %v, want none", remainingRules)
		}
	}

	f := New(nil, "")
	for range RulesMax {
		if err := f.Add(Rule{Op: Sync, Action: Error}); err != nil {
			t.Fatal(err)
		}
	}
	if err := f.Add(Rule{Op: Sync, Action: Error}); err == nil || !strings.Contains(err.Error(), "want at most 64") {
		t.Errorf("Add beyond RulesMax = %v, want an error that states the limit", err)
	}
}

func TestRulesRoundTripJSON(t *testing.T) {
	const text = `{"op":"sync","path":"log/","action":"delay","delay":"20ms","after":3,"count":1}`
	var r Rule
	if err := json.Unmarshal([]byte(text), &r); err != nil {
		t.Fatal(err)
	}

	want := Rule{Op: Sync, Path: "log/", Action: Delay, Delay: Duration(20 * time.Millisecond), After: 3, Count: 1}
	if r != want {
		t.Errorf("got %+v, want %+v", r, want)
	}
	if encoded := must(json.Marshal(r))(t); string(encoded) != text {
		t.Errorf("got %s, want %s", encoded, text)
	}

	state := must(json.Marshal(RuleState{Op: Any, Action: Stall, Matched: 3, Hits: 2, Waiting: 1}))(t)
	if want := `{"op":"any","action":"stall","matched":3,"hits":2,"waiting":1}`; string(state) != want {
		t.Errorf("got %s, want %s", state, want)
	}
	if err := json.Unmarshal([]byte(`{"delay":"fast"}`), &r); err == nil || !strings.Contains(err.Error(), "20ms") {
		t.Errorf("Unmarshal of an invalid delay = %v, want an error with an example duration", err)
	}
}

func TestWrapperForwardsToBaseFileSystem(t *testing.T) {
	base := vfs.NewMem()
	f := New(base, "")
	if vfs.Root(f) != vfs.FS(base) {
		t.Error("vfs.Root does not return the wrapped file system")
	}
	if got := f.PathJoin("a", "b"); f.PathDir(got) != "a" || f.PathBase(got) != "b" {
		t.Errorf("PathJoin(a, b) = %q, want a path with the directory a and the base name b", got)
	}
	if _, err := f.Open("missing"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("Open of a missing file = %v, want ErrNotExist", err)
	}
	file := must(f.Create("a", vfs.WriteCategoryUnspecified))(t)
	if _, err := file.Write([]byte("abc")); err != nil {
		t.Fatal(err)
	}
	if data, err := io.ReadAll(must(f.Open("a"))(t)); err != nil || len(data) != 3 {
		t.Errorf("ReadAll() = %q, %v, want the 3 written bytes", data, err)
	}
}
