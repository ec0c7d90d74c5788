package server

import (
	"fmt"
	"log/slog"
	"net"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/internal/descriptors"
)

// DescriptorStatus describes the file descriptor usage of the node's process.
type DescriptorStatus struct {
	// Limit is the process's limit (ulimit -n).
	Limit int `json:"limit"`
	InUse int `json:"in_use"`
	// Kept is the number of descriptors reserved for the node's files, peer connections and admin port.
	Kept int `json:"kept"`
	// Refused counts the client and admin connections that were rejected to protect that reserve.
	Refused uint64 `json:"refused"`
}

const (
	// refusalWait is the timeout for writing the error to a rejected connection. It can be short, because the error fits
	// in the socket's send buffer.
	refusalWait = time.Millisecond
	// refusalLogPause is the minimum interval between log lines about rejected connections.
	refusalLogPause = time.Minute
)

// descriptorGuard keeps the node's ports from using the file descriptors reserved for its files.
type descriptorGuard struct {
	budget  descriptors.Budget
	logger  *slog.Logger
	refused atomic.Uint64
	logged  atomic.Int64 // Unix time of the last log line, in nanoseconds
}

// newDescriptorGuard reads the file descriptor limit, and fails if it is too low for a node.
func newDescriptorGuard(logger *slog.Logger) (*descriptorGuard, error) {
	limit, err := descriptors.Limit()
	if err != nil {
		return nil, err
	}
	if limit < descriptors.LimitMin {
		return nil, ConfigError{fmt.Errorf("file descriptor limit: %d, want at least %d (ulimit -n)",
			limit, descriptors.LimitMin)}
	}
	return &descriptorGuard{budget: descriptors.BudgetOf(limit), logger: logger}, nil
}

// clients wraps the client listener so that it rejects connections beyond the descriptor budget.
func (g *descriptorGuard) clients(l net.Listener) net.Listener {
	line := fmt.Sprintf("-ERR max number of clients reached: %d of %d file descriptors are reserved for the node\r\n",
		g.kept(), g.budget.Limit)
	return g.bound(l, g.budget.Clients, line)
}

// admin wraps the admin listener so that it rejects connections beyond the admin budget. That budget is larger than the
// clients' budget, so the admin port stays reachable when clients are rejected.
func (g *descriptorGuard) admin(l net.Listener) net.Listener {
	const text = "too few file descriptors are left\n"
	return g.bound(l, g.budget.Admin, fmt.Sprintf("HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\n"+
		"Content-Type: text/plain\r\nContent-Length: %d\r\n\r\n%s", len(text), text))
}

func (g *descriptorGuard) bound(l net.Listener, below int, answer string) net.Listener {
	return descriptors.Bound(l, below, func(c net.Conn) {
		g.refused.Add(1)
		now := time.Now().UnixNano()
		last := g.logged.Load()
		if now-last > int64(refusalLogPause) && g.logged.CompareAndSwap(last, now) {
			g.logger.Warn("connections rejected: too few file descriptors are left; raise ulimit -n",
				"limit", g.budget.Limit, "kept", g.kept(), "refused", g.refused.Load())
		}
		_ = c.SetWriteDeadline(time.Now().Add(refusalWait))
		_, _ = c.Write([]byte(answer)) // best effort: the connection is closed either way
	})
}

func (g *descriptorGuard) kept() int { return g.budget.Limit - g.budget.Clients }

func (g *descriptorGuard) status() DescriptorStatus {
	s := DescriptorStatus{Limit: g.budget.Limit, Kept: g.kept(), Refused: g.refused.Load()}
	s.InUse, _ = descriptors.InUse() // 0 if the OS does not report it
	return s
}

// failed classifies the first I/O error of a component. Descriptor exhaustion is not a StorageError, because the
// operator need not inspect the disk before a restart.
func failed(part string, first error) error {
	if descriptors.Short(first) {
		return fmt.Errorf("no file descriptor left for the %s: %w", part, first)
	}
	return StorageError{Part: part, Err: first}
}
