package etcd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/peers/local"
	"github.com/raftmark/raftmark/internal/loopback"
)

const (
	connections   = 16 // client connections per node
	snapshotCount = 100_000
	quietMax      = 200 * time.Millisecond // interval between writes while a node starts
	quotaBytes    = 8 << 30
	keyBytes      = 24
	dialWait      = 5 * time.Second
)

// Candidate returns the benchmark adapter for embedded etcd.
func Candidate() bench.Candidate {
	return bench.Candidate{
		Name: "etcd",
		Settings: map[string]string{
			"library": "go.etcd.io/etcd/server/v3 v3.7.3 embedded, client/v3 v3.7.3 puts at the leader",
			"log":     "its WAL and its bbolt backend, with fsync",
			"network": "16 gRPC connections of clients, rafthttp between nodes, loopback TCP without TLS",
			"limits":  "SnapshotCount 100000, QuotaBackendBytes 8 GiB, no auto-compaction",
			"options": "pre-vote; heartbeat min(heartbeat, election.min / 5); election timeout in [election.min, 2 election.min)",
		},
		Start: start,
	}
}

// member is one server and its clients.
type member struct {
	server  *embed.Etcd
	clients []*clientv3.Client
	next    atomic.Uint64
}

func (m *member) client() *clientv3.Client { return m.clients[m.next.Add(1)%uint64(len(m.clients))] }

// Leads implements local.Node.
func (m *member) Leads() bool { return m.server.Server.Leader() == m.server.Server.MemberID() }

// Propose implements local.Node.
func (m *member) Propose(ctx context.Context, data []byte) error {
	_, err := m.client().Put(ctx, key(data), string(data))
	return err
}

// Applied implements local.Node.
func (m *member) Applied() uint64 { return m.server.Server.AppliedIndex() }

// Holds implements local.Node with a serializable (local) read.
func (m *member) Holds(ctx context.Context, data []byte) (bool, error) {
	answer, err := m.client().Get(ctx, key(data), clientv3.WithSerializable())
	if err != nil {
		return false, err
	}
	return len(answer.Kvs) == 1 && bytes.Equal(answer.Kvs[0].Value, data), nil
}

// Kill implements local.Node.
func (m *member) Kill() error {
	m.server.Server.HardStop() // Close alone would transfer leadership
	m.server.Close()
	var errs []error
	for _, client := range m.clients {
		errs = append(errs, client.Close())
	}
	return errors.Join(errs...)
}

// key returns a command's key, which is the prefix that identifies its proposer.
func key(data []byte) string { return string(data[:min(keyBytes, len(data))]) }

// Cluster is a cluster of servers in this process.
type Cluster struct {
	*local.Cluster
	options        bench.SystemOptions
	peers, clients []string // addresses, indexed by node ID - 1
}

func start(ctx context.Context, o bench.SystemOptions) (bench.System, error) {
	ports := new(loopback.Ports)
	addresses, err := ports.Addresses(2 * o.Nodes)
	if err != nil {
		return nil, err
	}
	c := &Cluster{options: o, peers: addresses[:o.Nodes], clients: addresses[o.Nodes:]}
	c.Cluster = local.NewCluster(o.Nodes, c.open)
	c.Ports = ports
	return c, c.Start(ctx)
}

func (c *Cluster) config(id uint64) *embed.Config {
	at := func(address string) []url.URL { return []url.URL{{Scheme: "http", Host: address}} }
	var cluster []string
	for i, address := range c.peers {
		cluster = append(cluster, fmt.Sprintf("node-%d=http://%s", i+1, address))
	}
	config := embed.NewConfig()
	config.Name = fmt.Sprintf("node-%d", id)
	config.Dir = local.Dir(c.options.Dir, id)
	config.ListenPeerUrls, config.AdvertisePeerUrls = at(c.peers[id-1]), at(c.peers[id-1])
	config.ListenClientUrls, config.AdvertiseClientUrls = at(c.clients[id-1]), at(c.clients[id-1])
	config.InitialCluster = strings.Join(cluster, ",")
	config.TickMs = uint(min(c.options.Heartbeat, c.options.ElectionMin/5) / time.Millisecond) // etcd requires 5 ticks
	config.ElectionMs = uint(c.options.ElectionMin / time.Millisecond)
	config.SnapshotCount = snapshotCount
	config.QuotaBackendBytes = quotaBytes
	config.GRPCAdditionalServerOptions = []grpc.ServerOption{grpc.ChainUnaryInterceptor(answerPanics)}
	config.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
	return config
}

// answerPanics converts a handler's panic to an error. After HardStop, a server briefly accepts requests although its
// database is closed. A killed process would have broken the connection instead.
func answerPanics(
	ctx context.Context, request any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler,
) (answer any, err error) {
	defer func() {
		if why := recover(); why != nil {
			err = status.Errorf(codes.Unknown, "the server was stopped: %v", why)
		}
	}()
	return handle(ctx, request)
}

// Endpoints returns the client address of each node.
func (c *Cluster) Endpoints() []string { return slices.Clone(c.clients) }

// open starts a server and waits until it accepts clients. The server must first commit its addresses to the log. If it
// became the leader before that, requests to it would block, for 5 s if that proposal was lost.
func (c *Cluster) open(ctx context.Context, id uint64) (local.Node, error) {
	server, err := embed.StartEtcd(c.config(id))
	if err != nil {
		return nil, err
	}
	m := &member{server: server}
	if err := c.awaitReady(ctx, server); err != nil {
		return nil, errors.Join(fmt.Errorf("wait for the server to accept clients: %w", err), m.Kill())
	}
	for range connections {
		client, err := clientv3.New(clientv3.Config{
			Endpoints: []string{"http://" + c.clients[id-1]}, DialTimeout: dialWait, Logger: zap.NewNop(),
		})
		if err != nil {
			return nil, errors.Join(fmt.Errorf("create a client: %w", err), m.Kill())
		}
		m.clients = append(m.clients, client)
	}
	return m, nil
}

// awaitReady waits until a server accepts clients. While waiting, it sends writes to the leader to work around a bug in
// etcd v3.7.3, where applySnapshot does not update the applied index. After restoring a snapshot of more than 5000
// entries, a server rejects all writes, including its own, until it applies a later entry. An idle cluster would never
// produce that entry.
func (c *Cluster) awaitReady(ctx context.Context, server *embed.Etcd) error {
	quiet := time.NewTicker(quietMax)
	defer quiet.Stop()
	for {
		select {
		case <-server.Server.ReadyNotify():
			return nil
		case err := <-server.Err():
			return err
		case <-ctx.Done():
			return ctx.Err()
		case <-quiet.C:
			c.write(ctx)
		}
	}
}

// write tries to commit an entry within quietMax.
func (c *Cluster) write(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, quietMax)
	defer cancel()
	_ = c.Propose(ctx, []byte("quiet")) // retried on the next tick
}
