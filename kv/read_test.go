package kv

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
)

// TestReadMatchesApply compares the reply of Read with the reply of the same command applied through the log.
func TestReadMatchesApply(t *testing.T) {
	for _, kind := range stateMachineKinds {
		rng := rand.New(rand.NewPCG(21, 22))
		m := newPopulatedStateMachine(t, kind, rng, 50)
		reads := 0
		for range 300 {
			c := randomCommand(rng)
			if len(c) == 0 {
				continue
			}

			got, err := m.Read(c)
			if err != nil {
				t.Fatal(err)
			}

			_, hashBefore, _ := m.Hash()
			want := mustApply(t, m, c)[0]
			_, hashAfter, _ := m.Hash()
			reply, err := DecodeReply(got)
			if err != nil {
				t.Fatal(err)
			}
			if !ReadOnly(c) {
				if !isError(reply, "ERR") {
					t.Errorf("%s: Read of %x = %+v, want an error", kind, c, reply)
				}
				continue
			}

			reads++
			if hashBefore != hashAfter || !reflect.DeepEqual(reply, want) {
				t.Errorf("%s: Read of %x = %+v, want %+v", kind, c, reply, want)
			}
		}

		if reads == 0 {
			t.Error("the random commands included no reads")
		}
		sessionGet := AppendSession(nil, 2, 1, 1, AppendGet(nil, nil))
		for _, c := range [][]byte{nil, {1}, {2, 1}, sessionGet, AppendOpenSession(nil)} {
			if ReadOnly(c) {
				t.Errorf("ReadOnly(%x) = true, want false", c)
			}
		}
		if got, err := m.Read([]byte{1, byte(OpGet)}); err != nil || ReplyKind(got[0]) != ReplyError {
			t.Errorf("%s: Read of a truncated command = %x, %v, want an error reply", kind, got, err)
		}
		if err := m.Close(); err != nil {
			t.Fatal(err)
		}
		if _, err := m.Read(AppendGet(nil, nil)); !errors.Is(err, raft.ErrClosed) {
			t.Errorf("%s: Read after Close = %v, want ErrClosed", kind, err)
		}
	}

	if got, err := NewNull().Read(AppendGet(nil, nil)); err != nil || !bytes.Equal(got, appendOK(nil)) {
		t.Errorf("null state machine: Read = %x, %v, want an OK reply", got, err)
	}
}

// TestReadConcurrentWithApply reads concurrently with Apply, Snapshot and Restore. Each Apply call writes the same
// value to a pair of keys. Each read must see a consistent state that includes every Apply call that finished before
// the read began.
func TestReadConcurrentWithApply(t *testing.T) {
	a := []byte("a")
	b := []byte("b")
	for _, kind := range stateMachineKinds {
		m := newStateMachine(t, kind)
		mustApply(t, m, AppendSet(nil, a, make([]byte, 8), 0), AppendSet(nil, b, make([]byte, 8), 0))
		var mu sync.Mutex
		lastValue := uint64(0) // the value that the last Apply call wrote to both keys
		stop := make(chan struct{})
		var readers sync.WaitGroup

		for range 3 {
			readers.Go(func() {
				command := AppendMGet(nil, a, b)
				for {
					select {
					case <-stop:
						return
					default:
					}

					mu.Lock()
					minValue := lastValue
					mu.Unlock()
					encodedReply, err := m.Read(command)
					if err != nil {
						t.Error(err)
						return
					}

					got, err := DecodeReply(encodedReply)
					if err != nil || len(got.Array) != 2 || !bytes.Equal(got.Array[0].Bulk, got.Array[1].Bulk) ||
						binary.BigEndian.Uint64(got.Array[0].Bulk) < minValue {
						t.Errorf("%s: Read = %+v, %v, want two equal values of at least %d", kind, got, err, minValue)
						return
					}
				}
			})
		}

		var snapshotTasks sync.WaitGroup
		for i := uint64(1); i <= 600; i++ {
			n := binary.BigEndian.AppendUint64(nil, i)
			mustApply(t, m, AppendSet(nil, a, n, 0), AppendSet(nil, b, n, 0))
			mu.Lock()
			lastValue = i
			mu.Unlock()
			switch i % 60 {
			case 20:
				v := mustSnapshot(t, m)
				snapshotTasks.Go(func() {
					stream := streamOfView(t, v)
					restoredCopy := NewMem()
					mustRestore(t, restoredCopy, v.Index(), stream)
					if err := errors.Join(v.Persist(), v.Close()); err != nil {
						t.Error(err)
					}
				})
			case 40:
				index, _ := m.Applied()
				mustRestore(t, m, index, streamOf(t, m))
			}
		}

		close(stop)
		readers.Wait()
		snapshotTasks.Wait()
	}
}

// GetCached must stop at a key that is on disk but not in the cache, instead of reporting that key as absent.
func TestGetCachedStopsAtFirstCacheMiss(t *testing.T) {
	fs := vfs.NewMem()
	keys := bytes.Fields([]byte("a b a"))
	m := openTestPebble(t, fs)
	wantCachedValues := func(want string) {
		t.Helper()
		got := ""
		m.GetCached(keys, func(value []byte, _ bool) bool { got += string(value) + ","; return true })
		if got != want {
			t.Errorf("GetCached returned the values %q, want %q", got, want)
		}
	}

	mustApply(t, m, AppendSet(nil, keys[0], []byte("1"), 0), AppendSet(nil, keys[1], []byte("2"), 0))
	wantCachedValues("1,2,1,")
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}

	wantCachedValues("")
	m = openTestPebble(t, fs)
	mustApply(t, m, AppendSet(nil, keys[0], []byte("3"), 0))
	wantCachedValues("3,")
}

func TestPrefetchCachesPresentAndAbsentKeys(t *testing.T) {
	fs := vfs.NewMem()
	m := openTestPebble(t, fs)
	mustApply(t, m, AppendSet(nil, []byte("a"), []byte("1"), 0), AppendSet(nil, []byte("bb"), []byte("2"), 0))
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	m = openTestPebble(t, fs)
	keys := bytes.Fields([]byte("bb b a bb"))
	got := ""
	m.Prefetch(keys)
	m.GetCached(keys, func(value []byte, found bool) bool { got += fmt.Sprintf("%s:%t ", value, found); return true })
	if want := "2:true :false 1:true 2:true "; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLastLevelFiltersAreUsedOnlyIfTheyFitInTheCache(t *testing.T) {
	m := openTestPebble(t, vfs.NewMem())
	var commands [][]byte
	for i := range 1000 {
		commands = append(commands, AppendSet(nil, fmt.Append(nil, i), nil, 0))
	}
	mustApply(t, m, commands...)
	if err := m.flush(); err != nil {
		t.Fatal(err)
	}
	poll.Until(t, "the keys are counted", func() bool { return (&lastLevelFilters{cacheBytes: 2000}).use(m.db) })
	if (&lastLevelFilters{cacheBytes: 1000}).use(m.db) {
		t.Error("got filters of 1250 B in a cache of 1000 B")
	}
}
