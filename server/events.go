package server

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/hookfs"
)

// EventsFile is the file in the data directory to which a node appends its events, one JSON object per line.
const EventsFile = "events.jsonl"

// Event kinds in addition to those of package replica.
const (
	// EventStart: the node has started serving.
	EventStart replica.EventKind = "start"
	// EventStop: a graceful shutdown was requested.
	EventStop replica.EventKind = "stop"
	// EventFail: the node is stopping because of an error other than a storage failure.
	EventFail replica.EventKind = "fail"
	// EventStorageFailed: the node is stopping because of a storage failure in [EventRecord.Part].
	EventStorageFailed replica.EventKind = "storage_failed"
)

// EventRecord is one line of EventsFile.
type EventRecord struct {
	// TimeNs is the time on the host's monotonic clock, which all its processes share.
	TimeNs int64             `json:"t_ns"`
	Node   raft.NodeID       `json:"node"`
	Kind   replica.EventKind `json:"kind"`
	Term   raft.Term         `json:"term"`
	Leader raft.NodeID       `json:"leader"`
	Peer   raft.NodeID       `json:"peer"`
	Index  raft.Index        `json:"index"`
	// Members is the membership of a config event, formatted by raft.Configuration. MembersIndex is its log index.
	Members      string     `json:"members,omitempty"`
	MembersIndex raft.Index `json:"members_index,omitempty"`
	// SnapshotIndex is the last index of the snapshot in compacted, snapshot_sent and snapshot_installed events.
	SnapshotIndex raft.Index `json:"snapshot_index,omitempty"`
	// Part is the failed component in a storage_failed event.
	Part string `json:"part,omitempty"`
	Err  string `json:"err,omitempty"`
}

// eventQueueMax bounds the queue of unwritten events. Further events are dropped and counted.
const eventQueueMax = 4096

// recorder writes events to a file from its own goroutine.
type recorder struct {
	node   raft.NodeID
	clock  clock.Clock
	file   *os.File
	watch  *hookfs.Watch
	logger *slog.Logger
	// failure records the first I/O error on the file. That error stops the node, because the same disk holds its data.
	failure *storage.Failure

	mu      sync.Mutex // prevents a send on the closed queue, and keeps the events in the order of their times
	closed  bool
	queue   chan EventRecord
	done    chan struct{}
	dropped atomic.Uint64
}

func openRecorder(c Config, watch *hookfs.Watch) (*recorder, error) {
	file, err := os.OpenFile(filepath.Join(c.DataDir, EventsFile), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, fmt.Errorf("open event file: %w", err)
	}

	r := &recorder{
		node:    c.Node,
		clock:   clock.New(),
		file:    file,
		watch:   watch,
		logger:  c.Logger,
		failure: storage.NewFailure("event file", c.Logger),
		queue:   make(chan EventRecord, eventQueueMax),
		done:    make(chan struct{}),
	}
	go r.run()
	return r, nil
}

// observe records a replica event. It never blocks.
func (r *recorder) observe(e replica.Event) {
	record := EventRecord{
		Kind:          e.Kind,
		Term:          e.Term,
		Leader:        e.Leader,
		Peer:          e.Peer,
		Index:         e.Index,
		MembersIndex:  e.ConfigurationIndex,
		SnapshotIndex: e.Snapshot.Index,
	}
	if e.Kind == replica.EventConfig {
		record.Members = e.Configuration.String()
	}
	r.record(record)
}

// record adds time and node to e and queues it; it never blocks.
func (r *recorder) record(e EventRecord) {
	r.mu.Lock()
	defer r.mu.Unlock()

	e.TimeNs = r.clock.Now().Nanoseconds()
	e.Node = r.node
	if r.closed {
		r.dropped.Add(1)
		return
	}
	select {
	case r.queue <- e:
	default:
		r.dropped.Add(1)
	}
}

// Failure returns the storage.Failure that records the first I/O error on the event file.
func (r *recorder) Failure() *storage.Failure { return r.failure }

// run writes each event without buffering, because events are rare and should survive a process crash. After a write
// error, events are dropped and counted.
func (r *recorder) run() {
	defer close(r.done)
	for e := range r.queue {
		if r.failure.Get() != nil {
			r.dropped.Add(1)
			continue
		}
		line, err := json.Marshal(e)
		if err == nil {
			slot := r.watch.Begin("write", r.file.Name())
			_, err = r.file.Write(append(line, '\n'))
			r.watch.End(slot)
		}
		if err != nil {
			r.dropped.Add(1)
			_ = r.failure.Set(fmt.Errorf("write event file: %w", err))
		}
	}

	if err := r.file.Close(); err != nil {
		r.logger.Error("closing the event file failed", "node", uint64(r.node), "err", err)
	}
}

// close writes the queued events and closes the file. It is idempotent.
func (r *recorder) close() {
	r.mu.Lock()
	if !r.closed {
		r.closed = true
		close(r.queue)
	}
	r.mu.Unlock()
	<-r.done
}
