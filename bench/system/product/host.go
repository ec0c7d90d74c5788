package product

import (
	"context"
	"errors"
	"io"
	"net/netip"
	"path"
	"time"
)

// ErrHostLost reports that the connection to a host was lost. Its agent then cleans up on its own.
var ErrHostLost = errors.New("the connection was lost")

// Host is a remote host that runs nodes. A nil Host stands for this host. Package nodehost operates on both.
type Host struct {
	Agent
	Name string
	// Address is the IP address at which the other hosts reach the host.
	Address string
	// Listen is the IP address on which its nodes listen. It differs from Address behind a NAT.
	Listen string
	// Forbidden are the host's public addresses, unless the user lets the nodes listen on them.
	Forbidden []netip.Addr
	// Dir is the directory of the agent's session. The agent removes it when its connection closes.
	Dir string
	// Raftmark is the path of the raftmark executable on the host.
	Raftmark string
	// Env has the names of the agent's environment variables. The nodes inherit them.
	Env []string
}

// Agent is the connection to a remote host. Its errors name the host. Its methods must be safe for concurrent use.
type Agent interface {
	// Call performs an operation of package nodehost on the host.
	Call(ctx context.Context, operation string, in, out any) error
	// Supervise starts a process of package supervisor on the host.
	Supervise() (Worker, error)
	// Claim reserves the wanted ports, or the next free ones, without binding them. No other claim gets them until the
	// caller closes held, and no other benchmark until the connection closes.
	Claim(address string, wanted ...int) (ports []int, held io.Closer, err error)
	// Copy copies a local file to a path below Host.Dir, unless it has done so before.
	Copy(ctx context.Context, local, remote string) error
}

// Worker is a process that answers requests, on this host or on another. Close waits until it has exited.
type Worker interface {
	Tell(ctx context.Context, takes time.Duration, request, answer any) error
	Close() error
}

// CopiesDir is the subdirectory of Host.Dir that holds the copies of local files.
const CopiesDir = "files"

// Mirror returns the path of the host's copy of a local file, whose path must be absolute. The copies keep their
// relative positions, so that a path such as ../bin/server stays valid.
func (h *Host) Mirror(local string) string {
	if h == nil {
		return local
	}
	return path.Join(h.Dir, CopiesDir, local)
}

// PreferredPorts returns the first n of the ports 7000, 7100, 7200 and so on. A node on a remote host listens on them
// if they are free, so that the user can open them in a firewall.
func PreferredPorts(n int) []int {
	ports := make([]int, n)
	for i := range ports {
		ports[i] = 7000 + 100*i
	}
	return ports
}
