package machine

import "github.com/raftmark/raftmark/raft/replica"

// The replica finds this ability by a type assertion.
var _ replica.StreamableView = (*view)(nil)
