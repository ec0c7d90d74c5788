package eviction

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/raftmark/raftmark/loadgen/resp"
)

// queryTimeout bounds the queries of one reading.
const queryTimeout = 3 * time.Second

// Server is a server that may support INFO.
type Server struct {
	Address string
	Info    func(ctx context.Context, section string) (string, error)
}

// Lister is a cluster or a load target with servers that speak the Redis protocol.
type Lister interface {
	InfoServers() []Server
}

// ServersOf returns the servers of a cluster, or nil unless it is a [Lister].
func ServersOf(cluster any) []Server {
	if c, ok := cluster.(Lister); ok {
		return c.InfoServers()
	}
	return nil
}

// At returns the servers at the given addresses. They use the credentials in options, and keep no connection open.
func At(addresses []string, options resp.Options) (servers []Server) {
	options.DialTimeout = queryTimeout
	for _, address := range addresses {
		info := func(ctx context.Context, section string) (string, error) {
			server := resp.NewServer(address, options)
			defer server.Close()

			text, err := server.Info(ctx, section)
			if reply, ok := errors.AsType[resp.ReplyError](err); ok && strings.HasPrefix(string(reply), "NOPERM ") {
				err = fmt.Errorf("%w (allow +info for this user)", err)
			}
			return text, err
		}
		servers = append(servers, Server{Address: address, Info: info})
	}
	return servers
}

// Fields holds the fields of INFO.
type Fields map[string]string

// Number returns a field's value, or 0 if it is absent.
func (r Fields) Number(field string) int64 {
	n, _ := strconv.ParseInt(r[field], 10, 64) // an absent field counts as 0
	return n
}

func (r Fields) policy() string { return r["maxmemory_policy"] }

func (r Fields) canEvict() bool {
	return r.Number("maxmemory") > 0 && r.policy() != "" && r.policy() != "noeviction"
}

// onlyExpiring reports whether the policy spares keys without an expiry time, such as those of a load.
func (r Fields) onlyExpiring() bool { return strings.HasPrefix(r.policy(), "volatile-") }

// Read returns the fields of the given sections of INFO.
func (s Server) Read(ctx context.Context, sections ...string) (Fields, error) {
	fields := Fields{}
	for _, section := range sections {
		text, err := s.Info(ctx, section)
		if err != nil {
			return nil, err
		}
		for line := range strings.Lines(text) {
			field, value, _ := strings.Cut(strings.TrimSpace(line), ":")
			fields[field] = value
		}
	}
	return fields, nil
}

// readAll returns the fields of each server, which are nil if a query failed.
func readAll(ctx context.Context, servers []Server, sections ...string) []Fields {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()

	readings := make([]Fields, len(servers))
	var all sync.WaitGroup
	for i, s := range servers {
		all.Go(func() { readings[i], _ = s.Read(ctx, sections...) })
	}
	all.Wait()
	return readings
}
