package hosts

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

// Host names are user input, so one host may appear under several names.
func TestPlacementFromHostNames(t *testing.T) {
	for _, c := range []struct {
		clientHost         string
		nodeHosts          []string
		hostCount          int
		colocatedNodes     []uint64
		wantClientHostName string
	}{
		{"", []string{"vm1", "vm2", "vm3"}, 3, nil, ""},
		{"local", []string{"me@vm1", "vm1", "you@vm2"}, 2, nil, ""},
		{"local", []string{"localhost", "me@127.0.0.1", "vm2"}, 2, []uint64{1, 2}, ""},
		{"me@vm4", []string{"vm1", "vm4", "local"}, 3, []uint64{2}, "vm4"},
		{"pod/load", []string{"pod/a", "pod/b", "pod/c"}, 3, nil, "pod/load"},
	} {
		var m result.Manifest
		for i, name := range c.nodeHosts {
			m.Hosts = append(m.Hosts, result.Host{Name: name, Node: uint64(i + 1)})
		}
		if c.clientHost != "" {
			m.Hosts = append(m.Hosts, result.Host{Name: c.clientHost})
		}
		h := Of(&m)
		if h.Machines != c.hostCount || !slices.Equal(h.Shared, c.colocatedNodes) ||
			h.ClientsName() != c.wantClientHostName ||
			len(h.All) != 3 {
			t.Errorf("nodes on %v, clients on %q: got %d hosts, nodes %v on the clients' host, and client host name %q",
				c.nodeHosts, c.clientHost, h.Machines,
				h.Shared, h.ClientsName())
		}
	}

	singleHost := Of(&result.Manifest{})
	if singleHost.Several() || singleHost.Apart() || !singleHost.Table().Empty() ||
		singleHost.Named("me@vm1") != "me@vm1" {
		t.Errorf("got %+v, want a single host and no host table", singleHost)
	}
}

func TestAliasesCountAsOneHost(t *testing.T) {
	h := Of(&result.Manifest{Hosts: []result.Host{
		{Name: "a", Node: 1, Machine: "x"}, {Name: "ssh://me@b:22", Node: 2, Machine: "x"},
		{Name: "c", Node: 3, Machine: "y"}, {Name: "local", Machine: "y"},
	}})
	if h.Machines != 2 || h.SharedText() != "node 3" || h.Named("ssh://me@b:22") != "ssh://b:22" {
		t.Errorf("got %d hosts, %s on the clients' host, and display name %s; want 2, node 3 and ssh://b:22",
			h.Machines, h.SharedText(), h.Named("ssh://me@b:22"))
	}
}
