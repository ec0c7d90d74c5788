package space

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/scraped"
	"github.com/raftmark/raftmark/bench/system/eviction"
	"github.com/raftmark/raftmark/bench/system/scrape"
	"github.com/raftmark/raftmark/loadgen/resp"
)

// readTimeout bounds one reading.
const readTimeout = 3 * time.Second

// Server is a server whose space may be readable.
type Server struct {
	Address string
	// Read returns an error that wraps [ErrNoLimit] if the server has no way to report its space.
	Read func(ctx context.Context) (Reading, error)

	Share         float64 // the share of the keys that the server stores; 0 selects all
	KeepsVersions bool    // an overwrite takes as much space as a new key
	InMemory      bool    // the buffers of connections count toward the limit
}

// Reading is a server's space in bytes.
type Reading struct {
	Used, Limit float64
	Of          string // names the limit, such as "maxmemory"

	Evicted             int64 // the keys that the server has evicted since its start
	Clients, ClientsMax int64 // the open connections and their limit, which is 0 if it is unknown
}

// ErrNoLimit means that a server has no way to report its space. Unlike other errors of a reading, it does not refuse
// the loads.
var ErrNoLimit = errors.New("it reports no limit")

// Lister is a cluster or a load target whose servers can report their space.
type Lister interface {
	SpaceServers() []Server
}

// ServersOf returns the servers of a cluster, or nil unless it is a [Lister].
func ServersOf(cluster any) []Server {
	if c, ok := cluster.(Lister); ok {
		return c.SpaceServers()
	}
	return nil
}

// FromCluster returns the masters and replicas of the Redis Cluster that has a node at address, or nil if there is no
// such cluster.
func FromCluster(ctx context.Context, address string, options resp.Options) []Server {
	options.DialTimeout = readTimeout
	shares := resp.SlotShares(ctx, address, options)

	servers := FromInfo(eviction.At(slices.Sorted(maps.Keys(shares)), options))
	for i := range servers {
		servers[i].Share = shares[servers[i].Address]
	}
	return servers
}

// FromInfo returns servers that report their space in INFO.
func FromInfo(all []eviction.Server) (servers []Server) {
	for _, s := range all {
		read := func(ctx context.Context) (Reading, error) {
			r, err := readInfo(ctx, s)
			if errors.Is(err, eviction.ErrNoInfo) {
				err = fmt.Errorf("%w: %w", ErrNoLimit, err)
			}
			return r, err
		}
		servers = append(servers, Server{Address: s.Address, Read: read, InMemory: true})
	}
	return servers
}

func readInfo(ctx context.Context, s eviction.Server) (Reading, error) {
	memory, err := s.Read(ctx, "memory")
	if err != nil {
		return Reading{}, err
	}

	var r Reading
	used := memory.Number("used_memory")
	switch {
	case memory.Number("maxmemory") > 0:
		r.Used = float64(used - memory.Number("mem_not_counted_for_evict"))
		r.Limit = float64(memory.Number("maxmemory"))
		r.Of = "maxmemory"
	case memory.Number("total_system_memory") > 0:
		r.Used = float64(max(used, memory.Number("used_memory_rss")))
		r.Limit = float64(memory.Number("total_system_memory"))
		r.Of = "host memory"
	default:
		return readDisk(ctx, s)
	}

	counts, err := s.Read(ctx, "stats", "clients")
	if errors.Is(err, eviction.ErrNoInfo) { // the server lacks a section, but its limit applies
		return r, nil
	}
	r.Evicted = counts.Number("evicted_keys")
	r.Clients = counts.Number("connected_clients")
	r.ClientsMax = counts.Number("maxclients")
	return r, err
}

// readDisk reads a raftmark node, which rejects writes if only its disk reserve is free.
func readDisk(ctx context.Context, s eviction.Server) (Reading, error) {
	disk, err := s.Read(ctx, "disk")
	if err != nil {
		return Reading{}, err
	}

	total := disk.Number("disk_total_bytes")
	if total == 0 {
		return Reading{}, ErrNoLimit
	}
	return Reading{
		Used:  float64(total - disk.Number("disk_free_bytes")),
		Limit: float64(total - disk.Number("disk_reserve_bytes")),
		Of:    "disk",
	}, nil
}

// FromMetrics returns servers that export the size and the quota of their database. As in etcd, every write is assumed
// to add a version.
func FromMetrics(source *scrape.Source) (servers []Server) {
	for i, address := range source.Addresses {
		read := func(ctx context.Context) (Reading, error) {
			values, err := source.Scrape(ctx, i)
			quota := values[scraped.DatabaseQuota].Sum
			if err == nil && quota <= 0 {
				err = ErrNoLimit
			}
			return Reading{Used: values[scraped.DatabaseSize].Sum, Limit: quota, Of: "quota"}, err
		}
		servers = append(servers, Server{Address: address, Read: read, KeepsVersions: true})
	}
	return servers
}
