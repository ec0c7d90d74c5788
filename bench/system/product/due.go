package product

import (
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// Lead is how long before its due time a client may get an operation. It is enough to render a RESP or HTTP request
// with cold CPU caches. The time that a client needs beyond it counts as latency.
const Lead = 30 * time.Microsecond

// hostClock agrees with the generator's clock to well under a microsecond.
var hostClock = loadgen.NewClock()

// AwaitDue returns when op is due, which is at most [Lead] away. It busy-waits, because no sleep is that precise.
func AwaitDue(op *loadgen.Op) {
	if op.Intended == 0 { // it belongs to no schedule
		return
	}

	for hostClock.Now() < op.Intended {
		continue
	}
}
