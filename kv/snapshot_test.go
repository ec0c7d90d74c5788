package kv

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/crashfs"
	"github.com/raftmark/raftmark/storage/statefile"
)

// A view is a point-in-time snapshot of a state machine. TestViewDoesNotChange keeps views open while commands are
// applied and a restore replaces the whole state.
func TestViewDoesNotChange(t *testing.T) {
	for _, kind := range stateMachineKinds {
		rng := rand.New(rand.NewPCG(11, 12))
		m := newPopulatedStateMachine(t, kind, rng, 100)
		restoreSource := newPopulatedStateMachine(t, "mem", rng, 400)
		type openView struct {
			view raft.View
			want []byte
		}
		var views []openView
		takeView := func() {
			views = append(views, openView{mustSnapshot(t, m), streamOf(t, m)})
			if got, _ := m.Applied(); views[len(views)-1].view.Index() != got {
				t.Errorf("%s: view is at index %d, want %d", kind, views[len(views)-1].view.Index(), got)
			}
		}

		checkViews := func() {
			for i, v := range views {
				if !bytes.Equal(streamOfView(t, v.view), v.want) {
					t.Fatalf("%s: view %d changed", kind, i)
				}
			}
		}

		for range 5 {
			takeView()
			takeView() // a second view of the same state
			for range 40 {
				mustApply(t, m, randomCommand(rng))
			}
			checkViews()
		}

		model := NewMem()
		applied, _ := m.Applied()
		mustRestore(t, model, applied, streamOf(t, m))
		requireSameHash(t, m, model)
		takeView()
		index, _ := restoreSource.Applied()
		mustRestore(t, m, index, streamOf(t, restoreSource))
		takeView()
		for range 40 {
			c := randomCommand(rng)
			mustApply(t, m, c)
			mustApply(t, restoreSource, c)
		}

		checkViews()
		for len(views) > 0 {
			v := views[0]
			if err := errors.Join(v.view.Persist(), v.view.Close()); err != nil {
				t.Errorf("%s: %v", kind, err)
			}
			if err := v.view.Stream(func([]byte) error { return nil }); !errors.Is(err, raft.ErrClosed) {
				t.Errorf("%s: Stream after Close = %v, want ErrClosed", kind, err)
			}
			views = views[1:]
			mustApply(t, m, AppendIncr(nil, []byte("n")))
			mustApply(t, restoreSource, AppendIncr(nil, []byte("n")))
			requireSameHash(t, m, restoreSource)
			checkViews()
		}
	}
}

// If the write callback fails, Stream returns that error and makes no further calls to the callback.
func TestStreamStopsAtWriteError(t *testing.T) {
	errFull := errors.New("full")
	for _, kind := range stateMachineKinds {
		m := newStateMachine(t, kind)
		for i := range 8 {
			mustApply(t, m, AppendSet(nil, []byte{byte(i)}, make([]byte, streamPieceBytes), 0))
		}
		calls := 0
		err := mustSnapshot(t, m).Stream(func([]byte) error {
			calls++
			return errFull
		})
		if !errors.Is(err, errFull) || calls != 1 {
			t.Errorf("%s: Stream = %v after %d callback calls, want the callback's error after 1 call", kind, err, calls)
		}
		mustApply(t, m, AppendSet(nil, []byte("k"), nil, 0)) // the state machine still works
	}
}

// TestCloseInvalidatesViews closes the state machine while a view is streaming.
func TestCloseInvalidatesViews(t *testing.T) {
	m := newStateMachine(t, "pebble")
	for i := range 8 {
		mustApply(t, m, AppendSet(nil, []byte{byte(i)}, make([]byte, streamPieceBytes), 0))
	}

	v := mustSnapshot(t, m)
	idleView := mustSnapshot(t, m)
	closeResult := make(chan error, 1)
	pieces := 0
	err := v.Stream(func([]byte) error {
		pieces++
		if pieces > 1 {
			return nil
		}
		go func() { closeResult <- m.Close() }()
		deadline := time.Now().Add(time.Minute)
		for !v.(*pebbleView).closing.Load() && time.Now().Before(deadline) {
			runtime.Gosched()
		}
		return nil
	})
	if !errors.Is(err, raft.ErrClosed) {
		t.Errorf("Stream during Close = %v, want ErrClosed", err)
	}
	if err := <-closeResult; err != nil {
		t.Errorf("Close = %v", err)
	}
	if err := idleView.Persist(); !errors.Is(err, raft.ErrClosed) {
		t.Errorf("Persist after Close = %v, want ErrClosed", err)
	}
	if _, err := m.Snapshot(); !errors.Is(err, raft.ErrClosed) {
		t.Errorf("Snapshot after Close = %v, want ErrClosed", err)
	}
	if err := m.Restore(1, bytes.NewReader(nil)); err == nil {
		t.Error("Restore after Close succeeded")
	}
}

// crashAtEveryWrite opens a state machine, and calls prepare and then operation. It simulates a crash before each disk
// write during operation, and one more crash after operation returns. It calls check with the disk state after each
// crash.
func crashAtEveryWrite[M any](
	t *testing.T, open func(vfs.FS) M, prepare, operation func(M), check func(fs *vfs.MemFS, crashPoint string),
) {
	t.Helper()
	base := &crashfs.FS{MemFS: vfs.NewCrashableMem()}
	rng := rand.New(rand.NewPCG(13, 14))
	var mu sync.Mutex // Pebble writes from background goroutines
	recording := false
	var crashedDisks []*vfs.MemFS
	fs := errorfs.Wrap(base, errorfs.InjectorFunc(func(op errorfs.Op) error {
		mu.Lock()
		defer mu.Unlock()
		if recording && op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			for _, percent := range []int{0, 50, 100} {
				crashedDisks = append(crashedDisks, base.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: percent, RNG: rng}))
			}
		}
		return nil
	}))

	m := open(fs)
	prepare(m)
	setRecording := func(enabled bool) {
		mu.Lock()
		defer mu.Unlock()
		recording = enabled
	}

	setRecording(true)
	operation(m)
	setRecording(false)
	if len(crashedDisks) == 0 {
		t.Fatal("nothing was written")
	}

	for i, fs := range crashedDisks {
		check(fs, fmt.Sprintf("crash %d of %d", i+1, len(crashedDisks)))
	}
	check(base.CrashClone(vfs.CrashCloneCfg{}), "after completion")
}

// A crash during Restore must leave either an earlier state or the restored one.
func TestCrashDuringRestore(t *testing.T) {
	rng := rand.New(rand.NewPCG(15, 16))
	source := newPopulatedStateMachine(t, "mem", rng, 300)
	index, hash, err := source.Hash()
	if err != nil {
		t.Fatal(err)
	}

	stream := streamOf(t, source)
	var log [][]byte
	for range 60 {
		log = append(log, randomCommand(rng))
	}

	hashByIndex := map[raft.Index]Hash{}
	model := NewMem()
	for i := 0; ; i++ {
		_, h, err := model.Hash()
		if err != nil {
			t.Fatal(err)
		}
		hashByIndex[raft.Index(i)] = h
		if i == len(log) {
			break
		}
		mustApply(t, model, log[i])
	}

	hashByIndex[index] = hash

	crashesByIndex := map[raft.Index]int{}
	crashAtEveryWrite(t, func(fs vfs.FS) *Pebble { return openTestPebble(t, fs) },
		func(m *Pebble) {
			mustApply(t, m, log[:40]...)
			persist(t, m)
			mustApply(t, m, log[40:]...)
		},
		func(m *Pebble) { mustRestore(t, m, index, stream) },
		func(fs *vfs.MemFS, crashPoint string) {
			m := openTestPebble(t, fs)
			applied, hash, err := m.Hash()
			if want, known := hashByIndex[applied]; err != nil || !known || hash != want {
				t.Fatalf("%s: got hash %v at index %d (error %v), want an earlier state or the restored one", crashPoint, hash,
					applied, err)
			}
			if crashPoint == "after completion" && applied != index {
				t.Errorf("got applied index %d after Restore returned, want the index of the snapshot", applied)
			}
			if _, err := fs.List(fs.PathJoin("kv", tablesName)); err == nil {
				t.Errorf("%s: files of a partial restore remain after opening", crashPoint)
			}
			crashesByIndex[applied]++
			mustRestore(t, m, index, stream) // retry, as a replica does after a crash
			if err := m.Close(); err != nil {
				t.Errorf("%s: %v", crashPoint, err)
			}
		})
	if crashesByIndex[40] == 0 || crashesByIndex[index] < 2 {
		t.Errorf("got %v (number of crashes per recovered index), want both the old index and the restored index",
			crashesByIndex)
	}
}

// Once Persist has returned, no crash may roll any state machine back to an earlier index.
func TestCrashDuringPersist(t *testing.T) {
	rng := rand.New(rand.NewPCG(17, 18))
	var log [][]byte
	for range 60 {
		log = append(log, AppendSet(nil, fmt.Appendf(nil, "%d", rng.IntN(30)), []byte{byte(len(log))}, 0))
	}

	prepare := func(m stateMachine) {
		mustApply(t, m, log[:20]...)
		persist(t, m)
		mustApply(t, m, log[20:]...)
	}

	for kind, open := range durableStateMachines(t) {
		var earlierView raft.View
		crashAtEveryWrite(t, open, prepare,
			func(m stateMachine) {
				earlierView = mustSnapshot(t, m)
				persist(t, m)
				if err := earlierView.Persist(); err != nil { // this state is already durable
					t.Error(err)
				}
			},
			func(fs *vfs.MemFS, crashPoint string) {
				m := open(fs)
				model := NewMem()
				applied, err := m.Applied()
				if err != nil || applied < 20 || (crashPoint == "after completion" && applied != 60) {
					t.Fatalf("%s: %s: Applied() = %d, %v, want at least 20, and 60 once Persist has returned", kind, crashPoint,
						applied, err)
				}
				if kind != "null" {
					mustApply(t, model, log[:applied]...)
					requireSameHash(t, m, model)
				}
				_ = m.Close()
			})
	}
}

// durableStateMachines returns, for each kind of state machine, a function that opens it on a file system.
func durableStateMachines(t *testing.T) map[string]func(vfs.FS) stateMachine {
	must := func(m stateMachine, err error) stateMachine {
		if err != nil {
			t.Fatal(err)
		}
		return m
	}
	return map[string]func(vfs.FS) stateMachine{
		"pebble": func(fs vfs.FS) stateMachine { return openTestPebble(t, fs) },
		"mem":    func(fs vfs.FS) stateMachine { m, err := OpenMem(MemOptions{Dir: "kv", FS: fs}); return must(m, err) },
		"null":   func(fs vfs.FS) stateMachine { m, err := OpenNull(MemOptions{Dir: "kv", FS: fs}); return must(m, err) },
	}
}

// TestCrashDuringRestoreInMemory repeats TestCrashDuringRestore for the in-memory state machines.
func TestCrashDuringRestoreInMemory(t *testing.T) {
	source := newPopulatedStateMachine(t, "mem", rand.New(rand.NewPCG(19, 20)), 50)
	index, _ := source.Applied()
	stream := streamOf(t, source)
	for kind, open := range durableStateMachines(t) {
		if kind == "pebble" {
			continue
		}
		crashAtEveryWrite(t, open, func(m stateMachine) { mustApply(t, m, nil, nil); persist(t, m) },
			func(m stateMachine) { mustRestore(t, m, index, stream) },
			func(fs *vfs.MemFS, crashPoint string) {
				m := open(fs)
				applied, err := m.Applied()
				if err != nil || (applied != 2 && applied != index) || (crashPoint == "after completion" && applied != index) {
					t.Errorf("%s: %s: Applied() = %d, %v, want the restored index (or 2 if Restore had not returned)", kind,
						crashPoint, applied, err)
				}
				if applied == index && kind == "mem" {
					requireSameHash(t, m, source)
				}
			})
	}
}

// TestInMemoryStateMachinesRecoverPersistedState persists Mem on the real file system, and reopens the state as Mem and
// as Null.
func TestInMemoryStateMachinesRecoverPersistedState(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a", "b")
	m, err := OpenMem(MemOptions{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}

	mustApply(t, m, AppendOpenSession(nil), AppendSession(nil, 1, 1, 1, AppendIncr(nil, []byte("n"))))
	olderView := mustSnapshot(t, m)
	mustApply(t, m, AppendIncr(nil, []byte("n")))
	persist(t, m)
	if err := olderView.Persist(); err != nil { // must not overwrite the newer state
		t.Fatal(err)
	}

	reopened, err := OpenMem(MemOptions{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}

	requireSameHash(t, m, reopened)
	if got := mustApply(t, reopened, AppendSession(nil, 1, 1, 1, AppendIncr(nil, []byte("n"))))[0]; got.Int != 1 {
		t.Errorf("retried INCR after reopening: got %+v, want the cached reply 1", got)
	}

	null, err := OpenNull(MemOptions{Dir: dir})
	if index, appliedErr := null.Applied(); err != nil || appliedErr != nil || index != 3 {
		t.Errorf("OpenNull on the same directory: got applied index %d (errors: %v, %v), want 3", index, err, appliedErr)
	}

	path := filepath.Join(dir, statefile.Name)
	state, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	state[len(state)/2] ^= 1
	if err := os.WriteFile(path, state, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := OpenMem(MemOptions{Dir: dir}); !errors.Is(err, storage.ErrCorrupt) {
		t.Errorf("OpenMem of a corrupt state = %v, want ErrCorrupt", err)
	}
	if _, err := OpenNull(MemOptions{}); err == nil {
		t.Error("OpenNull without a directory succeeded")
	}
}

// A failed Persist is not retried, even if the disk has recovered.
func TestFailedPersistIsSticky(t *testing.T) {
	base := vfs.NewMem()
	writeFault := errorfs.Toggle{Injector: errorfs.ErrInjected.If(errorfs.Writes)}
	for kind, open := range durableStateMachines(t) {
		m := open(errorfs.Wrap(base, &writeFault))
		mustApply(t, m, AppendSet(nil, []byte("k"), nil, 0))
		writeFault.On() // before Snapshot, which starts the flush
		v := mustSnapshot(t, m)
		firstErr := v.Persist()
		writeFault.Off()
		if secondErr := v.Persist(); !isInjectedError(firstErr) || !isInjectedError(secondErr) {
			t.Errorf("%s: Persist on a broken disk = %v, then %v, want ErrInjected", kind, firstErr, secondErr)
		}
		_ = m.Close()
	}
}
