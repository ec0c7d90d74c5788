package resp

import (
	"context"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/internal/slot"
)

// SlotShares asks the node at addr for the masters and replicas of its cluster, and returns the share of the slots that
// each one stores.
func SlotShares(ctx context.Context, addr string, opts Options) (map[string]float64, error) {
	server := NewServer(addr, opts)
	server.replyBytesMax = slotsBytesMax
	defer server.Close()

	reply, err := server.ask(ctx, true, redcon.AppendBulkString(appendCommand(nil, "CLUSTER", 1), "SLOTS"))
	if err != nil {
		return nil, err
	}
	ranges, err := parseSlots(reply, addr)
	if err != nil {
		return nil, err
	}

	shares := map[string]float64{}
	for _, r := range ranges {
		for _, node := range r.nodes {
			shares[node] += float64(r.to-r.from+1) / slot.Count
		}
	}
	return shares, nil
}
