package replica

import (
	"cmp"
	"io"

	"github.com/raftmark/raftmark/raft"
)

// redoInstall completes an interrupted snapshot installation: it resets the log, restores the state machine and
// discards the snapshot. It returns the resulting log state and applied index.
func (r *Replica) redoInstall(state raft.LogState, applied raft.Index) (raft.LogState, raft.Index, error) {
	if ok, err := r.validateReceived(state.First.Index); err != nil || !ok {
		return state, applied, err
	}

	received, stream, ok, err := r.snapshots.port.Received()
	if err != nil || !ok {
		return state, applied, err
	}

	if state.First.Index < received.Last.Index {
		if err = r.log.Compact(received); err == nil {
			state, err = r.log.Load()
		}
	}
	if err == nil && applied < received.Last.Index {
		if err = r.machine.Restore(received.Last.Index, stream); err == nil {
			applied = received.Last.Index
			r.noteInstalled(received.Last)
		}
	}
	if err = cmp.Or(err, stream.Close()); err == nil {
		err = r.snapshots.port.Discard()
	}

	return state, applied, err
}

// validateReceived reports whether there is a received snapshot to install. first is the log's last compacted index. If
// the snapshot is unreadable and has not replaced the log yet, it is discarded, because the server can still start from
// the log.
func (r *Replica) validateReceived(first raft.Index) (bool, error) {
	received, stream, ok, err := r.snapshots.port.Received()
	if err != nil || !ok {
		return false, err
	}
	if first >= received.Last.Index {
		return true, stream.Close()
	}
	_, err = io.Copy(io.Discard, stream)
	if err = cmp.Or(err, stream.Close()); err == nil {
		return true, nil
	}
	r.logger.Warn("cannot read the received snapshot; starting without it", "index", received.Last.Index, "err", err)
	return false, r.snapshots.port.Discard()
}
