package space

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/raftmark/raftmark/internal/analysis/scraped"
	"github.com/raftmark/raftmark/internal/harness/eviction"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/harness/scrape"
	"github.com/raftmark/raftmark/loadgen/resp"
)

// readTimeout bounds one reading.
const readTimeout = 3 * time.Second

// Server is a server whose space may be readable.
type Server struct {
	Address string
	// Read returns a [product.Fatal] error if the server does not report its space. It is then not asked again.
	Read func(ctx context.Context) (Reading, error)

	Share         float64 // the share of the keys that the server stores; 0 selects all
	KeepsVersions bool    // an overwrite takes as much space as a new key
	InMemory      bool    // the buffers of connections count toward the limit
}

// Reading is a server's space in bytes.
type Reading struct {
	Used, Limit float64
	Of          string // names the limit, such as "maxmemory"
}

var errNoLimit = product.Fatal(errors.New("it reports no limit"))

// ServersOf returns the servers of a cluster, if it has the method SpaceServers.
func ServersOf(cluster any) []Server {
	if c, ok := cluster.(interface{ SpaceServers() []Server }); ok {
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
			if errors.As(err, new(resp.ReplyError)) {
				err = product.Fatal(err)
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

	used := memory.Number("used_memory")
	if limit := memory.Number("maxmemory"); limit > 0 {
		return Reading{float64(used - memory.Number("mem_not_counted_for_evict")), float64(limit), "maxmemory"}, nil
	}
	if limit := memory.Number("total_system_memory"); limit > 0 {
		return Reading{float64(max(used, memory.Number("used_memory_rss"))), float64(limit), "host memory"}, nil
	}

	// A raftmark node rejects writes if only its disk reserve is free.
	disk, err := s.Read(ctx, "disk")
	if err != nil {
		return Reading{}, err
	}
	total := disk.Number("disk_total_bytes")
	if total == 0 {
		return Reading{}, errNoLimit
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
				err = errNoLimit
			}
			return Reading{values[scraped.DatabaseSize].Sum, quota, "quota"}, err
		}
		servers = append(servers, Server{Address: address, Read: read, KeepsVersions: true})
	}
	return servers
}
