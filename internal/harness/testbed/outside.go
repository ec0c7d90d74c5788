package testbed

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/harness/supervisor"
)

// OutsideWork returns the evidence that processes other than the nodes' own may do the system's work, as under Docker
// or systemd. It returns "" if there is none. All nodes must be serving.
//
// Note: the owner of a port does not identify the server, because it can be a proxy such as docker-proxy. With NAT, the
// port has no owner at all.
func (c *Cluster) OutsideWork() string {
	nodeOfPID := map[int]int{}
	for _, n := range c.nodes {
		_ = n.does(func(run *supervisor.Node) error { // a node without processes has no listener either
			pids, err := run.PIDs()
			for _, pid := range pids {
				nodeOfPID[pid] = n.at.ID
			}
			return err
		})
	}
	return outsideWork(c.places(), readSockets(nodeOfPID))
}

// socket is a listening or established TCP socket.
type socket struct {
	node          int // the ID of the node whose process has it open, or 0
	listening     bool
	local, remote net.TCPAddr
}

// outsideWork requires that the nodes listen themselves, and connect only to each other.
func outsideWork(nodes []product.Node, sockets []socket) string {
	ownPorts := map[int]bool{}
	listens := map[int]bool{}
	for _, s := range sockets {
		if s.listening && s.node != 0 {
			ownPorts[s.local.Port] = true
			listens[s.node] = true
		}
	}

	nodeIPs := map[string]bool{}
	for _, n := range nodes {
		nodeIPs[n.IP()] = true
		takesPort := func(s socket) bool {
			return s.listening && !ownPorts[s.local.Port] && slices.Contains(n.Ports, s.local.Port)
		}
		if !listens[n.ID] || slices.ContainsFunc(sockets, takesPort) {
			return fmt.Sprintf("the processes of node %d are not the ones that listen on its ports", n.ID)
		}
	}

	for _, s := range sockets {
		outgoing := s.node != 0 && !ownPorts[s.local.Port]
		toOwnHost := s.remote.IP.IsLoopback() || s.remote.IP.Equal(s.local.IP) || nodeIPs[s.remote.IP.String()]
		if outgoing && (!toOwnHost || !ownPorts[s.remote.Port]) {
			return fmt.Sprintf("node %d is connected to a server that raftmark did not start", s.node)
		}
	}
	return ""
}

// readSockets lists the sockets in the network namespaces of the given processes. The sockets of a process that cannot
// be inspected, such as one of another user, belong to no node.
func readSockets(nodeOfPID map[int]int) (sockets []socket) {
	const established, listening = 0x01, 0x0A // the states in /proc/net/tcp

	nodeOfFile := map[string]int{}
	tables := map[string]procfs.NetTCP{} // by namespace
	for pid, node := range nodeOfPID {
		dir := filepath.Join(procfs.DefaultMountPoint, strconv.Itoa(pid))
		descriptors, _ := filepath.Glob(filepath.Join(dir, "fd", "*")) // the pattern is valid
		for _, descriptor := range descriptors {
			file, _ := os.Readlink(descriptor)
			nodeOfFile[file] = node
		}

		namespace, _ := os.Readlink(filepath.Join(dir, "ns", "net"))
		proc, err := procfs.NewFS(dir)
		if err == nil && len(tables[namespace]) == 0 {
			v4, _ := proc.NetTCP()  //nolint:staticcheck // netlink, its replacement, sees only our own network namespace
			v6, _ := proc.NetTCP6() //nolint:staticcheck // likewise; absent without IPv6
			tables[namespace] = slices.Concat(v4, v6)
		}
	}

	for _, table := range tables {
		for _, line := range table {
			if line.St != established && line.St != listening {
				continue
			}
			sockets = append(sockets, socket{
				node:      nodeOfFile[fmt.Sprintf("socket:[%d]", line.Inode)],
				listening: line.St == listening,
				local:     net.TCPAddr{IP: line.LocalAddr, Port: int(line.LocalPort)},
				remote:    net.TCPAddr{IP: line.RemAddr, Port: int(line.RemPort)},
			})
		}
	}
	return sockets
}
