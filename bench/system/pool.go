package system

import (
	"fmt"

	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// NewClient returns a client of s for a value of the scenario key load.conns.
func NewClient(s System, clk loadgen.Clock, conns string) (Client, error) {
	size, err := connpool.Parse(conns)
	if err != nil {
		return nil, fmt.Errorf("load.conns = %w", err)
	}
	return s.Client(clk, size)
}
