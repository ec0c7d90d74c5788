package kv

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
)

// A state machine must not persist the effects of an entry until that entry is durable in the Raft log. Here only entry
// 1 becomes durable.
func TestStateIsNeverDurableAheadOfTheLog(t *testing.T) {
	type logAwaiter interface {
		stateMachine
		AwaitLog(func(raft.Index) error)
	}

	for name, open := range map[string]func(vfs.FS) (logAwaiter, error){
		"pebble": func(fs vfs.FS) (logAwaiter, error) {
			return OpenPebble(Options{Dir: "kv", MemTableBytes: MemTableBytesMin, FS: fs})
		},
		"mem":  func(fs vfs.FS) (logAwaiter, error) { return OpenMem(MemOptions{Dir: "kv", FS: fs}) },
		"null": func(fs vfs.FS) (logAwaiter, error) { return OpenNull(MemOptions{Dir: "kv", FS: fs}) },
	} {
		t.Run(name, func(t *testing.T) {
			disk := vfs.NewMem()
			m, err := open(disk)
			if err != nil {
				t.Fatal(err)
			}

			m.AwaitLog(func(index raft.Index) error {
				if index > 1 {
					return raft.ErrClosed
				}
				return nil
			})

			for _, want := range []error{nil, raft.ErrClosed} {
				mustApply(t, m, AppendSet(nil, []byte("k"), make([]byte, MemTableBytesMin), 0)) // starts a flush
				view, err := m.Snapshot()
				if err != nil {
					t.Fatal(err)
				}
				if err := errors.Join(view.Persist(), view.Close()); !errors.Is(err, want) {
					t.Errorf("Persist at index %d = %v, want %v", view.Index(), err, want)
				}
			}

			if err := m.Close(); err != nil {
				t.Errorf("Close() = %v", err)
			}
			if m, err = open(disk); err != nil {
				t.Fatal(err)
			}
			if applied, err := m.Applied(); applied != 1 || errors.Join(err, m.Close()) != nil {
				t.Errorf("applied index after reopening = %d (%v), want 1", applied, err)
			}
		})
	}
}

// Each Apply call sets a pair of keys to the same value, and the state grows to ten times the cache size. Concurrent
// reads must see both writes of a call or neither, and must never return an older value than an earlier read.
func TestReadsAreConsistentWhenStateExceedsCache(t *testing.T) {
	need.FullSuite(t)
	const padding = 4 << 10
	pairCount := race.Pick(5200, 1100) // with the race detector, the state grows to only twice the cache size
	m := openTestPebble(t, vfs.NewMem())
	model := NewMem()
	keyPair := func(i int) [][]byte { return [][]byte{fmt.Append(nil, "a", i), fmt.Append(nil, "b", i)} }
	done := make(chan struct{})
	var readers sync.WaitGroup
	readers.Go(func() {
		lastValues := map[int]string{}
		for i := 0; ; i = (i + 61) % pairCount {
			result, err := m.Read(AppendMGet(nil, keyPair(i)...))
			reply, _ := DecodeReply(result)
			if a := reply.Array; err != nil || string(a[0].Bulk) != string(a[1].Bulk) || string(a[0].Bulk) < lastValues[i] {
				t.Errorf("key pair %d, previous value %.8q: got reply %.40v and error %v, want two equal values at least as new",
					i, lastValues[i], reply, err)
				return
			}
			lastValues[i] = string(reply.Array[0].Bulk)
			select {
			case <-done:
				return
			default:
			}
		}
	})

	for step := range pairCount * 3 / 2 {
		keys := keyPair(step % pairCount)
		value := fmt.Appendf(nil, "%08d%s", step, strings.Repeat(".", padding))
		for _, target := range []stateMachine{m, model} {
			mustApply(t, target, AppendSet(nil, keys[0], value, 0), AppendSet(nil, keys[1], value, 0))
		}
		m.cacheMu.RLock()
		size := m.state.cache.size()
		c := m.state.cache
		m.cacheMu.RUnlock()
		if size > c.limit+2*c.segmentBytes {
			t.Fatalf("cache size: got %d bytes, want at most the limit of %d plus two segments", size, c.limit)
		}
	}

	close(done)
	readers.Wait()
	requireSameHash(t, m, model)
}

// noLinksFS is a file system without hard links, such as FAT.
type noLinksFS struct{ vfs.FS }

func (noLinksFS) Link(_, name string) error {
	return &fs.PathError{Op: "link", Path: name, Err: syscall.EPERM}
}

func TestFlushWithoutHardLinks(t *testing.T) {
	m := openTestPebble(t, noLinksFS{vfs.NewMem()})
	model := NewMem()
	for _, target := range []stateMachine{m, model} {
		mustApply(t, target, AppendSet(nil, []byte("k"), []byte("v"), 0))
	}
	requireSameHash(t, m, model)
}

// Reads of missing keys also fill the cache. The state machine must start flushing earlier writes before the cache is
// full, so that eviction does not have to wait for the flush.
func TestReadsThatFillCacheTriggerFlush(t *testing.T) {
	m := openTestPebble(t, vfs.NewMem())
	m.state.cache.complete = false
	mustApply(t, m, AppendSet(nil, []byte("k"), nil, 0))
	for i := 0; m.state.cache.size() < m.state.cache.limit/16*15; i++ {
		if _, err := m.Read(AppendGet(nil, fmt.Appendf(nil, "%01000d", i))); err != nil {
			t.Fatal(err)
		}
	}
	if m.lastFlush.index != 1 {
		t.Errorf("the last flush is at index %d, want 1", m.lastFlush.index)
	}
}

// If the cache is full, overwrites cause frequent evictions. The state machine must not start a flush for each
// eviction.
func TestOverwritesOfALargeStateFlushInLargeBatches(t *testing.T) {
	const flushes, valueBytes = 48, 4 << 10
	m := openTestPebble(t, vfs.NewMem())
	rng := rand.New(rand.NewPCG(1, 1))
	for range flushes * MemTableBytesMin / (2 * valueBytes) { // large values count twice
		mustApply(t, m, AppendSet(nil, fmt.Appendf(nil, "%04d", rng.IntN(2000)), make([]byte, valueBytes), 0))
		if err := m.lastFlush.wait(); err != nil {
			t.Fatal(err)
		}
	}
	if got := m.Tables().Flushes; got > flushes*3/2 {
		t.Errorf("got %d flushes, want about %d", got, flushes)
	}
}
