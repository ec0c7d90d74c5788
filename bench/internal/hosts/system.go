package hosts

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/bench/internal/agent"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/systemfile"
)

// SystemPaths returns the paths that the nodes of a system file need, if each has n ports. A file does not say which
// ports its nodes and its client process connect to, so all of them must be open to all hosts.
func SystemPaths(n int) Paths {
	ports := product.PreferredPorts(n)
	return Paths{Networks: []string{"tcp"}, Peers: ports, Clients: ports}
}

// Deploy prepares the hosts of the first nodes to run a system, and returns the system's version on each of them.
func (h *Hosts) Deploy(
	ctx context.Context, file *systemfile.File, vars map[string]string, copies []systemfile.Copy, nodes int,
) ([]string, error) {
	versions := make([]string, nodes)
	return versions, h.each(func(i int, _ *agent.Client) (err error) {
		if i < nodes {
			versions[i], err = file.Deploy(ctx, h.nodeHosts[i], vars, copies)
		}
		return err
	})
}

// NodeHosts returns the hosts for the nodes of a system file, in the order of their nodes. It returns nil if h is nil.
func (h *Hosts) NodeHosts() []*product.Host { return cmp.Or(h, &Hosts{}).nodeHosts }

// SystemPorts describes the named ports that the nodes of a system will open, as [Hosts.Check] has found them. It
// returns one line per port.
func (h *Hosts) SystemPorts(system string, names []string) (lines []string) {
	for i, port := range product.PreferredPorts(len(names)) {
		var addresses []string
		for _, e := range h.endpoints {
			addresses = append(addresses, e[port])
		}
		lines = append(lines, fmt.Sprintf("%s ports of %s: %s", names[i], system, strings.Join(addresses, ", ")))
	}
	return lines
}
