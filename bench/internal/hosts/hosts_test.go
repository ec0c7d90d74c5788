package hosts

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/internal/agent"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/loopback"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/raft"
)

// TestMain runs the test binary as an agent, if the first argument selects that role.
func TestMain(m *testing.M) {
	if len(os.Args) < 2 || os.Args[1] != "agent" {
		os.Exit(m.Run())
	}

	conn, err := agent.Standard()
	if err == nil {
		err = agent.Serve(context.Background(), conn, os.Args[3]) // after --dir
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// openFakeHosts connects to fake hosts with the given names, all on the local host.
func openFakeHosts(t *testing.T, names ...string) *Hosts {
	t.Helper()
	return openFakeHostsAt(t, "127.0.0.1", names...)
}

func openFakeHostsAt(t *testing.T, address string, names ...string) *Hosts {
	t.Helper()
	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for i := range names {
		names[i] += "=" + address + ":" + dir
	}
	// The agent replaces ssh, and "#" comments out the remote command.
	h, err := Open(t.Context(), names, agent.Options{Program: executable, SSH: executable + " agent --dir " + dir + " #"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(h.Close)
	return h
}

// A firewall between hosts is detected before the load starts. The message names both hosts and the port.
func TestBlockedPathsAreReported(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	h := openFakeHosts(t, "vm1", "vm2", "vm3")
	endpoints, closeAll, err := h.claimEndpoints(OwnPaths(nil))
	if err != nil {
		t.Fatal(err)
	}
	defer closeAll()

	var ports loopback.Ports
	defer func() { _ = ports.Close() }()
	addresses, err := ports.Addresses(1)
	if err != nil {
		t.Fatal(err)
	}

	closedAddress := addresses[0]
	endpoints[1][peerPort], endpoints[2][clientPort] = closedAddress, closedAddress
	f := Found{Hosts: make([]result.Host, 4)}
	for i := range f.Hosts {
		f.Hosts[i].RoundTripsUs = make([]float64, 4)
	}
	f.checkPaths(t.Context(), h, endpoints, OwnPaths([]string{"tcp", "udp"}), true)
	want := []string{
		"the load host cannot reach vm3 at " + closedAddress + " over tcp: check the firewall. To run the clients elsewhere",
		"vm1 cannot reach vm2 at " + closedAddress + " over tcp: check the firewall.",
		"vm1 cannot reach vm2 at " + closedAddress + " over udp: check the firewall.",
		"vm3 cannot reach vm2 at " + closedAddress + " over tcp: check the firewall.",
		"vm3 cannot reach vm2 at " + closedAddress + " over udp: check the firewall.",
	}
	if !slices.EqualFunc(f.Missing, want, strings.HasPrefix) {
		t.Errorf("got %q, want %q", f.Missing, want)
	}
	if load := f.Hosts[3].RoundTripsUs; load[0] <= 0 || load[2] != 0 || f.Hosts[0].RoundTripsUs[2] <= 0 {
		t.Errorf("got hosts %+v, want round trips only between those that can reach each other", f.Hosts)
	}
	if f.Hosts[0].RoundTripUs.N != checkTrips || f.Hosts[2].RoundTripUs.N != 0 {
		t.Errorf("got hosts %+v, want round trips only to reachable hosts", f.Hosts)
	}
}

// Nodes that share a host get distinct ports, even if one is added while the others are down. This test uses a
// dedicated loopback address, so that other programs cannot take the ports.
func TestNodesThatAreDownKeepTheirPorts(t *testing.T) {
	t.Parallel()
	need.Loopback(t, "127.0.1.1")
	placement := openFakeHostsAt(t, "127.0.1.1", "vm1", "vm2").Place("run1")
	var addresses []string
	for _, id := range []raft.NodeID{101, 102, 103} {
		nodeAddresses, err := placement.Addresses(id)
		if err != nil {
			t.Fatal(err)
		}
		addresses = append(addresses, nodeAddresses.Peer, nodeAddresses.Client, nodeAddresses.Admin)
	}

	for _, address := range addresses {
		l, err := net.Listen("tcp", address)
		if err != nil {
			t.Errorf("listening on a node's address: got %v, want a free port", err)
			continue
		}
		defer func() { _ = l.Close() }() // keep listening, so that a duplicate address fails to bind
	}
}

// macOS has no other IPv4 loopback address.
func TestAdminPortsNeedOnlyOneLoopbackAddress(t *testing.T) {
	t.Parallel()
	placement := openFakeHosts(t, "vm1", "vm2").Place("run1")
	for _, id := range []raft.NodeID{202, 201} {
		node, err := placement.Addresses(id)
		if err != nil || !strings.HasPrefix(node.Admin, "127.0.0.1:") {
			t.Fatalf("node %d: got the admin address %q and error %v, want 127.0.0.1", id, node.Admin, err)
		}

		admin, err := net.Listen("tcp", node.Admin)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = admin.Close() }()

		conn, err := placement.DialAdmin(t.Context(), "tcp", node.Admin)
		if err != nil {
			t.Fatal(err)
		}
		_ = conn.Close()
	}
}

// Keep preserves a session directory only if its host is still connected. Kept lists the preserved directories.
func TestKeepSkipsDisconnectedHosts(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	h := openFakeHosts(t, "vm1", "vm2")
	placement := h.Place("run1")
	name := path.Join(placement.Folder(1), "node.log")
	if err := placement.Write(1, name, nil); err != nil {
		t.Fatal(err)
	}

	h.agents[0].Close()
	if err := h.Keep(); err != nil {
		t.Error(err)
	}
	if _, err := placement.Read(1, name); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("reading from a disconnected host: got %v, want %v", err, fs.ErrNotExist)
	}

	h.Close()
	want := h.agents[1].Hello().Dir
	if got := h.Kept(); len(got) != 1 || got[0] != "vm2:"+want {
		t.Errorf("Kept() = %q, want vm2:%s", got, want)
	}

	for i, c := range h.agents {
		if _, err := os.Stat(c.Hello().Dir); (err == nil) != (i == 1) {
			t.Errorf("stat of the session directory on %s: got error %v, want the directory to exist only on vm2", c.Name(), err)
		}
	}
}
