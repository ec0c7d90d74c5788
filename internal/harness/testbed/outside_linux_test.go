package testbed

import (
	"net"
	"os"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/internal/harness/product"
)

func TestWorkOutsideOfTheNodesIsDetected(t *testing.T) {
	nodes := []product.Node{{ID: 1, Ports: []int{10, 11}}, {ID: 2, Host: "10.0.0.2", Ports: []int{20}}}
	listener := func(node, port int) socket {
		return socket{node: node, listening: true, local: net.TCPAddr{Port: port}}
	}
	connection := func(node, from int, ip string, to int) socket {
		return socket{node: node, local: net.TCPAddr{Port: from}, remote: net.TCPAddr{IP: net.ParseIP(ip), Port: to}}
	}

	for _, c := range []struct {
		name    string
		sockets []socket
		want    bool
	}{
		{"a client and a peer", []socket{
			listener(1, 10), connection(1, 10, "127.0.0.1", 900), connection(1, 901, "10.0.0.2", 20),
		}, false},
		{"an unrelated server", []socket{listener(1, 10), listener(0, 80), connection(0, 900, "::1", 80)}, false},
		{"systemd or docker-proxy listens", []socket{listener(0, 10)}, true},
		{"NAT without a listener", nil, true},
		{"only a sidecar listens", []socket{listener(0, 10), listener(1, 11)}, true},
		{"a proxy for a daemon", []socket{listener(1, 10), connection(1, 900, "127.0.0.1", 5432)}, true},
		{"a proxy for a container", []socket{listener(1, 10), connection(1, 900, "172.17.0.2", 10)}, true},
	} {
		if got := outsideWork(nodes, append(c.sockets, listener(2, 20))); (got != "") != c.want {
			t.Errorf("%s: got the evidence %q, want evidence = %v", c.name, got, c.want)
		}
	}
}

func TestSocketsBelongToTheNodeOfTheirProcess(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()

	sockets := readSockets(map[int]int{os.Getpid(): 7})
	if !slices.ContainsFunc(sockets, func(s socket) bool {
		return s.node == 7 && s.listening && s.local.String() == listener.Addr().String()
	}) {
		t.Errorf("got %v, want a listener of node 7 on %v", sockets, listener.Addr())
	}
}

func TestNodesThatOnlyWaitAreNotTheServers(t *testing.T) {
	if startIdleCluster(t, false).OutsideWork() == "" {
		t.Error("got no evidence of outside work, although the nodes listen on no port")
	}
}
