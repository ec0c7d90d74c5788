package kv

import (
	"fmt"
	"sync/atomic"

	"github.com/raftmark/raftmark/raft"
)

// logGate delays persisting the state machine until the Raft log is durable up to the applied index being persisted;
// see replica.WriteBackMachine. The zero value never waits.
type logGate struct {
	await atomic.Pointer[func(raft.Index) error]
}

func (g *logGate) wait(index raft.Index) error {
	if await := g.await.Load(); await != nil {
		if err := (*await)(index); err != nil {
			return fmt.Errorf("wait until the log is durable up to %d: %w", index, err)
		}
	}
	return nil
}
