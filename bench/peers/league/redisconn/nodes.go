package redisconn

import (
	"context"
	"errors"
	"strings"
	"sync"

	"github.com/redis/go-redis/v9"

	"github.com/raftmark/raftmark/bench/system/product"
)

// Nodes queries the state of a cluster's nodes over persistent connections.
type Nodes struct {
	mu      sync.Mutex
	clients map[int]*redis.Client // by port
}

// NewNodes returns a Nodes that connects on demand.
func NewNodes() *Nodes { return &Nodes{clients: map[int]*redis.Client{}} }

// At returns the client for a node.
func (a *Nodes) At(n product.Node) *redis.Client {
	a.mu.Lock()
	defer a.mu.Unlock()
	port := n.Ports[0]
	if a.clients[port] == nil {
		a.clients[port] = newClient(n)
	}
	return a.clients[port]
}

// Close closes the connections.
func (a *Nodes) Close() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	var errs []error
	for _, client := range a.clients {
		errs = append(errs, client.Close())
	}
	return errors.Join(errs...)
}

// Info returns the given sections of a node's INFO.
func (a *Nodes) Info(ctx context.Context, n product.Node, sections ...string) (Info, error) {
	text, err := a.At(n).Info(ctx, sections...).Result()
	return ParseInfo(text), err
}

// Info holds the fields of INFO or CLUSTER INFO.
type Info map[string]string

// ParseInfo reads lines of the form name:value.
func ParseInfo(text string) Info {
	info := Info{}
	for line := range strings.Lines(text) {
		if name, value, ok := strings.Cut(strings.TrimSpace(line), ":"); ok {
			info[name] = value
		}
	}
	return info
}

// State returns a Redis server's replication role. A primary without replicas does not count as the leader: either it
// is stale or it accepts no writes.
func (i Info) State() product.State {
	return product.State{
		Leads:   i["role"] == "master" && i.replicas() > 0,
		Follows: i["role"] == "slave" && i["master_link_status"] == "up",
	}
}

// replicas returns the number of online replicas. Each has a line such as slave0:ip=…,port=…,state=online,….
func (i Info) replicas() (online int) {
	for name, value := range i {
		if strings.HasPrefix(name, "slave") && strings.Contains(value, ",state=online,") {
			online++
		}
	}
	return online
}
