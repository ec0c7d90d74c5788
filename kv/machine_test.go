package kv

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
)

// stateMachine is the interface that all state machine implementations share.
type stateMachine interface {
	Applied() (raft.Index, error)
	Apply(span raft.Span, results [][]byte) error
	Close() error
	Snapshot() (raft.View, error)
	Restore(index raft.Index, r io.Reader) error
	Read(command []byte) ([]byte, error)
	Dump(yield func(key, value []byte) error) (raft.Index, error)
	Hash() (raft.Index, Hash, error)
}

var stateMachineKinds = []string{"pebble", "mem"}

func newStateMachine(t testing.TB, kind string) stateMachine {
	t.Helper()
	if kind == "mem" {
		return NewMem()
	}
	return openTestPebble(t, vfs.NewMem())
}

// openTestPebble opens a Pebble state machine with minimal buffer sizes on fs, and closes it when the test ends.
func openTestPebble(t testing.TB, fs vfs.FS) *Pebble {
	t.Helper()
	m, err := OpenPebble(Options{Dir: "kv", MemTableBytes: MemTableBytesMin, CacheBytes: CacheBytesMin, FS: fs})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { m.Close() })
	return m
}

// spanOf returns a span (a batch of consecutive log entries) with one entry per command, starting at prevIndex+1. An
// empty command becomes a no-op entry.
func spanOf(prevIndex raft.Index, commands ...[]byte) raft.Span {
	s := raft.Span{Prev: raft.EntryID{Term: 1, Index: prevIndex}}
	for _, c := range commands {
		e := raft.Entry{Term: 1, Kind: raft.EntryCommand, Data: c}
		if len(c) == 0 {
			e.Kind = raft.EntryNoop
		}
		s.Entries = append(s.Entries, e)
	}
	return s
}

// mustApply applies the commands as one span and returns the replies. A no-op yields the zero Reply.
func mustApply(t testing.TB, m stateMachine, commands ...[]byte) []Reply {
	t.Helper()
	applied, err := m.Applied()
	if err != nil {
		t.Fatal(err)
	}

	results := make([][]byte, len(commands))
	if err := m.Apply(spanOf(applied, commands...), results); err != nil {
		t.Fatalf("Apply() = %v", err)
	}

	replies := make([]Reply, len(commands))
	for i, r := range results {
		if len(commands[i]) == 0 {
			if r != nil {
				t.Errorf("result of the no-op at position %d: got %x, want nil", i, r)
			}
			continue
		}
		if replies[i], err = DecodeReply(r); err != nil {
			t.Fatalf("decode result %d (command %.20x): %v", i, commands[i], err)
		}
	}

	if got, _ := m.Applied(); got != applied+raft.Index(len(commands)) {
		t.Fatalf("Applied() = %d, want %d", got, applied+raft.Index(len(commands)))
	}
	return replies
}

func requireSameHash(t testing.TB, a, b stateMachine) {
	t.Helper()
	indexA, hashA, errA := a.Hash()
	indexB, hashB, errB := b.Hash()
	if err := errors.Join(errA, errB); err != nil {
		t.Fatal(err)
	}
	if indexA != indexB || hashA != hashB {
		t.Fatalf("states differ: %T has hash %v at index %d, but %T has hash %v at index %d", a, hashA, indexA, b, hashB,
			indexB)
	}
}

var (
	nilReply = Reply{Kind: ReplyNil}
	okReply  = Reply{Kind: ReplyOK}
)

func bulkReply(s string) Reply { return Reply{Kind: ReplyBulk, Bulk: []byte(s)} }
func intReply(n int64) Reply   { return Reply{Kind: ReplyInt, Int: n} }
func errorReply(s string) Reply {
	return Reply{Kind: ReplyError, Text: s}
}
func arrayReply(r ...Reply) Reply { return Reply{Kind: ReplyArray, Array: r} }

// TestCommands runs the same commands on each state machine, both as a single span and with one span per command.
func TestCommands(t *testing.T) {
	k := []byte("k")
	n := []byte("n")
	a := []byte("a")
	b := []byte("b")
	one := []byte("one")
	two := []byte("two")
	notInteger := errorReply("ERR value is not an integer or out of range")
	steps := []struct {
		command []byte
		want    Reply
	}{
		{AppendGet(nil, k), nilReply},
		{AppendSet(nil, k, one, 0), okReply},
		{AppendGet(nil, k), bulkReply("one")},
		{nil, Reply{}},
		{AppendSet(nil, k, two, FlagNX), nilReply},
		{AppendSet(nil, k, two, FlagNX|FlagGet), bulkReply("one")},
		{AppendSet(nil, k, two, FlagXX), okReply},
		{AppendSet(nil, a, one, FlagXX), nilReply},
		{AppendSet(nil, a, one, FlagXX|FlagGet), nilReply},
		{AppendSet(nil, a, one, FlagNX|FlagGet), nilReply},
		{AppendSet(nil, a, two, FlagGet), bulkReply("one")},
		{AppendMGet(nil, a, b, k, a), arrayReply(bulkReply("two"), nilReply, bulkReply("two"), bulkReply("two"))},
		{AppendExists(nil, a, a, b), intReply(2)},
		{AppendDel(nil, a, b, a), intReply(1)},
		{AppendExists(nil, a), intReply(0)},
		{AppendGet(nil, a), nilReply},
		{AppendIncr(nil, n), intReply(1)},
		{AppendIncr(nil, n), intReply(2)},
		{AppendGet(nil, n), bulkReply("2")},
		{AppendIncr(nil, k), notInteger},
		{AppendSet(nil, n, []byte("01"), 0), okReply},
		{AppendIncr(nil, n), notInteger},
		{AppendSet(nil, n, []byte("-1"), 0), okReply},
		{AppendIncr(nil, n), intReply(0)},
		{AppendSet(nil, n, []byte("9223372036854775807"), 0), okReply},
		{AppendIncr(nil, n), errorReply("ERR increment or decrement would overflow")},
		{AppendCAS(nil, k, one, []byte("three")), intReply(0)},
		{AppendCAS(nil, k, two, []byte("three")), intReply(1)},
		{AppendCAS(nil, b, nil, one), intReply(0)},
		{AppendGet(nil, k), bulkReply("three")},
		{AppendSet(nil, b, nil, 0), okReply},
		{AppendGet(nil, b), bulkReply("")},
		{AppendCAS(nil, b, nil, one), intReply(1)},
		{AppendSet(nil, nil, one, 0), okReply},
		{AppendGet(nil, nil), bulkReply("one")},
		{[]byte("rubbish"), errorReply("ERR malformed command: version 114, want 1")},
		{[]byte{1}, errorReply("ERR malformed command: 1 bytes")},
	}

	for _, kind := range stateMachineKinds {
		t.Run(kind, func(t *testing.T) {
			batched := newStateMachine(t, kind)
			unbatched := newStateMachine(t, kind)
			var commands [][]byte
			for i, s := range steps {
				if got := mustApply(t, unbatched, s.command)[0]; !reflect.DeepEqual(got, s.want) {
					t.Errorf("step %d, applied alone: got %+v, want %+v", i, got, s.want)
				}
				commands = append(commands, s.command)
			}
			for i, got := range mustApply(t, batched, commands...) {
				if !reflect.DeepEqual(got, steps[i].want) {
					t.Errorf("step %d, applied in a single span: got %+v, want %+v", i, got, steps[i].want)
				}
			}
			requireSameHash(t, batched, unbatched)
		})
	}
}

// randomCommand returns a random command. The key space is small, so that commands often touch the same key.
func randomCommand(rng *rand.Rand) []byte {
	key := func() []byte { return fmt.Appendf(nil, "key%d", rng.IntN(12)) }
	value := func() []byte { return bytes.Repeat([]byte{'0' + byte(rng.IntN(3))}, rng.IntN(4)) }
	switch rng.IntN(9) {
	case 0:
		return AppendGet(nil, key())
	case 1:
		return AppendDel(nil, key(), key())
	case 2:
		return AppendExists(nil, key(), key(), key())
	case 3:
		return AppendIncr(nil, key())
	case 4:
		return AppendMGet(nil, key(), key())
	case 5:
		return AppendCAS(nil, key(), value(), value())
	case 6:
		return AppendSet(nil, key(), value(), []Flags{FlagNX, FlagXX, FlagGet, FlagGet | FlagXX}[rng.IntN(4)])
	case 7:
		return nil
	default:
		return AppendSet(nil, key(), value(), 0)
	}
}

// TestStateMachinesAgreeOnRandomCommands applies the same commands to both state machines, with different span
// boundaries.
func TestStateMachinesAgreeOnRandomCommands(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	onDisk := newStateMachine(t, "pebble")
	inMemory := newStateMachine(t, "mem")
	for range 300 {
		commands := make([][]byte, 1+rng.IntN(20))
		for i := range commands {
			commands[i] = randomCommand(rng)
		}
		got := mustApply(t, onDisk, commands...)
		for i, c := range commands {
			if want := mustApply(t, inMemory, c)[0]; !reflect.DeepEqual(got[i], want) {
				t.Fatalf("replies to command %.40q differ: Pebble returned %+v, Mem returned %+v", c, got[i], want)
			}
		}
		requireSameHash(t, onDisk, inMemory)
	}
}

// TestCrashRecoversPrefixOfAppliedLog crashes a state machine repeatedly. The recovered state must equal the result of
// applying the log up to the recovered applied index. Replaying the rest of the log must restore the state from before
// the crash.
func TestCrashRecoversPrefixOfAppliedLog(t *testing.T) {
	rng := rand.New(rand.NewPCG(7, 8))
	fs := vfs.NewCrashableMem()
	m := openTestPebble(t, fs)
	var log [][]byte

	for round := range race.Pick(12, 3) {
		flushedCount := 0
		for i := range 30 {
			var commands [][]byte
			for range 1 + rng.IntN(8) {
				commands = append(commands, AppendSet(randomCommand(rng)[:0], fmt.Appendf(nil, "key%d", rng.IntN(500)),
					bytes.Repeat([]byte{byte(round)}, rng.IntN(4000)), 0), randomCommand(rng))
			}
			mustApply(t, m, commands...)
			log = append(log, commands...)
			if i == round { // flush explicitly, because background flushes depend on the load of the host
				if err := m.flush(); err != nil {
					t.Fatal(err)
				}
				flushedCount = len(log)
			}
		}

		cfg := vfs.CrashCloneCfg{UnsyncedDataPercent: []int{0, 50, 100}[round%3], RNG: rng}
		fs = fs.CrashClone(cfg)
		_ = m.Close()
		m = openTestPebble(t, fs)
		applied, err := m.Applied()
		if err != nil {
			t.Fatal(err)
		}
		if int(applied) < flushedCount || int(applied) > len(log) {
			t.Fatalf("round %d: recovered %d of %d commands after the crash, want at least the %d flushed commands", round,
				applied, len(log), flushedCount)
		}

		model := NewMem()
		mustApply(t, model, log[:applied]...)
		requireSameHash(t, m, model)
		for remainingLog := log[applied:]; len(remainingLog) > 0; {
			n := 1 + rng.IntN(len(remainingLog))
			mustApply(t, m, remainingLog[:n]...)
			mustApply(t, model, remainingLog[:n]...)
			remainingLog = remainingLog[n:]
		}
		requireSameHash(t, m, model)
	}
}

func TestCloseFlushesAppliedState(t *testing.T) {
	dir := t.TempDir()
	m, err := OpenPebble(Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}

	mustApply(t, m, AppendSet(nil, []byte("k"), []byte("v"), 0), nil)
	_, hashBefore, err := m.Hash()
	if err != nil {
		t.Fatal(err)
	}
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	if m, err = OpenPebble(Options{Dir: dir}); err != nil {
		t.Fatal(err)
	}
	defer m.Close()

	if index, hashAfter, err := m.Hash(); err != nil || index != 2 || hashAfter != hashBefore {
		t.Errorf("after reopening: got index %d, hash %v, error %v; want index 2 and hash %v", index, hashAfter, err,
			hashBefore)
	}
}

// isInjectedError reports whether err comes from errorfs. It compares the text, because errors.Is does not match these
// errors.
func isInjectedError(err error) bool {
	return err != nil && strings.Contains(err.Error(), errorfs.ErrInjected.Error())
}

// TestFailedFlushStopsStateMachine fails every disk write. Commands succeed until the first flush, and later calls
// return the error of that flush.
func TestFailedFlushStopsStateMachine(t *testing.T) {
	disk := vfs.NewMem()
	writeFault := errorfs.Toggle{Injector: errorfs.ErrInjected.If(errorfs.Writes)}
	m := openTestPebble(t, errorfs.Wrap(disk, &writeFault))
	writeFault.On()
	deadline := time.Now().Add(time.Minute)
	for index := raft.Index(0); ; index++ {
		set := AppendSet(nil, fmt.Append(nil, index), make([]byte, 100<<10), 0)
		err := m.Apply(spanOf(index, set), make([][]byte, 1))
		if isInjectedError(err) {
			break
		}
		if err != nil || time.Now().After(deadline) {
			t.Fatalf("Apply(%d) = %v, want ErrInjected", index, err)
		}
	}

	if _, err := m.Applied(); !isInjectedError(err) {
		t.Errorf("Applied after a failure = %v, want ErrInjected", err)
	}
	if err := m.Close(); err != nil {
		t.Errorf("Close after a failure = %v, want nil", err)
	}

	reopened := openTestPebble(t, disk)
	if index, err := reopened.Applied(); err != nil || index != 0 {
		t.Errorf("after reopening: Applied() = %d, %v, want 0 because nothing reached the disk", index, err)
	}
}

func TestLargeValuesAndReplies(t *testing.T) {
	for _, kind := range stateMachineKinds {
		m := newStateMachine(t, kind)
		key := bytes.Repeat([]byte("k"), KeyBytesMax)
		value := make([]byte, ValueBytesMax)
		set := AppendSet(nil, key, value, 0)
		if len(set) > raft.EntryDataBytesMax {
			t.Fatalf("largest SET of %d bytes does not fit in an entry", len(set))
		}

		got := mustApply(t, m, set, AppendGet(nil, key), AppendMGet(nil, key, key), AppendMGet(nil, key))
		if got[0].Kind != ReplyOK || len(got[1].Bulk) != ValueBytesMax || len(got[3].Array[0].Bulk) != ValueBytesMax {
			t.Errorf(
				"%s: maximum-size value: got %v from SET and %d bytes from GET, want OK from SET and the full value from reads",
				kind, got[0].Kind, len(got[1].Bulk))
		}
		if got[2].Kind != ReplyArray && got[2].Kind != ReplyError {
			t.Errorf("%s: MGET of two maximum-size values: got reply kind %v, want an array or an error", kind, got[2].Kind)
		}
		if got := mustApply(t, m, AppendMGet(nil, key, key, key))[0]; got.Kind != ReplyError ||
			!strings.Contains(got.Text, "exceeds") {
			t.Errorf("%s: MGET above the reply size limit = %v %q, want an error", kind, got.Kind, got.Text)
		}
	}
}

func TestCallsAfterCloseReturnErrClosed(t *testing.T) {
	for _, m := range []stateMachine{newStateMachine(t, "pebble"), newStateMachine(t, "mem"), NewNull()} {
		if err := m.Close(); err != nil {
			t.Fatal(err)
		}
		if err := m.Apply(raft.Span{}, nil); !errors.Is(err, raft.ErrClosed) {
			t.Errorf("%T: Apply after Close = %v, want ErrClosed", m, err)
		}
		if _, err := m.Applied(); !errors.Is(err, raft.ErrClosed) {
			t.Errorf("%T: Applied after Close = %v, want ErrClosed", m, err)
		}
		if _, _, err := m.Hash(); !errors.Is(err, raft.ErrClosed) {
			t.Errorf("%T: Hash after Close = %v, want ErrClosed", m, err)
		}
		if err := m.Close(); !errors.Is(err, raft.ErrClosed) {
			t.Errorf("%T: second Close = %v, want ErrClosed", m, err)
		}
	}
}

func TestNullStateMachineRepliesOK(t *testing.T) {
	m := NewNull()
	got := mustApply(t, m, AppendGet(nil, []byte("k")), nil, []byte("rubbish"))
	if got[0].Kind != ReplyOK || got[2].Kind != ReplyOK {
		t.Errorf("got the replies %+v, want OK for both commands", got)
	}
	requireSameHash(t, m, m)
}

func TestOptionsValidateReportsEveryError(t *testing.T) {
	_, err := OpenPebble(Options{MemTableBytes: 1, CacheBytes: -1})
	for _, f := range []string{"Dir", "MemTableBytes", "CacheBytes"} {
		if err == nil || !strings.Contains(err.Error(), "kv."+f+": ") {
			t.Errorf("OpenPebble() = %v, want an error that mentions %s", err, f)
		}
	}
	file := t.TempDir() + "/file"
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := OpenPebble(Options{Dir: file}); err == nil || !strings.Contains(err.Error(), "is a file") {
		t.Errorf("OpenPebble with a regular file as Dir = %v, want an \"is a file\" error", err)
	}
}
