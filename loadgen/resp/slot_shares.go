package resp

import (
	"context"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/internal/slot"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
)

// SlotShares asks the node at addr for the masters and replicas of its Redis Cluster, and returns the share of the
// slots that each one stores. It returns nil unless the node replies that the keys are sharded.
func SlotShares(ctx context.Context, addr string, opts Options) map[string]float64 {
	opts = opts.WithDefaults()
	sock, err := opts.dial(ctx, new(firstcontact.Gate), addr, opts.DialTimeout)
	if err != nil {
		return nil
	}
	defer sock.Close()
	if opts.login(sock, opts.DialTimeout) != nil {
		return nil
	}

	request := redcon.AppendBulkString(appendCommand(nil, "CLUSTER", 1), "SLOTS")
	reply, err := ask(sock, request, slotsBytesMax, opts.DialTimeout)
	if err != nil || reply.Type != redcon.Array {
		return nil
	}
	ranges, err := parseSlots(reply, addr)
	if err != nil || len(mastersOf(ranges)) < 2 {
		return nil
	}

	shares := map[string]float64{}
	for _, r := range ranges {
		for _, node := range r.nodes {
			shares[node] += float64(r.to-r.from+1) / slot.Count
		}
	}
	return shares
}
