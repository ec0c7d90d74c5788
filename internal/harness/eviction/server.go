package eviction

import (
	"context"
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

// ServersOf returns the Redis-protocol servers of a cluster, if it has the method InfoServers.
func ServersOf(cluster any) []Server {
	if c, ok := cluster.(interface{ InfoServers() []Server }); ok {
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
			return server.Info(ctx, section)
		}
		servers = append(servers, Server{Address: address, Info: info})
	}
	return servers
}

// reading holds the fields of INFO. It is nil if a query failed.
type reading map[string]string

func (r reading) number(field string) int64 {
	n, _ := strconv.ParseInt(r[field], 10, 64) // an absent field counts as 0
	return n
}

func (r reading) policy() string { return r["maxmemory_policy"] }

func (r reading) canEvict() bool {
	return r.number("maxmemory") > 0 && r.policy() != "" && r.policy() != "noeviction"
}

// onlyExpiring reports whether the policy spares keys without an expiry time, such as those of a load.
func (r reading) onlyExpiring() bool { return strings.HasPrefix(r.policy(), "volatile-") }

func (s Server) read(ctx context.Context, sections []string) reading {
	fields := reading{}
	for _, section := range sections {
		text, err := s.Info(ctx, section)
		if err != nil {
			return nil
		}
		for line := range strings.Lines(text) {
			field, value, _ := strings.Cut(strings.TrimSpace(line), ":")
			fields[field] = value
		}
	}
	return fields
}

func readAll(ctx context.Context, servers []Server, sections ...string) []reading {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()

	readings := make([]reading, len(servers))
	var all sync.WaitGroup
	for i, s := range servers {
		all.Go(func() { readings[i] = s.read(ctx, sections) })
	}
	all.Wait()
	return readings
}

// Warnings returns a text for each server: what it would evict and when, or "" if it is not known to evict.
func Warnings(ctx context.Context, servers []Server) []string {
	warnings := make([]string, len(servers))
	for i, r := range readAll(ctx, servers, "memory") {
		if !r.canEvict() {
			continue
		}

		victims := "keys"
		if r.onlyExpiring() {
			victims = "keys with an expiry time"
		}
		free := max(0, r.number("maxmemory")-r.number("used_memory"))
		warnings[i] = fmt.Sprintf("%s has %.1f MiB left below maxmemory: if the load needs more, the server evicts %s, "+
			"including yours (maxmemory-policy %s)", servers[i].Address, float64(free)/(1<<20), victims, r.policy())
	}

	return warnings
}
