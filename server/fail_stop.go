package server

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/internal/logqueue"
	"github.com/raftmark/raftmark/storage"
)

// The components that a [StorageError] can name.
const (
	PartLog       = "log"
	PartMachine   = "machine"
	PartSnapshots = "snapshots"
	PartEvents    = "events"
	PartPeers     = "peers" // the file that records the peers' disk IDs and incarnation numbers
	// PartData is the data directory as a whole: it was lost, or the component is not known.
	PartData = "data"
)

// failGrace is how long a failed node may take to shut down. After that, it abandons any hung disk operation.
const failGrace = 2 * time.Second

// StorageError reports a storage failure that stopped the node or prevented its start.
type StorageError struct {
	Part string // one of the Part constants
	Err  error
}

// Error implements error, in one line.
func (e StorageError) Error() string {
	return strings.ReplaceAll(fmt.Sprintf("storage failed: %s: %v", e.Part, e.Err), "\n", "; ")
}

// Unwrap returns the disk's error.
func (e StorageError) Unwrap() error { return e.Err }

// IsStorage reports whether err is a storage failure: an I/O error or corrupt data.
func IsStorage(err error) bool {
	var storage StorageError
	return errors.As(err, &storage)
}

// failing wraps err in a StorageError if it is an I/O error or corruption.
func failing(part string, err error) error {
	var known StorageError
	if err == nil || errors.As(err, &known) {
		return err
	}
	for _, target := range []error{
		storage.ErrCorrupt, syscall.EIO, syscall.ENOSPC, syscall.EDQUOT, syscall.EROFS, syscall.ENXIO, syscall.ESTALE,
	} {
		if errors.Is(err, target) {
			return StorageError{Part: part, Err: err}
		}
	}
	return err
}

// diskPart is a component that uses the disk. failure records its first I/O error.
type diskPart struct {
	part    string
	failure *storage.Failure
}

// diskParts returns the node's components that use the disk.
func (n *Node) diskParts() []diskPart {
	var all []diskPart
	for _, c := range []struct {
		part string
		of   any
	}{
		{PartData, n.dataDir}, // first, because its loss causes the failures of the others
		{PartLog, n.log}, {PartMachine, n.machine}, {PartSnapshots, n.snapshots}, {PartEvents, n.recorder},
		{PartPeers, n.gate},
	} {
		reporter, ok := c.of.(failureReporter)
		if !ok {
			continue // an in-memory component
		}
		if f := reporter.Failure(); f != nil {
			all = append(all, diskPart{c.part, f})
		}
	}

	return all
}

// causeOf returns the root cause of the observed error err. That is the first disk error, if there is one, because
// later errors are only its consequences.
func (n *Node) causeOf(err error) error {
	for _, s := range n.diskParts() {
		if first := s.failure.Get(); first != nil {
			return failed(s.part, first)
		}
	}
	return failing(PartData, err)
}

// watchDisk stops the node when a component's disk fails, even if no operation is waiting for that component.
func (n *Node) watchDisk() {
	for _, s := range n.diskParts() {
		n.serving.Go(func() {
			select {
			case <-s.failure.Failed():
				n.fail(s.failure.Get())
			case <-n.replica.Done():
			}
		})
	}
}

// fail stops the node after a fatal error. The failed operation is not retried. Acknowledged writes are already
// durable. Only the first error is recorded.
func (n *Node) fail(err error) {
	err = n.causeOf(err)
	if !n.failed.CompareAndSwap(nil, &err) {
		return
	}

	n.setCause(err)
	record := EventRecord{Kind: EventFail, Err: err.Error()}
	if disk, ok := errors.AsType[StorageError](err); ok {
		record.Kind = EventStorageFailed
		record.Part = disk.Part
	}

	n.config.Logger.Error("node is stopping after a fatal error", "node", uint64(n.config.Node), "err", err)
	n.recorder.record(record)
	go n.shutDown(context.Background(), n.closeClients)
	go n.giveUp()
}

// giveUp unblocks Wait after failGrace, even if a disk operation is hung. The abandoned goroutines acknowledge no
// further writes, and exit with the process.
func (n *Node) giveUp() {
	timer := time.NewTimer(failGrace)
	defer timer.Stop()
	select {
	case <-n.stopped:
	case <-timer.C:
		n.config.Logger.Warn("a disk operation is hung; the node stops without waiting for it",
			"node", uint64(n.config.Node))
		n.finish()
	}
}

// setCause records why the node stopped, unless a cause is already recorded.
func (n *Node) setCause(err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.cause == nil {
		n.cause = err
	}
}

// finish flushes the logger and unblocks Wait.
func (n *Node) finish() {
	logqueue.Flush(n.config.Logger)
	n.finished.Do(func() { close(n.stopped) })
}

// failure returns the fatal error that is stopping the node, or nil.
func (n *Node) failure() error {
	if err := n.failed.Load(); err != nil {
		return *err
	}
	return nil
}

// unlessFailed makes the admin port respond with the fatal error once the node has failed, because the replica may no
// longer answer. Metrics, profiles and fault injection remain available.
func (n *Node) unlessFailed(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		err := n.failure()
		path := r.URL.Path
		if err == nil || path == "/metrics" || strings.HasPrefix(path, "/debug/") || strings.HasPrefix(path, "/faults") {
			next.ServeHTTP(w, r)
			return
		}
		http.Error(w, "the node is stopping: "+err.Error(), http.StatusServiceUnavailable)
	})
}
