package raft

import "errors"

// Errors of log and transport implementations. Match them with errors.Is.
var (
	// ErrCompacted means that the requested entries were compacted away.
	ErrCompacted = errors.New("entries compacted")
	// ErrOutOfRange means that the requested entries are beyond the log.
	ErrOutOfRange = errors.New("entries out of range")
	// ErrClosed means that the object was closed before the call.
	ErrClosed = errors.New("closed")
)

// Errors of [Core.ChangeConfig], [Core.Transfer] and [Core.ReadIndex]. Match them with errors.Is. A call that returns
// one had no effect.
var (
	// ErrNotLeader means that this server is not the leader.
	ErrNotLeader = errors.New("not the leader")
	// ErrTermNotCommitted means that the leader has not committed its no-op entry yet, or is [Core.InDoubt] after a
	// pause. Retry shortly.
	ErrTermNotCommitted = errors.New("no majority has confirmed this leader yet")
	// ErrTransferring means that a leadership transfer is in progress.
	ErrTransferring = errors.New("leadership is being transferred")
	// ErrChangePending means that another membership change is in progress.
	ErrChangePending = errors.New("another membership change is in progress")
	// ErrNotMember means that the server is not a member of the cluster.
	ErrNotMember = errors.New("not a member")
	// ErrMember means that the server to add is already a member.
	ErrMember = errors.New("already a member")
	// ErrIDUsed means that the ID is not higher than every ID used before.
	ErrIDUsed = errors.New("id was already used")
	// ErrBadChange means that a change is invalid, or would leave no voter.
	ErrBadChange = errors.New("invalid membership change")
	// ErrNotCaughtUp means that a learner lags too far to be promoted.
	ErrNotCaughtUp = errors.New("learner has not caught up")
	// ErrNoQuorum means that the leader cannot reach a majority of the remaining voters.
	ErrNoQuorum = errors.New("too few of the remaining voters are reachable")
	// ErrNotVoter means that the target of a leadership transfer is not a voter.
	ErrNotVoter = errors.New("not a voter")
	// ErrBusy means that too many requests of this kind are in flight.
	ErrBusy = errors.New("too many requests in flight")
)
