//go:build unix

package need

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/stuck"
)

// hostSlots limits the tests with node processes in all test binaries of this user. Such a test mostly waits, so there
// are two slots per CPU.
var hostSlots = slots{
	dir:     filepath.Join(os.TempDir(), fmt.Sprint("raftmark-test-slots-", os.Getuid())),
	count:   2 * runtime.GOMAXPROCS(0),
	waitMax: 5 * time.Minute,
}

// Cluster waits until the host has capacity for another cluster of node processes, and reserves it until the test
// ends. Further calls by the test or its subtests share that reservation. Call it after t.Parallel, because a paused
// test would keep its slot. If the test fails, its log gets the goroutines of stuck nodes; see package stuck.
func Cluster(tb testing.TB) {
	tb.Helper()
	hostSlots.take(tb)

	tb.TempDir() // the first call registers the removal of all temporary directories, which must follow the report
	tb.Cleanup(func() {
		if tb.Failed() {
			stuck.Report(tb)
		}
	})
}

// slots is a semaphore of file locks, which the kernel releases even if a test binary is killed.
type slots struct {
	dir   string
	count int
	// waitMax ends the wait if the holders make no progress, as in a suspended make test.
	waitMax time.Duration
	holders sync.Map // the names of this binary's tests that have a slot
}

func (s *slots) take(tb testing.TB) {
	tb.Helper()
	for name := range s.holders.Range {
		if strings.HasPrefix(tb.Name()+"/", name.(string)+"/") {
			return
		}
	}

	file, err := s.await()
	if err != nil {
		tb.Logf("starting a cluster without a slot: %v", err)
	}

	s.holders.Store(tb.Name(), true)
	tb.Cleanup(func() {
		s.holders.Delete(tb.Name())
		_ = file.Close() // releases the lock; file may be nil
	})
}

// await returns a locked file.
func (s *slots) await() (*os.File, error) {
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return nil, err
	}

	for deadline := time.Now().Add(s.waitMax); ; time.Sleep(50 * time.Millisecond) {
		for slot := range s.count {
			file, err := os.OpenFile(filepath.Join(s.dir, strconv.Itoa(slot)), os.O_CREATE|os.O_RDONLY, 0o600)
			if err != nil {
				return nil, err
			}
			if err = syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err == nil {
				return file, nil
			}
			_ = file.Close() // nothing was written
			if !errors.Is(err, syscall.EWOULDBLOCK) {
				return nil, err
			}
		}

		if time.Now().After(deadline) {
			return nil, fmt.Errorf("all %d slots in %s stayed locked for %v", s.count, s.dir, s.waitMax)
		}
	}
}
