package kv

import "github.com/raftmark/raftmark/raft/replica"

// The replica finds this ability by a type assertion. Package server checks those of the exported types.
var _, _ replica.StreamableView = (*pebbleView)(nil), (*memView)(nil)
