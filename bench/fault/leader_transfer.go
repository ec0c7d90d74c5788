package fault

import (
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/result"
)

// handOverWithin is the timeout for a leadership transfer.
const handOverWithin = 15 * time.Second

// leaderTransfer asks the leader to transfer leadership to the best candidate. No process exits.
//
// The fault takes effect when the transfer is requested, because the leader then stops accepting commands. The request
// returns once another node is the leader.
type leaderTransfer struct {
	victim
	to uint64
}

func (f *leaderTransfer) Inject(ctx context.Context, c Cluster) (Injection, error) {
	ctx, cancel := context.WithTimeout(ctx, handOverWithin)
	defer cancel()
	commanded := c.Now()
	to, err := c.TransferLeadership(ctx, f.node)
	if err != nil {
		return Injection{}, err
	}
	f.to = to
	return Injection{
		Node:      f.node,
		Commanded: commanded,
		Effective: commanded,
		Steps:     []Step{{At: commanded, Node: f.node, Kind: result.EventOrderTransfer}},
	}, nil
}

// Check verifies that the reported new leader is a different node.
func (f *leaderTransfer) Check(context.Context, Cluster) error {
	if f.to == 0 || f.to == f.node {
		return fmt.Errorf("node %d did not transfer leadership: the reported leader is node %d", f.node, f.to)
	}
	return nil
}

func (*leaderTransfer) Heal(context.Context, Cluster) error { return nil }
