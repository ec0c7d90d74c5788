package replica_test

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// recordingStateMachine is a state machine that records every command in order. A crash loses everything that was not
// persisted by a view or restored from a snapshot.
type recordingStateMachine struct {
	disk     *durableState
	awaitLog func(raft.Index) error

	mu       sync.Mutex
	applied  raft.Index
	commands [][]byte
	results  int // number of results produced
	fail     error
	held     <-chan struct{} // if not nil, Apply blocks until this channel is closed
}

func (l *recordingStateMachine) AwaitLog(await func(raft.Index) error) { l.awaitLog = await }

// hold blocks Apply until the channel is closed.
func (l *recordingStateMachine) hold(resume <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.held = resume
}

// durableState is the state of a recordingStateMachine that survives a crash.
type durableState struct {
	mu       sync.Mutex
	applied  raft.Index
	commands [][]byte
	slow     time.Duration // duration of each Persist, Stream and Restore
	stream   time.Duration // additional delay of each Stream call

	streamable atomic.Bool  // whether Snapshot returns a streamableView
	views      atomic.Int32 // number of open streamableViews
}

func (d *durableState) open() *recordingStateMachine {
	d.mu.Lock()
	defer d.mu.Unlock()
	return &recordingStateMachine{disk: d, applied: d.applied, commands: d.commands[:len(d.commands):len(d.commands)]}
}

// setDelay sets the duration of each Persist, Stream and Restore.
func (d *durableState) setDelay(slow time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.slow = slow
}

// pause sleeps for the configured disk delay.
func (d *durableState) pause() {
	d.mu.Lock()
	slow := d.slow
	d.mu.Unlock()
	time.Sleep(slow)
}

func (d *durableState) save(applied raft.Index, commands [][]byte) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if applied > d.applied {
		d.applied, d.commands = applied, commands
	}
}

func (l *recordingStateMachine) Applied() (raft.Index, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.applied, nil
}

// Apply returns each command's own bytes as its result.
func (l *recordingStateMachine) Apply(span raft.Span, results [][]byte) error {
	l.mu.Lock()
	held := l.held
	l.mu.Unlock()
	if held != nil {
		<-held
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.fail != nil {
		return l.fail
	}
	if span.Prev.Index != l.applied {
		return fmt.Errorf("the span follows index %d, but the applied index is %d", span.Prev.Index, l.applied)
	}
	for i, e := range span.Entries {
		if e.Kind == raft.EntryCommand {
			l.commands = append(l.commands, e.Data)
			if results != nil {
				results[i] = e.Data
				l.results++
			}
		}
	}
	l.applied = span.LastIndex()
	return nil
}

func (l *recordingStateMachine) Snapshot() (raft.View, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	view := &recordedView{disk: l.disk, applied: l.applied, commands: l.commands[:len(l.commands):len(l.commands)]}
	if l.disk.streamable.Load() {
		l.disk.views.Add(1)
		return streamableView{view}, nil
	}
	return view, nil
}

func (l *recordingStateMachine) Restore(index raft.Index, state io.Reader) error {
	l.disk.pause()
	commands, err := readCommands(bufio.NewReader(state))
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.fail != nil {
		return l.fail
	}
	l.applied, l.commands = index, commands
	l.disk.save(index, commands)
	return nil
}

func readCommands(r *bufio.Reader) ([][]byte, error) {
	var commands [][]byte
	for {
		n, err := binary.ReadUvarint(r)
		if errors.Is(err, io.EOF) {
			return commands, nil
		}
		if err != nil {
			return nil, err
		}
		command := make([]byte, n)
		if _, err := io.ReadFull(r, command); err != nil {
			return nil, err
		}
		commands = append(commands, command)
	}
}

func (l *recordingStateMachine) Close() error { return nil }

// resultCount returns the number of results that Apply has produced.
func (l *recordingStateMachine) resultCount() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.results
}

// list returns the applied commands, in order.
func (l *recordingStateMachine) list() [][]byte {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.commands[:len(l.commands):len(l.commands)]
}

type recordedView struct {
	disk     *durableState
	applied  raft.Index
	commands [][]byte
}

func (v *recordedView) Index() raft.Index { return v.applied }

func (v *recordedView) Persist() error {
	v.disk.pause()
	v.disk.save(v.applied, v.commands)
	return nil
}

func (v *recordedView) Written() int { return 0 }

func (v *recordedView) Stream(write func([]byte) error) error {
	v.disk.pause()
	v.disk.mu.Lock()
	stream := v.disk.stream
	v.disk.mu.Unlock()
	time.Sleep(stream)
	for _, command := range v.commands {
		if err := write(append(binary.AppendUvarint(nil, uint64(len(command))), command...)); err != nil {
			return err
		}
	}
	return nil
}

func (v *recordedView) Close() error { return nil }
