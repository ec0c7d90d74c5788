package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport/identity"
)

// TestManualProceduresOnASecureCluster runs the commands of the manual, with TLS and secrets on all ports. After each
// procedure, an application that knows the nodes only by their host names writes a key and reads all earlier ones.
func TestManualProceduresOnASecureCluster(t *testing.T) {
	need.FullSuite(t)
	c := newSecureCluster(t)

	c.run("certs --host db{id}.test")
	c.giveCAToClients()
	c.members = []raft.NodeID{1, 2, 3}
	for _, id := range c.members {
		c.start(id, "data", c.peerFlags(c.members...))
	}

	c.wantService("start", 1)

	c.join(4)
	c.ctl("members add 4" + c.addressFlags(4))
	c.members = []raft.NodeID{1, 2, 3, 4}
	c.wantService("add", 4)

	c.stop[2]()
	c.members = []raft.NodeID{1, 3, 4}
	c.ctl("members priority 2 7")
	c.join(5)
	c.ctl("members replace 2 5" + c.addressFlags(5))
	c.members = []raft.NodeID{1, 3, 4, 5}
	wantRun(t, 0, `"priority": 7`, strings.Fields("ctl members --json"+c.adminFlags("client-token"))...)
	c.ctl("members priority 5 0") // the later steps place the leader themselves
	c.wantService("replace", 5)

	c.ctl("members remove 1")
	c.stop[1]()
	c.members = []raft.NodeID{3, 4, 5}
	c.run("certs revoke 1 2")
	c.giveFilesToNodes()
	c.wantService("remove", 3)

	c.run("certs renew")
	c.giveFilesToNodes()
	c.wantService("renew", 4)

	c.rotateCA()
	c.rotateSecrets()

	c.ctl("backup all.backup")
	for _, id := range c.members {
		c.stop[id]()
	}

	peers := c.peerFlags(c.members...)
	for _, id := range c.members {
		c.run(fmt.Sprintf("restore all.backup --token first --id %[1]d --data-dir restored-%[1]d%s", id, peers))
		c.start(id, "restored", peers)
	}
	c.wantService("restore", 5)
}

func (c *secureCluster) rotateCA() {
	const distribute = "all TLS clients"
	wantRun(c.t, 0, distribute, "certs", "rotate", "--help")
	wantRun(c.t, 0, distribute, "certs", "rotate")
	c.giveFilesToNodes()
	c.wantService("new CA", 3)

	earlierCA := c.clientTLS()
	c.giveCAToClients()
	c.run("certs renew")
	c.giveFilesToNodes()
	c.wantService("certificates from the new CA", 4)

	if conn, err := tls.Dial("tcp", c.peers[4].Client, earlierCA); err == nil {
		_ = conn.Close()
		c.t.Error("a client with only the earlier CA connects, so the rotation has not replaced the certificate")
	}

	c.run("certs rotate --finish")
	c.giveFilesToNodes()
	c.giveCAToClients()
	c.wantService("old CA dropped", 5)
}

func (c *secureCluster) rotateSecrets() {
	c.writeSecrets("", "first", "second")
	c.writeSecrets("client-", "second")
	c.wantService("second secrets", 3)

	c.writeSecrets("", "second")
	c.writeSecrets("old-", "first")
	poll.Until(c.t, "the old token is refused", func() bool {
		_, stdout, _ := runInProcess(c.t.Context(), strings.Fields("ctl status"+c.adminFlags("old-token"))...)
		return strings.Count(stdout, "unauthorized") == len(c.members)
	})
	c.wantService("first secrets removed", 4)
}

// secureCluster runs nodes in this process. Nodes and clients have their own copies of the files, as on several hosts.
type secureCluster struct {
	t           *testing.T
	peers       map[raft.NodeID]server.Peer
	members     []raft.NodeID
	stop        map[raft.NodeID]func()
	written     []string
	application *redis.ClusterClient // stays open through all procedures
}

func newSecureCluster(t *testing.T) *secureCluster {
	t.Helper()
	t.Chdir(t.TempDir())

	c := &secureCluster{t: t, peers: freeNodeAddresses(t, 5), stop: map[raft.NodeID]func(){}}
	for id, p := range c.peers {
		named := strings.NewReplacer("127.0.0.1", fmt.Sprintf("db%d.test", id)).Replace
		c.peers[id] = server.Peer{Peer: named(p.Peer), Client: named(p.Client), Admin: named(p.Admin)}
	}

	c.writeSecrets("", "first")
	c.writeSecrets("client-", "first")
	c.application = newApplication(c.peers[1].Client, c.peers[3].Client)
	t.Cleanup(func() { _ = c.application.Close() })
	return c
}

// newApplication returns a client that reads its copies of the CA certificate and the password for each connection.
func newApplication(addresses ...string) *redis.ClusterClient {
	return redis.NewClusterClient(&redis.ClusterOptions{
		Addrs: addresses,
		Dialer: func(ctx context.Context, network, address string) (net.Conn, error) {
			config, err := access.ClientTLS("client-ca.crt")
			if err != nil {
				return nil, err
			}
			return (&tls.Dialer{Config: config}).DialContext(ctx, network, address)
		},
		CredentialsProviderContext: func(context.Context) (user, password string, err error) {
			password, err = access.Source{File: "client-password"}.First()
			return "", password, err
		},
	})
}

func (c *secureCluster) writeFile(name, text string) {
	c.t.Helper()
	if err := os.WriteFile(name+".new", []byte(text), 0o600); err != nil {
		c.t.Fatal(err)
	}
	if err := os.Rename(name+".new", name); err != nil {
		c.t.Fatal(err)
	}
}

func (c *secureCluster) writeSecrets(prefix string, generations ...string) {
	for _, kind := range []string{"password", "token"} {
		text := "# managed by a tool\n"
		for _, generation := range generations {
			text += generation + "-generation-" + kind + "\n"
		}
		c.writeFile(prefix+kind, text)
	}
}

func (c *secureCluster) giveCAToClients() {
	c.writeFile("client-ca.crt", string(readFile(c.t, "raftmark-tls/ca.crt")))
}

func (c *secureCluster) clientTLS() *tls.Config {
	config, err := access.ClientTLS("client-ca.crt")
	if err != nil {
		c.t.Fatal(err)
	}
	return config
}

// giveFilesToNodes exports each member's files, and waits until the member uses them.
func (c *secureCluster) giveFilesToNodes() {
	c.t.Helper()
	for _, id := range c.members {
		c.run(fmt.Sprintf("certs export %[1]d tls-%[1]d", id))
	}

	token, err := access.Source{File: "client-token"}.First()
	if err != nil {
		c.t.Fatal(err)
	}

	for _, id := range c.members {
		files, err := identity.LoadFiles(identity.FilesIn(fmt.Sprint("tls-", id), id))
		if err != nil {
			c.t.Fatal(err)
		}

		want := files.Status()
		poll.Until(c.t, fmt.Sprintf("node %d has reloaded its certificates", id), func() bool {
			time.Sleep(procedurePoll)
			credentials := access.Credentials{TLS: c.clientTLS(), Secret: token}
			got := askAll(c.t.Context(), []string{c.peers[id].Admin}, credentials, time.Minute)[0].status.Identity
			return got != nil && got.Serial == want.Serial && got.Revoked == want.Revoked &&
				slices.Equal(got.Authorities, want.Authorities)
		})
	}
}

// procedurePoll keeps the TLS handshakes of a polling loop from using a whole CPU.
const procedurePoll = 50 * time.Millisecond

func (c *secureCluster) run(command string) {
	c.t.Helper()
	wantRun(c.t, 0, "", strings.Fields(command)...)
}

func (c *secureCluster) ctl(command string) {
	c.t.Helper()
	c.run("ctl " + command + " --timeout 1m" + c.adminFlags("client-token"))
}

func (c *secureCluster) adminFlags(tokenFile string) string {
	flags := " --cacert client-ca.crt --admin-token-file " + tokenFile
	for _, id := range c.members {
		flags += " --admin https://" + c.peers[id].Admin
	}
	return flags
}

func (c *secureCluster) peerFlags(ids ...raft.NodeID) (flags string) {
	for _, id := range ids {
		p := c.peers[id]
		flags += fmt.Sprintf(" --peer %d=%s/%s/%s", id, p.Peer, p.Client, p.Admin)
	}
	return flags
}

func (c *secureCluster) addressFlags(id raft.NodeID) string {
	p := c.peers[id]
	return fmt.Sprintf(" --peer %s --client %s --node-admin %s", p.Peer, p.Client, p.Admin)
}

func (c *secureCluster) join(id raft.NodeID) {
	c.run(fmt.Sprint("certs issue ", id))
	c.start(id, "data", " --join"+c.peerFlags(id))
}

func (c *secureCluster) start(id raft.NodeID, dataPrefix, flags string) {
	c.run(fmt.Sprintf("certs export %[1]d tls-%[1]d", id))
	command := fmt.Sprintf("node --id %[1]d --data-dir %[2]s-%[1]d --transport tls --tls-dir tls-%[1]d", id, dataPrefix) +
		" --client-tls --password-file password --admin-tls --admin-token-file token" +
		" --election-min 2s --set wal_prime_bytes=-1 --set client.request_timeout=1m" + flags

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		code, _, log := runInProcess(ctx, strings.Fields(command)...)
		if code != 0 {
			c.t.Errorf("node %d: exit code %d", id, code)
		}
		if c.t.Failed() {
			c.t.Logf("log of node %d:\n%s", id, log)
		}
	})

	c.stop[id] = func() {
		cancel()
		running.Wait()
	}
	c.t.Cleanup(c.stop[id])
}

// wantService moves the leadership, so that the given node's certificate and secrets are verified. It then uses the
// cluster through the running application, and through a new one that learns the leader's host name from a follower.
func (c *secureCluster) wantService(step string, leader raft.NodeID) {
	c.t.Helper()
	c.t.Log("checking:", step)
	transfer := fmt.Sprint("ctl transfer ", leader, c.adminFlags("client-token"))
	poll.Until(c.t, step+": the leadership has moved", func() bool {
		time.Sleep(procedurePoll)
		code, _, _ := runInProcess(c.t.Context(), strings.Fields(transfer)...)
		return code == 0
	})

	follower := c.members[slices.IndexFunc(c.members, func(id raft.NodeID) bool { return id != leader })]
	started := newApplication(c.peers[follower].Client)
	defer func() { _ = started.Close() }()

	for name, client := range map[string]*redis.ClusterClient{"running": c.application, "new": started} {
		key := step + ", " + name
		c.written = append(c.written, key)
		isMissing := func(key string) bool { return client.Get(c.t.Context(), key).Val() != key }

		poll.Until(c.t, key+" application: it writes a key and reads all keys", func() bool {
			time.Sleep(procedurePoll)
			client.ReloadState(c.t.Context())
			return client.Set(c.t.Context(), key, key, 0).Err() == nil && !slices.ContainsFunc(c.written, isMissing)
		})
	}
}
