package space

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/scraped"
	"github.com/raftmark/raftmark/bench/system/scrape"
)

// readTimeout bounds one reading.
const readTimeout = 3 * time.Second

// Server is a server whose state may be readable.
type Server struct {
	Address string
	Read    func(ctx context.Context) (Reading, error)
	// Group, if not nil, returns the servers that store the same keys as this one, including itself.
	Group func(ctx context.Context) ([]Server, error)

	Share    float64 // the share of the keys that the server stores; 0 selects all
	InMemory bool    // the buffers of connections count toward the limit
}

// Reading is a server's space in bytes.
type Reading struct {
	Used, Limit float64 // Limit is [NoLimit] if the server reports none
	Of          string  // names the limit, such as "maxmemory"
	Complete    bool    // the server has no other limit

	KeepsVersions bool // an overwrite takes as much of the limit as a new key
	LogsWrites    bool // an overwrite takes as much space as a new key, but outside of the limit

	// Servers with the same Disk share their limit, unless it is "". Node tells them apart, because one server can have
	// several addresses.
	Disk, Node string

	Evicted             int64 // the keys that the server has evicted since its start
	Clients, ClientsMax int64 // the open connections and their limit, which is 0 if it is unknown
}

// NoLimit is the Reading.Limit of a server that reports none.
const NoLimit = math.MaxFloat64

// Lister is a cluster whose servers can report their space.
type Lister interface {
	SpaceServers(ctx context.Context) []Server
}

// FromMetrics returns a member of source that exports the size and the quota of its database. As in etcd, every write
// is assumed to add a version.
func FromMetrics(source *scrape.Source, member int) Server {
	read := func(ctx context.Context) (Reading, error) {
		values, err := source.Scrape(ctx, member)
		quota := values[scraped.DatabaseQuota].Sum
		if err == nil && quota <= 0 {
			err = errors.New("its metrics have no quota")
		}
		return Reading{
			Used:          values[scraped.DatabaseSize].Sum,
			Limit:         quota,
			Of:            "quota",
			Complete:      true,
			KeepsVersions: true,
		}, err
	}
	return Server{Address: source.Addresses[member], Read: read}
}
