package space

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/system/eviction"
	"github.com/raftmark/raftmark/loadgen/resp"
)

// FromAddresses returns the Redis-protocol servers at the given addresses. If the first one belongs to a Redis Cluster,
// it returns that cluster's masters and replicas instead, because the clients follow redirects to them.
func FromAddresses(ctx context.Context, addresses []string, options resp.Options) (servers []Server) {
	options.DialTimeout = readTimeout
	shares, _ := resp.SlotShares(ctx, addresses[0], options) // most servers do not belong to a cluster
	sharded := slices.ContainsFunc(slices.Collect(maps.Values(shares)), func(share float64) bool { return share < 1 })
	if sharded {
		addresses = slices.Sorted(maps.Keys(shares))
	}

	for _, address := range addresses {
		server := FromInfo(address, options)
		server.Share = shares[address]
		servers = append(servers, server)
	}
	return servers
}

// FromInfo returns a server that reports its state in INFO.
func FromInfo(address string, options resp.Options) Server {
	options.DialTimeout = readTimeout
	server := eviction.At([]string{address}, options)[0]

	read := func(ctx context.Context) (Reading, error) {
		info, err := server.Read(ctx, "default")
		if err != nil {
			return Reading{}, fmt.Errorf("INFO: %w", err)
		}
		return readingOf(info), nil
	}

	group := func(ctx context.Context) (group []Server, err error) {
		addresses, err := groupOf(ctx, server, options)
		for _, address := range addresses {
			group = append(group, FromInfo(address, options))
		}
		return group, err
	}
	return Server{Address: address, Read: read, Group: group, InMemory: true}
}

// isNode reports whether INFO is that of a raftmark node.
func isNode(info eviction.Fields) bool { return info.Number("disk_total_bytes") > 0 }

func readingOf(info eviction.Fields) Reading {
	if isNode(info) {
		return readingOfNode(info)
	}

	r := Reading{
		Limit:      NoLimit,
		LogsWrites: info.Number("aof_enabled") > 0,
		Evicted:    info.Number("evicted_keys"),
		Clients:    info.Number("connected_clients"),
		ClientsMax: info.Number("maxclients"),
	}

	used := info.Number("used_memory")
	switch {
	case info.Number("maxmemory") > 0:
		r.Used = float64(used - info.Number("mem_not_counted_for_evict"))
		r.Limit = float64(info.Number("maxmemory"))
		r.Of = "maxmemory"
	case info.Number("total_system_memory") > 0:
		r.Used = float64(max(used, info.Number("used_memory_rss")))
		r.Limit = float64(info.Number("total_system_memory"))
		r.Of = "host memory"
	}
	return r
}

// readingOfNode reads a raftmark node, which rejects writes if only its disk reserve is free.
//
// Note: a device number does not identify the disk, because each container's overlay and each subvolume has its own.
func readingOfNode(info eviction.Fields) Reading {
	total := info.Number("disk_total_bytes")
	onlyOnDisk := info["machine"] == "pebble" && info["log_storage"] != "mem" // a node does not report its memory
	return Reading{
		Used:     float64(total - info.Number("disk_free_bytes")),
		Limit:    float64(total - info.Number("disk_reserve_bytes")),
		Of:       "disk",
		Complete: onlyOnDisk,
		Disk:     fmt.Sprint(info["host_id"], " ", total),
		Node:     info["cluster"] + " " + info["node"],
	}
}

// groupOf returns the addresses of a server and of its replicas.
func groupOf(ctx context.Context, server eviction.Server, options resp.Options) ([]string, error) {
	info, err := server.Read(ctx, "default")
	if err != nil {
		return nil, err
	}

	if isNode(info) {
		shares, err := resp.SlotShares(ctx, server.Address, options)
		return slices.Sorted(maps.Keys(shares)), err
	}

	addresses := []string{server.Address}
	for i := 0; info[fmt.Sprint("slave", i)] != ""; i++ { // slave0:ip=10.0.0.2,port=6379,state=online,...
		replica := map[string]string{}
		for pair := range strings.SplitSeq(info[fmt.Sprint("slave", i)], ",") {
			name, value, _ := strings.Cut(pair, "=")
			replica[name] = value
		}
		addresses = append(addresses, net.JoinHostPort(replica["ip"], replica["port"]))
	}
	return addresses, nil
}
