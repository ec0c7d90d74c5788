package snapshot

import (
	"bytes"
	"errors"
	"io"
	"iter"

	"github.com/raftmark/raftmark/raft"
)

// Stager is a state machine that converts a snapshot to its own storage format while the snapshot arrives. The disk
// then holds the new state once, instead of once as a snapshot file and once in the state machine.
type Stager interface {
	// Stage reads state to its end and stores it durably, without changing the current state. It replaces any state that
	// was staged before. It returns a receipt, a small record that identifies the staged state. The state machine's
	// Restore accepts the receipt in place of the state.
	Stage(index raft.Index, state io.Reader) (receipt []byte, err error)
	// CheckStaged returns an error if the staged state that receipt describes is incomplete or corrupt.
	CheckStaged(receipt []byte) error
	// Unstage removes the staged state, if there is one. It may be called after the state machine was closed.
	Unstage() error
}

// Staging reports whether the Folder passes incoming snapshots to a Stager. If so, installing a received snapshot needs
// no additional disk space.
func (f *Folder) Staging() bool { return f.options.Stager != nil }

// staging runs Stager.Stage as a coroutine, and feeds it one chunk at a time.
type staging struct {
	resume func() (struct{}, bool)
	stop   func()
	wait   func(struct{}) bool // suspends the coroutine until the next chunk

	data []byte // the unread part of the current chunk
	last bool   // whether the current chunk is the last one

	receipt []byte
	err     error
}

var errAborted = errors.New("snapshot transfer aborted")

func newStaging(stager Stager, name []byte) *staging {
	s := &staging{}
	s.resume, s.stop = iter.Pull(func(wait func(struct{}) bool) {
		s.wait = wait
		s.receipt, s.err = s.run(stager, name)
	})
	return s
}

func (s *staging) run(stager Stager, name []byte) ([]byte, error) {
	state, of, err := newIncomingReader(s, name)
	if err != nil {
		return nil, err
	}
	receipt, err := stager.Stage(of.Last.Index, state)
	if err == nil {
		_, err = io.Copy(io.Discard, state) // verifies the trailer
	}
	return receipt, err
}

// Read implements io.Reader for the coroutine.
func (s *staging) Read(p []byte) (int, error) {
	for len(s.data) == 0 {
		if s.last {
			return 0, io.EOF
		}
		if !s.wait(struct{}{}) {
			return 0, errAborted
		}
	}
	n := copy(p, s.data)
	s.data = s.data[n:]
	return n, nil
}

// feed passes c to the coroutine, and returns when the coroutine has consumed it or has failed.
func (s *staging) feed(c raft.Chunk) error {
	s.data = c.Data
	s.last = c.Done
	s.resume()
	return s.err
}

// stage passes c to the Stager. After the last chunk it writes the receipt to the incoming file.
func (f *Folder) stage(in *incoming, c raft.Chunk) error {
	if err := in.staging.feed(c); err != nil || !c.Done {
		return err
	}
	w, err := newWriter(in.file, encodeHeader(versionReceipt, in.name), BytesMaxMax)
	if err == nil {
		err = w.write(in.staging.receipt)
	}
	if err == nil {
		_, err = w.finish()
	}
	return err
}

// unstage removes the staged state, unless the received snapshot may refer to it.
func (f *Folder) unstage() error {
	if !f.Staging() {
		return nil
	}
	if received, err := f.disk.exists(f.path(receivedName)); err != nil || received {
		return err
	}
	// The receipt's removal must be durable before the staged state is removed. An earlier process may have crashed before
	// syncing the directory.
	if err := f.disk.syncDir(f.options.Dir); err != nil {
		return err
	}
	return f.options.Stager.Unstage()
}

// checkedReceipt reads a receipt that an earlier process wrote. The first Read verifies the staged state.
type checkedReceipt struct {
	file    io.Reader
	stager  Stager
	receipt io.Reader
	err     error
}

// Read implements io.Reader.
func (c *checkedReceipt) Read(p []byte) (int, error) {
	if c.receipt == nil {
		var receipt []byte
		if receipt, c.err = io.ReadAll(c.file); c.err == nil {
			c.err = c.stager.CheckStaged(receipt)
		}
		c.receipt = bytes.NewReader(receipt)
	}
	if c.err != nil {
		return 0, c.err
	}
	return c.receipt.Read(p)
}
