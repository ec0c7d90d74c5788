package cluster

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/internal/loopback"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/loadgen/resp"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/adminhttp"
	"github.com/raftmark/raftmark/transport/identity"
)

// localMachines runs the nodes of remote hosts on this one.
type localMachines struct {
	dir   string
	ports loopback.Ports
}

func (m *localMachines) Addresses(raft.NodeID) (server.Peer, error) {
	free, err := m.ports.Addresses(3)
	if err != nil {
		return server.Peer{}, err
	}
	return server.Peer{Peer: free[0], Client: free[1], Admin: free[2]}, nil
}

func (m *localMachines) Start(_ raft.NodeID, cmd *exec.Cmd) error           { return cmd.Start() }
func (m *localMachines) ListenAddress(_ raft.NodeID, address string) string { return address }

func (m *localMachines) Folder(id raft.NodeID) string                    { return filepath.Join(m.dir, fmt.Sprint(id)) }
func (m *localMachines) Read(_ raft.NodeID, name string) ([]byte, error) { return os.ReadFile(name) }

func (m *localMachines) Clock(raft.NodeID) func(time.Duration) (_, _ time.Duration) { return nil }

func (m *localMachines) DialAdmin(ctx context.Context, network, address string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, network, address)
}

func (m *localMachines) Write(_ raft.NodeID, name string, data []byte) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return err
	}
	return os.WriteFile(name, data, 0o600)
}

func (m *localMachines) Run(_ raft.NodeID, s child.Spec) (child.Running, error) {
	return child.Start(s, (*exec.Cmd).Start)
}

func TestRemoteNodesGetRandomSecrets(t *testing.T) {
	need.Cluster(t)
	previous := ""
	for _, useTLS := range []bool{false, true} {
		hosts := &localMachines{dir: t.TempDir()}
		t.Cleanup(func() { _ = hosts.ports.Close() })
		settings := server.Config{LogStorage: server.StorageMem, ClientTLS: useTLS}
		c, err := Start(t.Context(), Options{Nodes: 1, Dir: t.TempDir(), Network: hosts, Config: settings})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })

		node := c.Node(1)
		config, password := c.ClientCredentials()
		if password == previous || (config != nil) != useTLS {
			t.Fatalf("TLS %v: got the configuration %v, or no new password", useTLS, config)
		}

		previous = password

		for given, want := range map[string]string{"": "NOAUTH", password: "<nil>"} {
			client := resp.NewServer(node.ClientAddr(), resp.Options{TLS: config, Password: given, DialTimeout: time.Minute})
			if _, err := client.Role(t.Context()); !strings.HasPrefix(fmt.Sprint(err), want) {
				t.Errorf("TLS %v: got %v, want %s", useTLS, err, want)
			}
			client.Close()
		}

		if _, err := adminhttp.Get(t.Context(), http.DefaultClient, node.AdminAddr(), "/status"); err == nil {
			t.Error("the admin port needs no token")
		}
	}
}

func TestClusterFollowsARotationOfItsCA(t *testing.T) {
	need.Cluster(t)
	dir := t.TempDir()
	settings := server.Config{LogStorage: server.StorageMem, AdminTLS: true}
	c, err := Start(t.Context(), Options{Nodes: 1, Dir: dir, Config: settings})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })

	certs, err := identity.OpenFolder(filepath.Join(dir, "tls"))
	if err != nil {
		t.Fatal(err)
	}
	if err := certs.Rotate(identity.AuthorityLifetime); err != nil {
		t.Fatal(err)
	}

	renewed, err := certs.Issue(identity.PeerName(certs.Cluster(), 1), identity.NodeLifetime)
	if err != nil {
		t.Fatal(err)
	}

	poll.Until(t, "a new connection accepts the certificate from the new CA", func() bool {
		c.http.CloseIdleConnections()
		status, err := c.Node(1).Status(t.Context())
		return err == nil && status.Identity.Serial == renewed.Serial
	})

	poll.Until(t, "the members can be listed", func() bool {
		_, err := c.Control().Members(t.Context())
		return err == nil
	})
}
