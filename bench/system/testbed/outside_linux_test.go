package testbed

import (
	"net"
	"testing"

	"github.com/raftmark/raftmark/bench/system/product"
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

func TestNodesThatOnlyWaitAreNotTheServers(t *testing.T) {
	if startIdleCluster(t, false).OutsideWork() == "" {
		t.Error("got no evidence of outside work, although the nodes listen on no port")
	}
}
