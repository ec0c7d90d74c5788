package system

import (
	"fmt"

	"github.com/raftmark/raftmark/internal/connpool"
	"github.com/raftmark/raftmark/loadgen"
)

// Pooler is a [System] whose number of client connections can be set.
type Pooler interface {
	// PooledClient is like System.Client. The zero size selects the default.
	PooledClient(clk loadgen.Clock, size connpool.Size) (Client, error)
}

// NewClient returns a client of s for a value of the scenario key load.conns.
func NewClient(s System, clk loadgen.Clock, conns string) (Client, error) {
	size, err := connpool.Parse(conns)
	if err != nil {
		return nil, fmt.Errorf("load.conns = %w", err)
	}
	if size == (connpool.Size{}) {
		return s.Client(clk)
	}

	pooler, ok := s.(Pooler)
	if !ok {
		return nil, fmt.Errorf("load.conns = %s: the system's client manages its own connections", conns)
	}
	return pooler.PooledClient(clk, size)
}
