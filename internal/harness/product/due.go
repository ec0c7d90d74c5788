package product

import (
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// Lead is how long before its due time a client may get an operation. It covers choosing a node, and rendering and
// encoding a request with cold CPU caches, or else the handoff to a goroutine.
const Lead = 30 * time.Microsecond

// AwaitDue returns when op is due, which is at most [Lead] away. It busy-waits, because no sleep is that precise.
func AwaitDue(op *loadgen.Op, clk loadgen.Clock) {
	for clk.Now() < op.Intended {
		continue
	}
}
