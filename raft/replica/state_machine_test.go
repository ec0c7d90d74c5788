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

// recordingStateMachine is a state machine that records every command in order. Only the commands saved by View.Persist
// or Restore survive a crash.
type recordingStateMachine struct {
	disk     *durableState
	awaitLog func(raft.Index) error

	mu              sync.Mutex
	applied         raft.Index
	commands        [][]byte
	resultsProduced int
	injectedErr     error
	resume          <-chan struct{} // if not nil, Apply blocks until this channel is closed
}

func (m *recordingStateMachine) AwaitLog(await func(raft.Index) error) { m.awaitLog = await }

// hold blocks Apply until resume is closed.
func (m *recordingStateMachine) hold(resume <-chan struct{}) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.resume = resume
}

// durableState is the state of a recordingStateMachine that survives a crash.
type durableState struct {
	mu          sync.Mutex
	applied     raft.Index
	commands    [][]byte
	ioDelay     time.Duration // duration of each Persist, Stream and Restore
	streamDelay time.Duration // additional delay of each Stream call

	streamable atomic.Bool  // whether Snapshot returns a streamableView
	openViews  atomic.Int32 // number of open streamableViews
}

func (d *durableState) open() *recordingStateMachine {
	d.mu.Lock()
	defer d.mu.Unlock()
	return &recordingStateMachine{disk: d, applied: d.applied, commands: d.commands[:len(d.commands):len(d.commands)]}
}

// setDelay sets the duration of each Persist, Stream and Restore.
func (d *durableState) setDelay(ioDelay time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.ioDelay = ioDelay
}

// sleepForIO sleeps for the configured disk delay.
func (d *durableState) sleepForIO() {
	d.mu.Lock()
	ioDelay := d.ioDelay
	d.mu.Unlock()
	time.Sleep(ioDelay)
}

func (d *durableState) save(applied raft.Index, commands [][]byte) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if applied > d.applied {
		d.applied = applied
		d.commands = commands
	}
}

func (m *recordingStateMachine) Applied() (raft.Index, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.applied, nil
}

// Apply records each command, and echoes the command as the result.
func (m *recordingStateMachine) Apply(span raft.Span, results [][]byte) error {
	m.mu.Lock()
	resume := m.resume
	m.mu.Unlock()
	if resume != nil {
		<-resume
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	if m.injectedErr != nil {
		return m.injectedErr
	}
	if span.Prev.Index != m.applied {
		return fmt.Errorf("the span follows index %d, but the applied index is %d", span.Prev.Index, m.applied)
	}

	for i, e := range span.Entries {
		if e.Kind == raft.EntryCommand {
			m.commands = append(m.commands, e.Data)
			if results != nil {
				results[i] = e.Data
				m.resultsProduced++
			}
		}
	}

	m.applied = span.LastIndex()
	return nil
}

func (m *recordingStateMachine) Snapshot() (raft.View, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	view := &recordedView{disk: m.disk, applied: m.applied, commands: m.commands[:len(m.commands):len(m.commands)]}
	if m.disk.streamable.Load() {
		m.disk.openViews.Add(1)
		return streamableView{view}, nil
	}
	return view, nil
}

func (m *recordingStateMachine) Restore(index raft.Index, state io.Reader) error {
	m.disk.sleepForIO()
	commands, err := readCommands(bufio.NewReader(state))
	if err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.injectedErr != nil {
		return m.injectedErr
	}
	m.applied = index
	m.commands = commands
	m.disk.save(index, commands)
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

func (m *recordingStateMachine) Close() error { return nil }

// resultCount returns the number of results that Apply has produced.
func (m *recordingStateMachine) resultCount() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.resultsProduced
}

// list returns the applied commands, in order.
func (m *recordingStateMachine) list() [][]byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.commands[:len(m.commands):len(m.commands)]
}

type recordedView struct {
	disk     *durableState
	applied  raft.Index
	commands [][]byte
}

func (v *recordedView) Index() raft.Index { return v.applied }

func (v *recordedView) Persist() error {
	v.disk.sleepForIO()
	v.disk.save(v.applied, v.commands)
	return nil
}

func (v *recordedView) Written() int { return 0 }

func (v *recordedView) Stream(write func([]byte) error) error {
	v.disk.sleepForIO()
	v.disk.mu.Lock()
	streamDelay := v.disk.streamDelay
	v.disk.mu.Unlock()
	time.Sleep(streamDelay)
	for _, command := range v.commands {
		if err := write(append(binary.AppendUvarint(nil, uint64(len(command))), command...)); err != nil {
			return err
		}
	}
	return nil
}

func (v *recordedView) Close() error { return nil }
